"""The rate limit fields of a response that passes several limiters. All names are in lower case."""

import math
import re
from collections.abc import Mapping

LEFT = re.compile(r";r=(\d+)")


def is_limit_field(name: str) -> bool:
    return name in ("ratelimit", "ratelimit-policy") or name.startswith("x-ratelimit-")


def replaces(new: Mapping[str, str], old: Mapping[str, str]) -> bool:
    """Reports whether the fields of a decision take the place of those that a response has: the tighter ones stay."""
    return _room(new) < _room(old)


def _room(fields: Mapping[str, str]) -> tuple[int, float]:
    """Orders sets of fields: a denial, then by what is left, then one that has no limit, then none."""
    if not any(map(is_limit_field, fields)):
        return 3, 0
    if "retry-after" in fields:
        return 0, 0
    if "x-ratelimit-limit" not in fields and "ratelimit-policy" not in fields:
        return 2, 0
    numbers = [fields.get("x-ratelimit-remaining", ""), *LEFT.findall(fields.get("ratelimit", ""))]
    return 1, min((int(n) for n in numbers if n.isdecimal()), default=math.inf)
