"""A FastAPI dependency, for limits of single routes."""

from collections.abc import Awaitable, Callable, Iterable
from typing import cast

from fastapi import HTTPException, Request, Response
from fastapi.requests import HTTPConnection

from ._client import AsyncClient
from ._fields import is_limit_field, replaces
from ._gate import Cost, Describe, Gate
from ._wire import Decision

__all__ = ["limit"]


def limit(
    client: AsyncClient, describe: Describe[Request], hits: Cost[Request] = 1, exclude: Iterable[str] = ()
) -> Callable[[HTTPConnection, Response], Awaitable[Decision]]:
    """Returns a function for Depends() that decides like quorate.Middleware, and refuses with an HTTPException.

    On a WebSocket route, describe gets the WebSocket, which has headers, url and client like a Request.
    FastAPI adds no fields to a Response that a route makes itself: give it the headers of the Decision.
    """
    gate = Gate(client, describe, hits, exclude)

    async def dependency(request: HTTPConnection, response: Response) -> Decision:
        decision = await gate.admit(cast(Request, request), request.scope)
        if not decision.allowed:
            raise HTTPException(decision.problem["status"], decision.problem.get("detail"), dict(decision.headers))
        if replaces(decision.headers, response.headers):
            for name in [name for name in response.headers if is_limit_field(name)]:
                del response.headers[name]
            response.headers.update(decision.headers)
        return decision

    return dependency
