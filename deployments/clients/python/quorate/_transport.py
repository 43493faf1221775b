"""How a question reaches the agent: by urllib3 from threads, and by aiohttp from event loops.

Neither obeys HTTP_PROXY, because a proxy for the internet does not reach the agent, and must not see the token.
Neither bounds its connections, because a call that queued for one would time out and pass uncounted.
A connection carries one call at a time, belongs to one process, and is closed if its call ends without an answer.
"""

import asyncio
import errno
import os
import socket
import ssl
import weakref
from collections.abc import AsyncGenerator, Mapping
from dataclasses import dataclass
from typing import Any

import aiohttp
import anyio
import urllib3
from aiohttp.connector import Connection
from urllib3.connection import HTTPConnection
from urllib3.util import wait_for_read

from ._process import PerProcess
from ._wire import SETTLE, Answer, was_shed

IDLE_CONNECTIONS = 100  # that threads keep open
TICKS = 20  # into which a timeout is cut


@dataclass(frozen=True)
class Silence:
    """Why there is no answer."""

    cause: str
    ours: bool = False
    """This process has no room for the call, so the agent is not to blame."""


def _silence(error: BaseException) -> Silence:
    cause: BaseException | None = error
    while cause and getattr(cause, "errno", None) not in (errno.EMFILE, errno.ENFILE):
        cause = cause.__cause__
    # Not repr(): that of some errors has the header fields of the request, and so the token.
    return Silence(f"{type(error).__name__}: {error}", ours=cause is not None)


def _answer(url: str, status: int, headers: Mapping[str, str], body: bytes) -> Answer | Silence:
    answer = Answer(status, headers, body)
    is_from_proxy = status in (408, 429) and url.endswith(SETTLE)  # no agent answers a settlement like that
    if is_from_proxy or (status >= 500 and not was_shed(answer)):
        return Silence(f"status {status}: {body[:200].decode(errors='replace').strip()}")
    return answer


def _socket_options() -> list[tuple[int, int, int | bytes]]:
    """Returns urllib3's options with TCP keepalive, which ends an idle connection 10 s after the agent's machine died.

    urllib3 would keep it for ever, while aiohttp drops all idle connections after 15 s.
    """
    options = [*HTTPConnection.default_socket_options, (socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)]
    # macOS has TCP_KEEPALIVE in place of TCP_KEEPIDLE.
    for name, value in {"TCP_KEEPIDLE": 5, "TCP_KEEPALIVE": 5, "TCP_KEEPINTVL": 1, "TCP_KEEPCNT": 5}.items():
        if hasattr(socket, name):
            options.append((socket.IPPROTO_TCP, getattr(socket, name), value))
    return options


class Blocking:
    """Threads can share it. The timeout holds for connecting, and for the answer."""

    def __init__(self, tls: ssl.SSLContext | None) -> None:
        self._pools = PerProcess(
            lambda: urllib3.PoolManager(
                maxsize=IDLE_CONNECTIONS, ssl_context=tls, retries=False, socket_options=_socket_options()
            )
        )

    def post(self, url: str, headers: dict[str, str], body: bytes, seconds: float) -> Answer | Silence:
        pool = self._pools.get()
        try:
            response = pool.urlopen("POST", url, redirect=False, body=body, headers=headers, timeout=seconds)
        except urllib3.exceptions.HTTPError as error:
            return _silence(error)
        return _answer(url, response.status, response.headers, response.data)

    def close(self) -> None:
        self._pools.get().clear()


class _Patience:
    """Cancels a scope after a timeout, of which a stall of the event loop uses up only one tick.

    A flood keeps the loop busy for seconds. The agent has long answered then, and a plain timeout would call it away.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, scope: anyio.CancelScope, seconds: float) -> None:
        self._loop = loop
        self._scope = scope
        self._tick = seconds / TICKS
        self._timer = loop.call_later(self._tick, self._count, TICKS - 1)

    def _count(self, left: int) -> None:
        if left:
            self._timer = self._loop.call_later(self._tick, self._count, left - 1)
        else:
            self._scope.cancel()

    def stop(self) -> None:
        self._timer.cancel()


class _Connector(aiohttp.TCPConnector):
    """Only its own process closes it. A child shares the parent's epoll, and would take the sockets out of that."""

    def __init__(self, tls: ssl.SSLContext | None) -> None:
        self._process = os.getpid()
        self._used: weakref.WeakSet[asyncio.Protocol] = weakref.WeakSet()
        super().__init__(limit=0, ssl=tls or True)

    async def connect(self, *args: Any, **kwargs: Any) -> Connection:  # noqa: ANN401
        """Skips the idle connections that the agent has closed while the event loop was blocked or not running."""
        while True:
            connection = await super().connect(*args, **kwargs)
            if not self._has_ended(connection):
                return connection
            connection.close()

    def _has_ended(self, connection: Connection) -> bool:
        if connection.protocol is None or connection.transport is None:
            return False
        if connection.protocol not in self._used:  # a new one can be readable because of TLS session tickets
            self._used.add(connection.protocol)
            return False
        idle = connection.transport.get_extra_info("socket")
        return idle is not None and wait_for_read(idle, timeout=0)

    @property
    def inherited(self) -> bool:
        return self._process != os.getpid()

    def __del__(self, *args: Any) -> None:  # noqa: ANN401
        if not self.inherited:
            super().__del__(*args)


Keeper = AsyncGenerator[None, None]
Sessions = dict[asyncio.AbstractEventLoop, tuple[aiohttp.ClientSession, Keeper]]


async def _keep(session: aiohttp.ClientSession, connector: _Connector) -> Keeper:
    """Closes a session with its event loop: before a loop ends, it closes the generators that it has started."""
    try:
        yield
    finally:
        if not connector.inherited:
            await session.close()


class Awaited:
    """Each event loop gets its own connections. Starlette's TestClient makes a loop for each request."""

    def __init__(self, tls: ssl.SSLContext | None) -> None:
        self._tls = tls
        self._sessions: PerProcess[Sessions] = PerProcess(dict)
        self._in_threads = Blocking(tls)  # for Trio, on which aiohttp does not run

    async def post(self, url: str, headers: dict[str, str], body: bytes, seconds: float) -> Answer | Silence:
        loop = _running_loop()
        if loop is None:
            return await anyio.to_thread.run_sync(self._in_threads.post, url, headers, body, seconds)
        session = await self._session(loop)
        with anyio.CancelScope() as scope:
            patience = _Patience(loop, scope, seconds)
            try:
                async with session.post(url, data=body, headers=headers, allow_redirects=False) as response:
                    return _answer(url, response.status, response.headers, await response.read())
            except (aiohttp.ClientError, OSError) as error:
                return _silence(error)
            finally:
                patience.stop()
        return Silence(f"no answer within {seconds:g} s")

    async def _session(self, loop: asyncio.AbstractEventLoop) -> aiohttp.ClientSession:
        sessions = self._sessions.get()
        if known := sessions.get(loop):
            return known[0]
        for other in list(sessions):
            if other.is_closed():
                sessions.pop(other, None)
        connector = _Connector(self._tls)
        session = aiohttp.ClientSession(
            connector=connector,
            cookie_jar=aiohttp.DummyCookieJar(),
            timeout=aiohttp.ClientTimeout(total=None),
        )
        keeper = _keep(session, connector)
        sessions[loop] = (session, keeper)
        await anext(keeper)
        return session

    async def close(self) -> None:
        """Closes the connections of this loop. Those of others end with them."""
        self._in_threads.close()
        loop = _running_loop()
        if loop and (known := self._sessions.get().pop(loop, None)):
            await known[1].aclose()


def _running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None
