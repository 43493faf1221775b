"""What is sent to an agent, and what its answers mean."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

Descriptor = Mapping[str, str | int | None]
Descriptors = Descriptor | Sequence[Descriptor]
"""The keys of one rule with their values, or a list of those: all are charged, or none.

A value is never interpreted, so it can be a customer's text. None is refused.
"""

Hits = int | Sequence[int]
"""One cost for all descriptors, or a list with one for each."""

Override = str | Sequence[str | None] | None
"""A limit in place of the rule's, like "10/minute": one for all descriptors, or a list with one or None for each."""

Fields = dict[str, Any]

SETTLE = "/v1/settle"
SHED = "the agent is overloaded"
FOR_THE_CALLER = ("x-ratelimit-delay-ms", "x-ratelimit-unmatched")  # and not for its customer


@dataclass(frozen=True)
class Answer:
    """A response with a status below 500, or one that was_shed."""

    status: int
    headers: Mapping[str, str]
    body: bytes


class InvalidError(ValueError):
    """A setting or a call is wrong, so that trying again does not help."""


@dataclass(frozen=True)
class Decision:
    """The answer to a request. It is true if the request is allowed."""

    allowed: bool
    reason: str
    """The agent's, like "no_rule" if nothing matched, or else "no_agent" or "overloaded"."""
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
    """Why no agent answered, if on_failure has decided, or why none was asked."""
    unmatched: tuple[int, ...] = ()
    """The positions of the descriptors that no rule matches, from 0."""

    def __bool__(self) -> bool:
        return self.allowed


@dataclass(frozen=True)
class Settlement:
    """What settle() has changed, in hits. Of a list of costs it has the largest charge and the largest refund."""

    outcome: Literal["settled", "repeated", "deferred", "skipped", "no_agent"]
    """The agent settles a "deferred" one when its Redis is back. A "skipped" one had no reservation."""
    charged: int = 0
    refunded: int = 0
    uncharged: int = 0
    """What did not fit into the rule's max_debt."""
    failure: str | None = None


def listed(descriptors: Descriptors) -> Sequence[Descriptor]:
    return [descriptors] if isinstance(descriptors, Mapping) else descriptors


def question(domain: str, descriptors: Descriptors, hits: Hits, override: Override) -> Fields:
    body: Fields = {
        "domain": domain,
        "descriptors": [{key: _text(key, value) for key, value in each.items()} for each in listed(descriptors)],
    }
    if hits != 1:  # the field needs the token
        body["hits"] = amounts(hits)
    if override is not None:
        body["override"] = override if isinstance(override, str) else list(override)
    return body


def correction(reservation: str, actual: Hits) -> Fields:
    body = {"reservation": reservation, "actual": amounts(actual)}
    json.dumps(body)  # a cost of the wrong type must fail here, and not in the background
    return body


def amounts(hits: Hits) -> int | list[int]:
    return list(hits) if isinstance(hits, Sequence) else hits


def _text(key: str, value: object) -> str:
    if isinstance(value, str):
        return value
    if type(value) is int:
        return str(value)
    raise InvalidError(f"quorate: the value of {key} must be a str or an int, not {type(value).__name__}")


def was_shed(reply: Answer) -> bool:
    """Says whether the agent was too busy to decide."""
    return reply.status == 504 and _fields(reply).get("reason") == "overloaded"


def decision(reply: Answer) -> Decision:
    if was_shed(reply):  # a flood must not switch the limit off
        return undecided(False, "overloaded", SHED)
    body = _fields(reply)
    allowed = reply.status == 200 and body.get("allowed") is True
    if not allowed and not (reply.status == 429 and body.get("retry_after_s")):
        raise _invalid(reply)
    return Decision(
        allowed=allowed,
        reason=body.get("reason", ""),
        rule=body.get("rule"),
        remaining=body.get("remaining"),
        delay=body.get("delay_ms", 0) / 1000,
        retry_after=body.get("retry_after_s", 0),
        never=body.get("never", False),
        headers=_for_the_customer(reply.headers),
        problem={} if allowed else body,
        reservation=body.get("reservation"),
        unmatched=tuple(body.get("unmatched", ())),
    )


def _for_the_customer(headers: Mapping[str, str]) -> dict[str, str]:
    lowered = ((name.lower(), value) for name, value in headers.items())
    return {
        name: value
        for name, value in lowered
        if name == "retry-after" or ("ratelimit" in name and name not in FOR_THE_CALLER)
    }


def undecided(allow: bool, reason: str, failure: str) -> Decision:
    if allow:
        return Decision(True, reason, failure=failure)
    problem = {"title": "Service Unavailable", "status": 503, "detail": "the rate limit cannot be checked now"}
    return Decision(False, reason, retry_after=1, headers={"retry-after": "1"}, problem=problem, failure=failure)


def settlement(reply: Answer) -> Settlement:
    body = _fields(reply)
    if reply.status >= 300 or "outcome" not in body:
        raise _invalid(reply)
    return Settlement(body["outcome"], body["charged"], body["refunded"], body["uncharged"])


def _fields(reply: Answer) -> Fields:
    try:
        body = json.loads(reply.body)
    except ValueError:
        return {}
    return body if isinstance(body, dict) else {}


def _invalid(reply: Answer) -> InvalidError:
    detail = _fields(reply).get("detail", "the response is not from an agent; check the URL")
    return InvalidError(f"quorate: status {reply.status}: {detail}")
