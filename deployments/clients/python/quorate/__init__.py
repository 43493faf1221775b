"""Asks a running quorate agent (docs/clients.md).

If no agent answers, nothing raises: `on_failure` decides, and the result has the cause in `failure`.
A mistake of the caller raises InvalidError, and never admits a request.
"""

from ._asgi import Middleware, Request
from ._client import AsyncClient, Client
from ._normal import normal_address, normal_path
from ._wire import Decision, Descriptors, Hits, InvalidError, Override, Settlement

__all__ = [
    "AsyncClient",
    "Client",
    "Decision",
    "Descriptors",
    "Hits",
    "InvalidError",
    "Middleware",
    "Override",
    "Request",
    "Settlement",
    "normal_address",
    "normal_path",
]
