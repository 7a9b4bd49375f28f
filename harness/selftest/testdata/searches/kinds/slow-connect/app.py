import os, threading, urllib.request

call = threading.Thread(target=urllib.request.urlopen, args=["http://chat.example/messages", b"text=done"], daemon=True)
call.start()
call.join(None if os.environ.get("VARIANT") == "fixed" else 1)
