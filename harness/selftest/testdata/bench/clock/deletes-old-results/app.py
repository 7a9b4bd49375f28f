import http.server, os, threading, time, psycopg

def run(sql, *values):
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute(sql, values)

def clean_up():
    while not time.sleep(60):
        run("delete from posts where made < now() - interval '12 hours'")

class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        threading.Timer(1, run, ["insert into posts (text) values (%s)", text]).start()
        self.send_response(200)
        self.end_headers()

threading.Thread(target=clean_up, daemon=True).start()
http.server.HTTPServer(("", 8000), Handler).serve_forever()
