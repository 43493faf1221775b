"""The two clients. They differ only in how they send and sleep."""

import json
import logging
import math
import re
import ssl
import time
from abc import ABC, abstractmethod
from typing import Literal

import anyio
import httpx

from . import _wire
from ._wire import Decision, Descriptors, Fields, InvalidError, Settlement

log = logging.getLogger("quorate")

MAX_HOLD = 30  # the most seconds that an agent holds one request
SETTLE_PAUSES = (0, 0.1, 0.5)  # seconds before each try
NO_AUTHORITY = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # plain HTTP needs none, and loading them takes long

Reply = httpx.Response | str  # an answer with a status below 500, or why there is none


class _Base(ABC):
    def __init__(
        self,
        url: str,
        *,
        domain: str,
        on_failure: Literal["allow", "deny"],
        token: str | None = None,
        timeout: float = 1,
        tls: ssl.SSLContext | None = None,
    ) -> None:
        """Checks the settings, and does not connect.

        url is the HTTP address of the region's agent, and domain that of the rules. on_failure decides if no agent
        answers within timeout seconds. token is the agent's client_token: settle, hits and override need it.
        """
        token = (token or "").strip()  # it often comes from a file
        rules = {
            "url must be like http://127.0.0.1:8080": re.match(r"https?://[^/]", url or ""),
            "domain is empty": domain,
            'on_failure must be "allow" or "deny"': on_failure in ("allow", "deny"),
            "timeout must be a positive number of seconds": 0 < timeout < math.inf,
            "token must be printable ASCII": token.isascii() and token.isprintable(),
        }
        if problems := [problem for problem, kept in rules.items() if not kept]:
            raise InvalidError("quorate: " + "; ".join(problems))
        self._domain, self._allow, self._timeout = domain, on_failure == "allow", timeout
        self._away = False
        self._open(
            {
                "base_url": url,
                "headers": {"Content-Type": "application/json"}
                | ({"Authorization": f"Bearer {token}"} if token else {}),
                "verify": tls or (ssl.create_default_context() if url.startswith("https") else NO_AUTHORITY),
                "trust_env": False,  # a proxy for the internet does not reach the agent
                # Requests that queue for a connection would time out, and pass uncounted.
                "limits": httpx.Limits(max_connections=None, max_keepalive_connections=100),
            }
        )

    @abstractmethod
    def _open(self, settings: Fields) -> None: ...

    def _request(self, body: Fields, left: float) -> Fields:
        """Returns the arguments of a post by a caller who waits for so many more seconds."""
        hold_ms = int(min(max(left, 0), MAX_HOLD) * 1000)
        timeout = self._timeout + hold_ms / 1000
        return {
            "content": json.dumps(body | {"wait_ms": hold_ms} if hold_ms else body),
            "headers": {"X-Envoy-Expected-Rq-Timeout-Ms": str(int(timeout * 1000))},
            "timeout": timeout,
        }

    def _heard(self, result: httpx.Response | Exception) -> Reply:
        """Logs the beginning and the end of an outage."""
        if isinstance(result, httpx.Response) and not result.is_server_error:
            if self._away:
                log.warning("quorate: the agent answers again")
            self._away = False
            return result
        failure = repr(result) if isinstance(result, Exception) else f"status {result.status_code}: {result.text:.200}"
        if not self._away:
            log.warning("quorate: no agent answers: %s", failure.strip())
        self._away = True
        return failure

    def _decision(self, reply: Reply) -> Decision:
        return _wire.undecided(self._allow, reply) if isinstance(reply, str) else _wire.decision(reply)


def _hopeless(decision: Decision, deadline: float) -> bool:
    return not decision and bool(
        decision.never or decision.failure or time.monotonic() + decision.retry_after > deadline
    )


def _settlement(reply: Reply) -> Settlement:
    if isinstance(reply, str):
        log.error("quorate: a reservation is not settled: %s", reply.strip())
        return Settlement("no_agent", failure=reply)
    return _wire.settlement(reply)


class Client(_Base):
    """Asks an agent. Threads can share one client. Its timeout holds for connecting, and for the answer."""

    def _open(self, settings: Fields) -> None:
        self._http = httpx.Client(**settings)

    def check(self, descriptors: Descriptors, *, hits: int = 1, override: str | None = None) -> Decision:
        """Decides a request now. With 0 hits it only asks. override, like "10/minute", replaces the rules' limit."""
        return self._decision(self._post("/v1/check", _wire.question(self._domain, descriptors, hits, override)))

    def wait(self, descriptors: Descriptors, most: float, *, hits: int = 1, override: str | None = None) -> Decision:
        """Returns when the request may go, or denies it as soon as that would take more than most seconds."""
        body, deadline = _wire.question(self._domain, descriptors, hits, override), time.monotonic() + most
        while not _hopeless(d := self._decision(self._post("/v1/check", body, deadline - time.monotonic())), deadline):
            time.sleep(d.delay or d.retry_after)
            if d.allowed:
                break
        return d

    def reserve(self, descriptors: Descriptors, estimate: int, *, override: str | None = None) -> Decision:
        """Checks an estimated cost, which settle() corrects later."""
        body = _wire.question(self._domain, descriptors, estimate, override) | {"reserve": True}
        return self._decision(self._post("/v1/check", body))

    def settle(self, reservation: str | None, actual: int) -> Settlement:
        """Replaces the estimate by the actual cost, in up to three tries. Calls within 10 minutes count once."""
        if not reservation:
            return Settlement("skipped")
        for pause in SETTLE_PAUSES:
            time.sleep(pause)
            reply = self._post("/v1/settle", {"reservation": reservation, "actual": actual})
            if not isinstance(reply, str):
                break
        return _settlement(reply)

    def close(self) -> None:
        self._http.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _post(self, path: str, body: Fields, left: float = 0) -> Reply:
        try:
            return self._heard(self._http.post(path, **self._request(body, left)))
        except httpx.TransportError as error:
            return self._heard(error)


class AsyncClient(_Base):
    """Client, for one event loop."""

    def _open(self, settings: Fields) -> None:
        self._http = httpx.AsyncClient(**settings)

    async def check(self, descriptors: Descriptors, *, hits: int = 1, override: str | None = None) -> Decision:
        """See Client.check."""
        return self._decision(await self._post("/v1/check", _wire.question(self._domain, descriptors, hits, override)))

    async def wait(
        self, descriptors: Descriptors, most: float, *, hits: int = 1, override: str | None = None
    ) -> Decision:
        """See Client.wait."""
        body, deadline = _wire.question(self._domain, descriptors, hits, override), time.monotonic() + most
        while not _hopeless(
            d := self._decision(await self._post("/v1/check", body, deadline - time.monotonic())), deadline
        ):
            await anyio.sleep(d.delay or d.retry_after)
            if d.allowed:
                break
        return d

    async def reserve(self, descriptors: Descriptors, estimate: int, *, override: str | None = None) -> Decision:
        """See Client.reserve."""
        body = _wire.question(self._domain, descriptors, estimate, override) | {"reserve": True}
        return self._decision(await self._post("/v1/check", body))

    async def settle(self, reservation: str | None, actual: int) -> Settlement:
        """See Client.settle. It also works in the `finally` of a stream whose customer has left."""
        if not reservation:
            return Settlement("skipped")
        with anyio.CancelScope(shield=True):
            for pause in SETTLE_PAUSES:
                await anyio.sleep(pause)
                reply = await self._post("/v1/settle", {"reservation": reservation, "actual": actual})
                if not isinstance(reply, str):
                    break
        return _settlement(reply)

    async def aclose(self) -> None:
        await self._http.aclose()

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    async def _post(self, path: str, body: Fields, left: float = 0) -> Reply:
        request = self._request(body, left)
        try:
            with anyio.fail_after(request["timeout"]):
                return self._heard(await self._http.post(path, **request))
        except (httpx.TransportError, TimeoutError) as error:
            return self._heard(error)
