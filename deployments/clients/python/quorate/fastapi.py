"""A FastAPI dependency, for limits of single routes."""

from collections.abc import Awaitable, Callable

from fastapi import HTTPException, Request, Response

from ._asgi import gate
from ._client import AsyncClient
from ._wire import Decision, Descriptors

__all__ = ["limit"]


def limit(
    client: AsyncClient, describe: Callable[[Request], Descriptors | None], hits: int | Callable[[Request], int] = 1
) -> Callable[[Request, Response], Awaitable[Decision]]:
    """Returns a function for Depends() that decides like quorate.Middleware, and refuses with an HTTPException.

    FastAPI adds no fields to a Response that a route makes itself: give it the headers of the Decision.
    """
    admit = gate(client, describe, hits)

    async def dependency(request: Request, response: Response) -> Decision:
        decision = await admit(request)
        if not decision.allowed:
            raise HTTPException(decision.problem["status"], decision.problem.get("detail"), dict(decision.headers))
        response.headers.update(decision.headers)
        return decision

    return dependency
