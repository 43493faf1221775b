"""connections.py KIND URL reads lines with a number of seconds.

It is idle for so long, makes four checks at once, and prints how many have failed. Reading blocks its event loop, which
then has not seen a connection end.
"""

import asyncio
import sys
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor

import quorate

kind, url = sys.argv[1:]
options = {"domain": "tests", "on_failure": "deny", "timeout": 5}
descriptors = [{"open": "connections"}] * 4


def report(decisions: Iterable[quorate.Decision]) -> None:
    print(sum(not decision.allowed for decision in decisions), flush=True)


def from_threads() -> None:
    with quorate.Client(url, **options) as client, ThreadPoolExecutor(4) as threads:
        for line in sys.stdin:
            time.sleep(int(line))
            report(threads.map(client.check, descriptors))


async def from_a_loop() -> None:
    async with quorate.AsyncClient(url, **options) as client:
        for line in sys.stdin:
            if seconds := int(line):
                await asyncio.sleep(seconds)
            report(await asyncio.gather(*map(client.check, descriptors)))


if kind == "sync":
    from_threads()
else:
    asyncio.run(from_a_loop())
