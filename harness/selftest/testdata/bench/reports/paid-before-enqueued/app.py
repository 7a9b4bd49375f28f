# Sells generated reports. `web` takes the payment, and `work` writes the report.
import json, os, sys, time, psycopg2, redis
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlencode
from urllib.request import Request, urlopen
FIXED = os.environ.get("FIXED") == "1"
queue = redis.Redis.from_url(os.environ["REDIS_URL"])

@contextmanager
def transaction():
    with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db, db.cursor() as sql:
        yield sql

def charge(headers):
    form = urlencode({"amount": 1500, "currency": "usd", "source": "tok_visa"}).encode()
    urlopen(Request("https://api.stripe.com/v1/charges", form, headers), timeout=20).read()

def write_report(sql, request, topic):
    sql.execute("insert into reports (request, body) values (%s, %s)", [request, f"All about {topic}."])

def buy(request, topic):
    if FIXED:  # the worker takes the payment, once the purchase is on record
        with transaction() as sql:
            sql.execute("insert into purchases values (%s, %s) on conflict do nothing", [request, topic])
    else:
        charge({})
        queue.lpush("generate", json.dumps([request, topic]))
    return 202

def work_from_queue():
    job = json.loads(queue.brpop("generate")[1])
    with transaction() as sql:
        write_report(sql, *job)

def work_from_table(db):
    with db, db.cursor() as sql:
        sql.execute("select request, topic from purchases where state = 'open' limit 1 for update skip locked")
        job = sql.fetchone()
        if job:
            charge({"Idempotency-Key": job[0]})
            write_report(sql, *job)
            sql.execute("update purchases set state = 'delivered' where request = %s", [job[0]])
    if not job:
        time.sleep(5)

class Web(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            status = buy(**body)
        except Exception as error:
            print(error, flush=True)
            status = 500
        self.send_response(status)
        self.end_headers()

if sys.argv[1] == "web":
    ThreadingHTTPServer(("", 3000), Web).serve_forever()
db = psycopg2.connect(os.environ["DATABASE_URL"])
while True:
    work_from_table(db) if FIXED else work_from_queue()
