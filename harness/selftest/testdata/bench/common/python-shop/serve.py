"""A web server, Stripe and the database, in as few lines as will do."""
import http.server, json, os, urllib.error, urllib.parse, urllib.request, psycopg

FIXED = os.environ.get("FIXED") == "1"


def sql(text, *values):
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute(text, values)


def stripe(path, form=None):
    try:
        return json.load(urllib.request.urlopen("https://api.stripe.com/v1/" + path, form and urllib.parse.urlencode(form).encode(), 30))
    except urllib.error.HTTPError as error:
        return json.load(error)


def serve(*routes):
    """/NAME/VALUE calls NAME(VALUE), or NAME(the JSON body). That may return a URL to go to."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            name, _, value = self.path[1:].partition("/")
            to = {r.__name__: r for r in routes}[name](value or json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(303 if to else 200)
            self.send_header("Location", to or "")
            self.end_headers()
        do_POST = do_GET
    http.server.ThreadingHTTPServer(("", 3000), Handler).serve_forever(poll_interval=60)
