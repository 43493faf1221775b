"""The spellings that the agent gives addresses and paths, so that one client or route cannot count as several."""

import ipaddress
import re

NAT64 = ipaddress.IPv6Network("64:ff9b::/96")  # has the client's IPv4 address in its last 32 bits
LOCAL_NAT64 = ipaddress.IPv6Network("64:ff9b:1::/48")  # has it in a place that only the operator knows
WITH_PORT = re.compile(r"\[(.*:.*)\](?::\d+)?|([^:]*):\d+")


def normal_address(address: str | None) -> str | None:
    """Returns what client:ip counts: an IPv4 address without its port, or the /64 of an IPv6 address.

    What is no address stays as it is.
    """
    if not address:
        return address
    wrapped = WITH_PORT.fullmatch(address)
    try:
        parsed = ipaddress.ip_address((wrapped[1] or wrapped[2]) if wrapped else address)
    except ValueError:
        return address
    if isinstance(parsed, ipaddress.IPv4Address):
        return str(parsed)
    bits = int(parsed)  # without the zone
    if parsed.ipv4_mapped or parsed in NAT64:
        return str(ipaddress.IPv4Address(bits & 0xFFFFFFFF))
    if parsed in LOCAL_NAT64:
        return str(ipaddress.IPv6Address(bits))
    return str(ipaddress.IPv6Network((bits, 64), strict=False))


def normal_path(path: str) -> str:
    """Returns what request:path counts: /a//b/ and /a/c/../b are /a/b. path is decoded already, as ASGI has it."""
    kept: list[str] = []
    for segment in path.split("/"):
        if segment == "..":
            del kept[-1:]
        elif segment not in ("", "."):
            kept.append(segment)
    return "/" + "/".join(kept)
