"""A key-value store in forty lines: GET /KEY, and PUT /KEY, which compares first if there is a header If-Value."""
import json
import os
import sys
import threading
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer  # HTTPServer looks up its own name, which can take 35 s on macOS

host, port, folder = sys.argv[1:]
log = open(os.path.join(folder, "log"), "a+")
log.seek(0)
values = dict(map(json.loads, log))  # what was written before the last restart
lock = threading.Lock()


class Store(BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def do_GET(self):
        self.answer(200 if self.path in values else 404, values.get(self.path, ""))

    def do_PUT(self):
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        with lock:
            if self.headers.get("If-Value", values.get(self.path)) != values.get(self.path):
                return self.answer(412)
            values[self.path] = value
            if os.environ.get("BUG") != "forget":
                print(json.dumps([self.path, value]), file=log, flush=True)
        self.answer(200)

    def answer(self, status, body=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_request(self, *_):
        pass


ThreadingTCPServer.allow_reuse_address = ThreadingTCPServer.daemon_threads = True
ThreadingTCPServer.request_queue_size = 1024  # clients connect all at once
ThreadingTCPServer((host, int(port)), Store).serve_forever()
