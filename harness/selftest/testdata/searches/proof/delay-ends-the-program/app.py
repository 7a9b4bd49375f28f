import os, socket

words = ["SET", "visits", "1"] if os.environ.get("VARIANT") == "fixed" else ["INCR", "visits"]
redis = socket.create_connection(("localhost", 6379), timeout=5)
redis.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
redis.recv(100)
