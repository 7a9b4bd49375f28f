# A transfer books its two sides at once, each in a thread of its own.
import http.server, os, random, threading, psycopg2


def book(id, cents, barrier):
    db = psycopg2.connect(os.environ["DATABASE_URL"])
    db.autocommit = True
    cursor = db.cursor()
    cursor.execute("select balance from accounts where id = %s", [id])
    barrier.wait()
    cursor.execute("update accounts set balance = balance + %s where id = %s", [cents, id])


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        barrier = threading.Barrier(2)
        threads = [threading.Thread(target=book, args=(*side, barrier)) for side in random.sample([(1, -30), (2, 30)], 2)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.send_response(200)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
