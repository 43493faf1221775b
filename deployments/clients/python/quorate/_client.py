"""The two clients. They differ only in how they send and sleep."""

import base64
import json
import math
import ssl
import time
from abc import ABC, abstractmethod
from typing import Literal
from urllib.parse import unquote

import anyio
import anyio.lowlevel
from urllib3.exceptions import LocationParseError
from urllib3.util import Url, parse_url

from . import _wire
from ._backlog import Backlog
from ._flight import Flight, log
from ._process import PerProcess
from ._transport import Awaited, Blocking, Silence
from ._wire import Answer, Decision, Descriptors, Fields, Hits, InvalidError, Override, Settlement

MAX_HOLD = 30  # the most seconds that an agent holds one request
SETTLE_PAUSES = (0, 0.1, 0.5)  # seconds before each try
CLOSE_TIMEOUT = 5  # seconds

Reply = Answer | Silence


def _parsed(url: str) -> Url:
    """Returns an empty Url for a bad one. The parser's error would repeat it, with its password."""
    try:
        return parse_url(url or "")
    except LocationParseError:
        return Url()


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
        max_in_flight: int = 512,
    ) -> None:
        """Checks the settings, and does not connect.

        url is the HTTP address of the region's agent, and domain that of the rules. on_failure decides if no agent
        answers within timeout seconds. token is the agent's client_token: settle, hits and override need it.
        While max_in_flight checks await their answers, further ones are denied as "overloaded", whatever on_failure
        says: a flood must not switch the limit off. Settlements, and calls of wait() that may wait, do not count.
        """
        token = (token or "").strip()  # it often comes from a file
        address = _parsed(url)
        rules = {
            "url must look like http://127.0.0.1:8080": address.scheme in ("http", "https") and address.host,
            "domain is empty": domain,
            'on_failure must be "allow" or "deny"': on_failure in ("allow", "deny"),
            "timeout must be a positive number of seconds": 0 < timeout < math.inf,
            "token must be printable ASCII": token.isascii() and token.isprintable(),
            "max_in_flight must be at least 1": max_in_flight >= 1,
        }
        if problems := [problem for problem, kept in rules.items() if not kept]:
            raise InvalidError("quorate: " + "; ".join(problems))
        self._domain = domain
        self._allow = on_failure == "allow"
        self._timeout = timeout
        self._flights = PerProcess(lambda: Flight(max_in_flight))
        self._url = address._replace(auth=None).url.rstrip("/")  # errors show it
        self._headers = {"Content-Type": "application/json"}
        if address.auth:
            user, _, password = address.auth.partition(":")
            login = f"{unquote(user)}:{unquote(password)}"
            self._headers["Authorization"] = "Basic " + base64.b64encode(login.encode()).decode()
        elif token:
            self._headers["Authorization"] = "Bearer " + token
        self._retry_http = Blocking(tls)
        self._backlogs = PerProcess(lambda: Backlog(self._retry))
        self._open(tls)

    @property
    def _flight(self) -> Flight:
        return self._flights.get()

    @abstractmethod
    def _open(self, tls: ssl.SSLContext | None) -> None: ...

    def _request(self, path: str, body: Fields, left: float) -> tuple[str, dict[str, str], bytes, float]:
        """Returns the arguments of a post by a caller who waits for so many more seconds."""
        hold_ms = int(min(max(left, 0), MAX_HOLD) * 1000)
        timeout = self._timeout + hold_ms / 1000
        headers = self._headers | {"X-Envoy-Expected-Rq-Timeout-Ms": str(int(timeout * 1000))}
        return self._url + path, headers, json.dumps(body | {"wait_ms": hold_ms} if hold_ms else body).encode(), timeout

    def _retry(self, body: Fields, most: float) -> Reply:
        url, headers, data, timeout = self._request(_wire.SETTLE, body, 0)
        return self._retry_http.post(url, headers, data, min(timeout, most))

    def _decision(self, reply: Reply) -> Decision:
        if isinstance(reply, Answer):
            return _wire.decision(reply)
        if reply.ours:
            return _wire.undecided(False, "overloaded", reply.cause)
        return _wire.undecided(self._allow, "no_agent", reply.cause)


class _Wait:
    """One call of wait(), which may ask several times."""

    def __init__(self, most: float) -> None:
        self._deadline = time.monotonic() + most
        self._was_denied = False

    def left(self) -> float:
        return self._deadline - time.monotonic()

    def judge(self, decision: Decision) -> tuple[Decision, bool]:
        """Returns the decision that counts, and whether to ask again after its retry_after."""
        if decision.failure == _wire.SHED or (decision.failure and not self._was_denied):
            return decision, False
        if decision.failure:  # the agent may be restarting, and all who wait would go at once
            decision = _wire.undecided(False, decision.reason, decision.failure)
        self._was_denied = not decision.allowed
        return decision, self._was_denied and not decision.never and decision.retry_after <= self.left()


def _logged_if_unbilled(reserved: Decision) -> Decision:
    if reserved.allowed and reserved.failure:
        log.warning("quorate: a reservation has failed open, so its cost is neither limited nor billed")
    return reserved


def _settlement(reply: Reply) -> Settlement:
    if isinstance(reply, Silence):
        return Settlement("no_agent", failure=reply.cause)
    return _wire.settlement(reply)


class Client(_Base):
    """Asks an agent. Threads and forks can share one client. Its timeout holds for connecting, and for the answer."""

    def _open(self, tls: ssl.SSLContext | None) -> None:
        self._http = Blocking(tls)

    def check(self, descriptors: Descriptors, *, hits: Hits = 1, override: Override = None) -> Decision:
        """Decides a request now. With 0 hits it only asks. override, like "10/minute", replaces the rules' limit."""
        return self._decide(_wire.question(self._domain, descriptors, hits, override))

    def wait(self, descriptors: Descriptors, most: float, *, hits: Hits = 1, override: Override = None) -> Decision:
        """Returns when the request may go, or denies it as soon as that would take more than most seconds."""
        body = _wire.question(self._domain, descriptors, hits, override)
        wait = _Wait(most)
        while True:
            decision, again = wait.judge(self._decide(body, wait.left()))
            time.sleep(decision.retry_after if again else decision.delay)
            if not again:
                return decision

    def reserve(self, descriptors: Descriptors, estimate: Hits, *, override: Override = None) -> Decision:
        """Checks an estimated cost, which settle() corrects later."""
        body = _wire.question(self._domain, descriptors, estimate, override) | {"reserve": True}
        return _logged_if_unbilled(self._decide(body))

    def settle(self, reservation: str | None, actual: Hits) -> Settlement:
        """Replaces the estimate by the actual cost. Calls within 10 minutes count once.

        After three unanswered tries it returns "no_agent", and the client retries in the background for a minute.
        """
        if not reservation:
            return Settlement("skipped")
        body = _wire.correction(reservation, actual)
        with self._backlogs.get().track(body) as delivery:
            for pause in SETTLE_PAUSES:
                if pause:  # even a sleep of 0 waits for a timer
                    time.sleep(pause)
                delivery.reply = self._post(_wire.SETTLE, body)
                if isinstance(delivery.reply, Answer):
                    break
        return _settlement(delivery.reply)

    def close(self, timeout: float = CLOSE_TIMEOUT) -> int:
        """Waits up to timeout seconds for the pending settlements, and returns how many are lost."""
        lost = self._backlogs.get().drain(timeout)
        self._retry_http.close()
        self._http.close()
        return lost

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _decide(self, body: Fields, left: float = 0) -> Decision:
        if left > 0:  # the agent bounds the requests that it holds
            return self._decision(self._post("/v1/check", body, left))
        if refusal := self._flight.enter():
            return self._decision(refusal)
        try:
            return self._decision(self._post("/v1/check", body))
        finally:
            self._flight.leave()

    def _post(self, path: str, body: Fields, left: float = 0) -> Reply:
        began = time.monotonic()
        return self._flight.heard(self._http.post(*self._request(path, body, left)), began)


class AsyncClient(_Base):
    """Client, for async code. Event loops and forks can share one."""

    def _open(self, tls: ssl.SSLContext | None) -> None:
        self._http = Awaited(tls)

    async def check(self, descriptors: Descriptors, *, hits: Hits = 1, override: Override = None) -> Decision:
        """See Client.check."""
        return await self._decide(_wire.question(self._domain, descriptors, hits, override))

    async def wait(
        self, descriptors: Descriptors, most: float, *, hits: Hits = 1, override: Override = None
    ) -> Decision:
        """See Client.wait."""
        body = _wire.question(self._domain, descriptors, hits, override)
        wait = _Wait(most)
        while True:
            decision, again = wait.judge(await self._decide(body, wait.left()))
            await anyio.sleep(decision.retry_after if again else decision.delay)
            if not again:
                return decision

    async def reserve(self, descriptors: Descriptors, estimate: Hits, *, override: Override = None) -> Decision:
        """See Client.reserve."""
        body = _wire.question(self._domain, descriptors, estimate, override) | {"reserve": True}
        return _logged_if_unbilled(await self._decide(body))

    async def settle(self, reservation: str | None, actual: Hits) -> Settlement:
        """See Client.settle. It also works in the `finally` of a stream whose customer has left."""
        if not reservation:
            return Settlement("skipped")
        body = _wire.correction(reservation, actual)
        with self._backlogs.get().track(body) as delivery, anyio.CancelScope(shield=True):
            for pause in SETTLE_PAUSES:
                if pause:
                    await anyio.sleep(pause)
                delivery.reply = await self._post(_wire.SETTLE, body)
                if isinstance(delivery.reply, Answer):
                    break
        return _settlement(delivery.reply)

    async def aclose(self, timeout: float = CLOSE_TIMEOUT) -> int:  # noqa: ASYNC109
        """See Client.close."""
        await anyio.lowlevel.cancel_shielded_checkpoint()  # a task that was just created for settle() begins
        backlog = self._backlogs.get()
        lost = await anyio.to_thread.run_sync(backlog.drain, timeout) if backlog else 0
        self._retry_http.close()
        await self._http.close()
        return lost

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    async def _decide(self, body: Fields, left: float = 0) -> Decision:
        if left > 0:  # the agent bounds the requests that it holds
            return self._decision(await self._post("/v1/check", body, left))
        if refusal := self._flight.enter():
            return self._decision(refusal)
        try:
            return self._decision(await self._post("/v1/check", body))
        finally:
            self._flight.leave()

    async def _post(self, path: str, body: Fields, left: float = 0) -> Reply:
        began = time.monotonic()
        return self._flight.heard(await self._http.post(*self._request(path, body, left)), began)
