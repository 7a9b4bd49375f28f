import http.server, time


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for word in (b"one", b"two", b"[DONE]"):
            event = b"data: %s\n\n" % word
            self.wfile.write(b"%x\r\n%s\r\n" % (len(event), event))
            time.sleep(45 if self.path == "/think" else 1)
        self.wfile.write(b"0\r\n\r\n")

    do_GET = do_POST


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
