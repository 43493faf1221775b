"""What is sent to an agent, and what its answers mean."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

import httpx

Descriptor = Mapping[str, str | int | None]
Descriptors = Descriptor | Sequence[Descriptor]
"""The keys of one rule with their values, or a list of those: all are charged, or none.

A value is never interpreted, so it can be a customer's text. None is refused.
"""

Fields = dict[str, Any]


class InvalidError(ValueError):
    """A setting or a call is wrong, so that trying again does not help."""


@dataclass(frozen=True)
class Decision:
    """The answer to a request. It is true if the request is allowed."""

    allowed: bool
    reason: str
    """The agent's, like "no_rule" if nothing matched, or "no_agent"."""
    rule: str | None = None
    remaining: int | None = None
    delay: float = 0
    """Seconds for which a shaped limit wants admitted work held back. wait() and middleware do that."""
    retry_after: float = 0
    """Seconds until a denied request may pass, unless it never can."""
    never: bool = False
    headers: Mapping[str, str] = field(default_factory=dict)
    """The rate limit fields for the response to the customer, with names in lower case."""
    problem: Mapping[str, Any] = field(default_factory=dict)
    """The body for the response to a denied customer, with its "status"."""
    reservation: str | None = field(default=None, repr=False)
    """What settle() takes. It contains the request's values: keep it from logs and customers."""
    failure: str | None = None
    """Why no agent answered, if on_failure has decided."""

    def __bool__(self) -> bool:
        return self.allowed


@dataclass(frozen=True)
class Settlement:
    """What settle() has changed, in hits."""

    outcome: Literal["settled", "repeated", "deferred", "skipped", "no_agent"]
    """The agent settles a "deferred" one when its Redis is back. A "skipped" one had no reservation."""
    charged: int = 0
    refunded: int = 0
    uncharged: int = 0
    """What did not fit into the rule's max_debt."""
    failure: str | None = None


def listed(descriptors: Descriptors) -> Sequence[Descriptor]:
    return [descriptors] if isinstance(descriptors, Mapping) else descriptors


def question(domain: str, descriptors: Descriptors, hits: int, override: str | None) -> Fields:
    body: Fields = {
        "domain": domain,
        "descriptors": [{key: _text(key, value) for key, value in each.items()} for each in listed(descriptors)],
    }
    if hits != 1:  # the field needs the token
        body["hits"] = hits
    if override is not None:
        body["override"] = override
    return body


def _text(key: str, value: object) -> str:
    if isinstance(value, str):
        return value
    if type(value) is int:
        return str(value)
    raise InvalidError(f"quorate: the value of {key} must be a str or an int, not {type(value).__name__}")


def decision(reply: httpx.Response) -> Decision:
    body = _fields(reply)
    allowed = reply.status_code == 200 and body.get("allowed") is True
    if not allowed and not (reply.status_code == 429 and body.get("retry_after_s")):
        raise _invalid(reply)
    return Decision(
        allowed=allowed,
        reason=body.get("reason", ""),
        rule=body.get("rule"),
        remaining=body.get("remaining"),
        delay=body.get("delay_ms", 0) / 1000,
        retry_after=body.get("retry_after_s", 0),
        never=body.get("never", False),
        headers={
            name: value
            for name, value in reply.headers.items()
            if name == "retry-after" or ("ratelimit" in name and name != "x-ratelimit-delay-ms")
        },
        problem={} if allowed else body,
        reservation=body.get("reservation"),
    )


def undecided(allow: bool, failure: str) -> Decision:
    if allow:
        return Decision(True, "no_agent", failure=failure)
    problem = {"title": "Service Unavailable", "status": 503, "detail": "the rate limit cannot be checked now"}
    return Decision(False, "no_agent", retry_after=1, headers={"retry-after": "1"}, problem=problem, failure=failure)


def settlement(reply: httpx.Response) -> Settlement:
    body = _fields(reply)
    if not reply.is_success or "outcome" not in body:
        raise _invalid(reply)
    return Settlement(body["outcome"], body["charged"], body["refunded"], body["uncharged"])


def _fields(reply: httpx.Response) -> Fields:
    try:
        body = reply.json()
    except ValueError:
        return {}
    return body if isinstance(body, dict) else {}


def _invalid(reply: httpx.Response) -> InvalidError:
    detail = _fields(reply).get("detail", "this is no answer of an agent; check the URL")
    return InvalidError(f"quorate: status {reply.status_code}: {detail}")
