"""What only the Python client has to get right. Each scene ends with an exception if it does not."""

import asyncio
import os
import resource
import socket
import time
from collections import Counter

import httpx
import quorate
import uvicorn
from fastapi import Depends, FastAPI
from fastapi.testclient import TestClient
from quorate.fastapi import limit

AGENT = os.environ["AGENT"]


async def burst(client: quorate.AsyncClient, checks: int) -> Counter[str]:
    decisions = await asyncio.gather(*(client.check({"closed": "python"}) for _ in range(checks)))
    return Counter(f"{d.reason} {d.allowed}" for d in decisions)


async def flood() -> None:
    async with quorate.AsyncClient(AGENT, domain="tests", on_failure="allow", timeout=60) as client:
        have = await burst(client, 600)
        assert have == {"zero_limit False": 512, "overloaded False": 88}, have
        assert await burst(client, 1) == {"zero_limit False": 1}, "the places are free again"


async def stalled_loop() -> None:
    """The stall outlasts the timeout, and leaves the new connection silent."""
    async with quorate.AsyncClient(AGENT, domain="tests", on_failure="allow", timeout=6) as client:
        asyncio.get_running_loop().call_later(0, time.sleep, 6.1)
        decision = await client.check({"closed": "python"})
        assert decision.reason == "zero_limit", decision


async def hanging_agent() -> None:
    with socket.create_server(("127.0.0.1", 0)) as mute:
        url = f"http://127.0.0.1:{mute.getsockname()[1]}"
        async with quorate.AsyncClient(url, domain="tests", on_failure="allow", timeout=0.05, max_in_flight=2) as c:
            assert await burst(c, 5) == {"no_agent True": 2, "overloaded False": 3}
            assert await burst(c, 5) == {"no_agent True": 5}, "on_failure decides once the agent is known to be away"


async def no_descriptors_left() -> None:
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    async with quorate.AsyncClient(AGENT, domain="tests", on_failure="allow", timeout=60) as client:
        await burst(client, 1)  # imports what it needs
        resource.setrlimit(resource.RLIMIT_NOFILE, (32, limits[1]))
        have = await burst(client, 64)
        resource.setrlimit(resource.RLIMIT_NOFILE, limits)
    assert set(have) == {"zero_limit False", "overloaded False"}, have


async def behind_a_root_path() -> None:
    client = quorate.AsyncClient(AGENT, domain="tests", on_failure="allow", timeout=60)
    settings = {"describe": lambda _: {"closed": "python"}, "exclude": ["/live", "/assets/*", "/shop/ready"]}
    app = FastAPI(dependencies=[Depends(limit(client, **settings))])
    app.add_middleware(quorate.Middleware, client=client, **settings)
    app.get("/{path:path}")(lambda: "served")
    server = uvicorn.Server(uvicorn.Config(app, root_path="/shop", log_level="error"))
    want = {"/live": 200, "/assets/logo": 200, "/ready": 200, "/orders": 429, "/shop/live": 429}
    with socket.create_server(("127.0.0.1", 0)) as listener:
        serving = asyncio.create_task(server.serve([listener]))
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        async with httpx.AsyncClient(base_url=url, timeout=60, trust_env=False) as browser:
            have = {path: (await browser.get(path)).status_code for path in want}
        server.should_exit = True
        await serving
    assert have == want, have


async def closing_reports_lost_settlements() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        client = quorate.AsyncClient(f"http://127.0.0.1:{unused.getsockname()[1]}", domain="tests", on_failure="allow")
        cancelled = asyncio.create_task(client.settle("first", 1))
        await asyncio.sleep(0)
        cancelled.cancel()
        assert (await client.settle("second", 1)).outcome == "no_agent"
        assert await client.aclose(0.1) == 2
        assert await client.aclose() == 0


def a_loop_for_each_request() -> None:
    app = FastAPI()
    client = quorate.AsyncClient(AGENT, domain="tests", on_failure="allow", timeout=60)
    app.add_middleware(quorate.Middleware, client=client, describe=lambda _: {"closed": "python"})
    statuses = [TestClient(app).get("/").status_code for _ in range(4)]
    assert statuses == [429] * 4, statuses


for scene in (flood, stalled_loop, hanging_agent, no_descriptors_left, behind_a_root_path):
    asyncio.run(scene())
asyncio.run(closing_reports_lost_settlements())
a_loop_for_each_request()
