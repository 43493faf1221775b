"""Middleware for any ASGI application."""

import json
from collections.abc import Awaitable, Callable, Mapping, MutableMapping
from dataclasses import dataclass
from typing import Any, TypeVar

import httpx

from ._client import AsyncClient
from ._wire import Decision, Descriptors, InvalidError, listed

Message = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]
Application = Callable[[Message, Receive, Send], Awaitable[None]]
R = TypeVar("R")


@dataclass(frozen=True)
class Request:
    """What middleware knows of a request."""

    method: str
    path: str
    headers: Mapping[str, str]
    """Names have any case. A repeated field has its first value, as in Starlette."""
    scope: Mapping[str, Any]


def gate(
    client: AsyncClient, describe: Callable[[R], Descriptors | None], hits: int | Callable[[R], int]
) -> Callable[[R], Awaitable[Decision]]:
    """Returns the function that decides requests, and holds back those of shaped limits."""
    if not isinstance(client, AsyncClient):
        raise InvalidError("quorate: middleware needs an AsyncClient")

    async def admit(request: R) -> Decision:
        described = describe(request)
        descriptors = [] if described is None else listed(described)
        if not descriptors:
            return Decision(True, "no_rule")
        if missing := [key for each in descriptors for key, value in each.items() if value in (None, "")]:
            problem = {"title": "Bad Request", "status": 400, "detail": f"the request has no value for {missing[0]}"}
            return Decision(False, "no_value", problem=problem)
        return await client.wait(descriptors, 0, hits=hits(request) if callable(hits) else hits)

    return admit


class Middleware:
    """Checks what describe returns for each HTTP request, and adds the rate limit fields to the response.

    A request without descriptors passes uncounted, and so do WebSockets. A denied one gets 429. It gets 400 if a value
    is missing, so that leaving out a header escapes no limit, and 503 if no agent answers and on_failure is "deny".
    """

    def __init__(
        self,
        app: Application,
        client: AsyncClient,
        describe: Callable[[Request], Descriptors | None],
        hits: int | Callable[[Request], int] = 1,
    ) -> None:
        self._app, self._admit = app, gate(client, describe, hits)

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            return await self._app(scope, receive, send)
        headers = httpx.Headers(list(dict(reversed(list(scope["headers"]))).items()), encoding="latin-1")
        decision = await self._admit(Request(scope["method"], scope["path"], headers, scope))
        fields = [(name.encode(), value.encode()) for name, value in decision.headers.items()]

        async def send_with_fields(message: Message) -> None:
            if message["type"] == "http.response.start":
                message = {**message, "headers": [*message.get("headers", ()), *fields]}
            await send(message)

        if decision.allowed:
            return await self._app(scope, receive, send_with_fields)
        fields += [(b"content-type", b"application/problem+json"), (b"cache-control", b"no-store")]
        await send_with_fields({"type": "http.response.start", "status": decision.problem["status"]})
        await send({"type": "http.response.body", "body": json.dumps(decision.problem).encode()})
