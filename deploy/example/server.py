import signal
import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def count_visit():
    with socket.create_connection(("redis", 6379), timeout=5) as redis:
        redis.sendall(b"INCR visits\r\n")
        return int(redis.makefile().readline().lstrip(":"))


class Handler(BaseHTTPRequestHandler):
    timeout = 5

    def do_GET(self):
        text = "ok" if self.path == "/health" else f"Visit {count_visit()}"
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{text} on {socket.gethostname()}\n".encode())


server = ThreadingHTTPServer(("", 8000), Handler)
server.daemon_threads = False
# Finish the open requests before stopping.
signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
server.serve_forever()
server.server_close()
