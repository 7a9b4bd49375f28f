import os, socket

VARIANT = os.environ.get("VARIANT")


def send(*words):
    redis = socket.create_connection(("localhost", 6379), timeout=5)
    redis.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
    if VARIANT != "no-wait":
        return redis.recv(100)


try:
    send("SET", "visits", "1") if VARIANT in ("fixed", "retries", "no-wait") else send("INCR", "visits")
except TimeoutError:
    if VARIANT == "retries":
        send("SET", "visits", "1")
    elif VARIANT != "checks":
        raise
    elif send("GET", "visits").startswith(b"$-1"):
        send("INCR", "visits")
