"""What the middleware and the FastAPI dependency decide alike."""

import inspect
from collections.abc import Awaitable, Callable, Iterable, Mapping
from typing import Any, Generic, TypeVar

from ._client import AsyncClient
from ._wire import Decision, Descriptors, Hits, InvalidError, listed

R = TypeVar("R")
Describe = Callable[[R], Descriptors | Awaitable[Descriptors | None] | None]
Cost = Hits | Callable[[R], Hits | Awaitable[Hits]]


class Gate(Generic[R]):
    """Decides requests of type R, and holds back those of shaped limits."""

    def __init__(self, client: AsyncClient, describe: Describe[R], hits: Cost[R], exclude: Iterable[str]) -> None:
        if not isinstance(client, AsyncClient):
            raise InvalidError("quorate: middleware needs an AsyncClient")
        paths = [exclude] if isinstance(exclude, str) else list(exclude)
        for path in paths:
            if not path.startswith("/") or "*" in path.removesuffix("/*"):
                raise InvalidError(f"quorate: exclude has {path!r}; use a path like /healthz, or /static/*")
        self._client = client
        self._describe = describe
        self._hits = hits
        self._paths = frozenset(paths)
        self._folders = tuple(path.removesuffix("*") for path in paths if path.endswith("*"))

    async def admit(self, request: R, scope: Mapping[str, Any]) -> Decision:
        if self._excludes(scope["path"]) or self._excludes(_without_root(scope)):
            return Decision(True, "no_rule")
        described = self._describe(request)
        if inspect.isawaitable(described):
            described = await described
        descriptors = [] if described is None else listed(described)
        missing = [key for each in descriptors for key, value in each.items() if value in (None, "")]
        if not descriptors or (missing and _is_preflight(scope)):
            return Decision(True, "no_rule")
        if missing:
            problem = {"title": "Bad Request", "status": 400, "detail": f"the request has no value for {missing[0]}"}
            return Decision(False, "no_value", problem=problem)
        hits = self._hits(request) if callable(self._hits) else self._hits
        return await self._client.wait(descriptors, 0, hits=await hits if inspect.isawaitable(hits) else hits)

    def _excludes(self, path: str) -> bool:
        # /static/../orders may lead to another route.
        return path in self._paths or (path.startswith(self._folders) and ".." not in path.split("/"))


def _without_root(scope: Mapping[str, Any]) -> str:
    """Returns the path that routes see, without the prefix of a proxy, as in uvicorn --root-path."""
    path: str = scope["path"]
    root = scope.get("app_root_path", scope.get("root_path", ""))  # Starlette appends mount points to root_path
    return path.removeprefix(root)


def _is_preflight(scope: Mapping[str, Any]) -> bool:
    """A browser sends no credentials with a preflight."""
    names = {name for name, _ in scope["headers"]}
    return scope.get("method") == "OPTIONS" and names >= {b"origin", b"access-control-request-method"}
