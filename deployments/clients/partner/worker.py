"""worker.py AGENT PARTNER sends made-up jobs to a partner's API, each in its turn. See docs/partner.md."""

import email.utils
import math
import os
import random
import subprocess
import sys
import time

import urllib3
from quorate import Client

DEFAULT_PAUSE = 5  # seconds, after a 429 that does not say how long
LONGEST_PAUSE = 3600  # so that one wrong header cannot stop all workers for days

agent, partner = sys.argv[1:]
quorate = Client(agent, domain="partner", on_failure="deny", token=os.environ["QUORATE_CLIENT_TOKEN"])


def await_turn(tokens: int) -> None:
    limits = [{"requests": "acme"}, {"tokens": "acme"}]
    while not (decision := quorate.wait(limits, 60, hits=[1, tokens])):
        if decision.never:
            raise ValueError(f"a job of {tokens} tokens can never be admitted: {decision.reason}")
        time.sleep(decision.retry_after)


def send(job: bytes) -> None:
    while True:
        await_turn(len(job))
        answer = urllib3.request("POST", partner + "/call", body=job, retries=False, timeout=60)
        if answer.status != 429:
            return
        pause_all(pause_of(answer.headers.get("Retry-After", "")))


def pause_of(retry_after: str) -> int:
    """Reads Retry-After, which has seconds or a date, and may be missing."""
    try:
        date = email.utils.parsedate_tz(retry_after)
        seconds = math.ceil(email.utils.mktime_tz(date) - time.time() if date else float(retry_after))
    except (ValueError, OverflowError):
        return DEFAULT_PAUSE
    return min(max(seconds, 1), LONGEST_PAUSE)


def pause_all(seconds: int) -> None:
    subprocess.run(["quoratectl", "block", "--domain", "partner", "requests=acme", "--for", f"{seconds}s"])
    time.sleep(seconds)  # also if no coordinator answers


while True:
    send(b"x" * random.randint(100, 1000))
