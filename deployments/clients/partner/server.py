"""server.py PORT plays a partner's API that enforces its own limits. See docs/partner.md.

POST /call    costs a request, and a token for each byte of its body. Over a limit, it answers 429.
POST /refuse  lets the next call get 429, whatever the limits say.
POST /count   begins to count the use anew.
GET  /use     says how many calls were ever refused, and how much of each limit was used since the count began.
"""

import json
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

RETRY_AFTER = 8  # seconds


class Bucket:
    """A limit by the minute that refills all the time, and holds what comes in ten seconds."""

    def __init__(self, per_minute: int) -> None:
        self.rate = per_minute / 60
        self.level = 10 * self.rate
        self.used = 0

    def refill(self, seconds: float) -> None:
        self.level = min(self.level + seconds * self.rate, 10 * self.rate)

    def take(self, cost: int) -> None:
        self.level -= cost
        self.used += cost

    def percent(self, seconds: float) -> int:
        return int(100 * self.used / (self.rate * seconds))


class Account:
    def __init__(self) -> None:
        self.requests = Bucket(600)
        self.tokens = Bucket(120_000)
        self.refused = 0
        self.refuses_next = False
        self.last_call = time.monotonic()
        self.count_anew()

    def count_anew(self) -> None:
        self.began = time.monotonic()
        self.longest_pause = 0.0
        self.requests.used = 0
        self.tokens.used = 0

    def admits(self, tokens: int) -> bool:
        now = time.monotonic()
        self.longest_pause = max(self.longest_pause, now - max(self.last_call, self.began))
        self.requests.refill(now - self.last_call)
        self.tokens.refill(now - self.last_call)
        self.last_call = now
        if self.refuses_next or self.requests.level < 1 or self.tokens.level < tokens:
            self.refuses_next = False
            self.refused += 1
            return False
        self.requests.take(1)
        self.tokens.take(tokens)
        return True

    def use(self) -> dict[str, int]:
        seconds = time.monotonic() - self.began
        return {
            "refused": self.refused,
            "requests_percent": self.requests.percent(seconds),
            "tokens_percent": self.tokens.percent(seconds),
            "longest_pause_s": int(self.longest_pause),
        }


account = Account()
lock = threading.Lock()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        with lock:
            use = account.use()
        self.answer(200, json.dumps(use) + "\n")

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status = 200
        with lock:
            if self.path == "/count":
                account.count_anew()
            elif self.path == "/refuse":
                account.refuses_next = True
            elif not account.admits(len(body)):
                status = 429
        self.answer(status, "")

    def answer(self, status: int, text: str) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        if status == 429:
            self.send_header("Retry-After", str(RETRY_AFTER))
        self.end_headers()
        self.wfile.write(text.encode())


ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
