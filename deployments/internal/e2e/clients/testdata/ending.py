"""ending.py URL RESERVATION HOW TOKEN settles a reservation at 100, and ends without waiting for the answer."""

import asyncio
import multiprocessing
import os
import signal
import sys
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from types import SimpleNamespace

import quorate
from quorate import _backlog, _exit

url, reservation, how, token = sys.argv[1:]
settings = {"domain": "tests", "on_failure": "deny", "token": token, "timeout": 60}
client = quorate.Client(url, **settings)
async_client = quorate.AsyncClient(url, **settings)
_exit.EXIT_TIMEOUT = 60  # for a busy machine


def exits() -> None:
    assert client.settle(reservation, 100).outcome == "no_agent"


def has_no_time() -> None:
    _exit.EXIT_TIMEOUT = 0
    exits()


def is_a_child() -> None:
    multiprocessing.get_context("fork").Process(target=exits).start()


def is_frozen() -> None:
    def freeze(_: float) -> None:
        clock.monotonic = lambda: time.monotonic() + 65

    clock = SimpleNamespace(monotonic=time.monotonic, sleep=freeze)
    _backlog.time = clock
    exits()
    while client._backlogs.get():
        time.sleep(0.01)


def leaves_its_loop() -> None:
    loop = asyncio.new_event_loop()
    settling = loop.create_task(async_client.settle(reservation, 100))
    loop.run_until_complete(asyncio.sleep(0))
    assert not settling.done()


def closes_at_once() -> None:
    async def main() -> None:
        settling = asyncio.create_task(async_client.settle(reservation, 100))
        assert await async_client.aclose(60) == 0
        assert settling.done()

    asyncio.run(main())


def is_a_server() -> None:
    import uvicorn
    from starlette.applications import Starlette

    @asynccontextmanager
    async def lifespan(_: Starlette) -> AsyncIterator[None]:
        yield
        await async_client.settle(reservation, 100)

    async def stop() -> None:
        signal.raise_signal(signal.SIGTERM)

    app = quorate.Middleware(Starlette(lifespan=lifespan), async_client, lambda _: None)
    uvicorn.Server(uvicorn.Config(app, port=0, callback_notify=stop)).run()


def is_a_server_without_lifespan() -> None:
    """Django refuses the protocol like this."""
    import uvicorn

    async def refuse(*_: object) -> None:
        raise ValueError("only HTTP")

    async def settle_and_stop() -> None:
        await async_client.settle(reservation, 100)
        signal.raise_signal(signal.SIGTERM)

    app = quorate.Middleware(refuse, async_client, lambda _: None)
    uvicorn.Server(uvicorn.Config(app, port=0, callback_notify=settle_and_stop)).run()


def is_a_celery_child() -> None:
    """It runs no exit hooks, only the handlers of worker_process_shutdown."""
    if os.fork() == 0:
        exits()
        client.close(60)
        os._exit(0)
    os.wait()


globals()[how]()
