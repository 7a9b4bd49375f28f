import http.client, time
from kit import *


def ask(question):
    api = http.client.HTTPConnection("ollama.internal", timeout=60)
    api.request("POST", "/api/generate", json.dumps({"prompt": question}))
    reply = api.getresponse()
    if reply.status != 200:
        raise OSError(reply.status)
    lines = [json.loads(line) for line in reply.read().splitlines()]
    if VARIANT == "fixed" and not lines[-1]["done"]:
        raise OSError("the stream has ended too early")
    return "".join(line["response"] for line in lines)


def log(*events):
    api = http.client.HTTPConnection("logs.example", timeout=60)
    api.request("POST", "/bulk", "".join(json.dumps({"event": each}) + "\n" for each in events))
    api.getresponse().read()


db = connect()
while True:
    for id, question in sql(db, "select id, question from chats where answer is null"):
        sql(db, "update chats set answer = %s where id = %s", ask(question), id)
        log("asked", "answered")
    time.sleep(10)
