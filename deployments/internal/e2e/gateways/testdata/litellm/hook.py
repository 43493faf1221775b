"""Drives the hook without a proxy, for what needs other settings. It ends with an exception if something is wrong."""

import asyncio
import os
import socket
import time
from types import SimpleNamespace
from unittest import mock

import quorate
from litellm.proxy._types import UserAPIKeyAuth

QUESTION = {"litellm_call_id": "1", "max_tokens": 600, "messages": [{"role": "user", "content": "hello"}]}


async def ask(hook: quorate._PROXY_Quorate, user: str) -> quorate.Refusal | None:
    """Begins a call. If that is admitted, it holds its estimate."""
    try:
        await hook.async_pre_call_hook(UserAPIKeyAuth(user_id=user), None, QUESTION, "acompletion")
    except quorate.Refusal as refusal:
        return refusal
    return None


async def status(hook: quorate._PROXY_Quorate, user: str) -> int:
    refusal = await ask(hook, user)
    return refusal.status_code if refusal else 200


async def ask_after_refund(user: str) -> quorate.Refusal | None:
    """Obeys `Retry-After: 1`, which a strict budget answers until it has reported a refund."""
    for _ in range(30):
        refusal = await ask(quorate.hook, user)
        if refusal is None or refusal.status_code != 429 or refusal.headers["Retry-After"] != "1":
            return refusal
        await asyncio.sleep(1)
    raise AssertionError(f"{user} is still told to retry in a second")


async def tokens_are_refunded_and_calls_are_not() -> None:
    """Two estimates would not fit into the user's 1,000 tokens, and a fourth call not into the three calls."""
    for call in range(3):
        refusal = await ask_after_refund("ann")
        assert refusal is None, (call, refusal.message)
        await asyncio.sleep(0.2)  # the region reports the estimate while the model answers
        await quorate.hook.book(quorate.calls.get()["1"], 10)
    refusal = await ask_after_refund("ann")
    assert refusal is not None, "a fourth call is admitted"
    assert refusal.status_code == 429, refusal.message
    assert int(refusal.headers["Retry-After"]) > 24 * 3600, refusal.message


def hook_with(**variables: str) -> quorate._PROXY_Quorate:
    with mock.patch.dict(os.environ, variables):
        return quorate._PROXY_Quorate()


def attachments_cost_a_flat_estimate() -> None:
    encoded = "AAAAGGZ0+/9w" * 2000
    for part in [
        {"type": "video_url", "video_url": {"url": "data:video/mp4;base64," + encoded}},
        {"type": "audio_url", "audio_url": "https://example.com/song.ogg"},
        {"type": "file", "file": {"file_id": "file-7"}},
        {"type": "document", "source": {"type": "base64", "data": encoded}},
        {"video": {"format": "mp4", "source": {"bytes": encoded}}},
        {"type": "mesh", "mesh": ["data:model/stl;base64," + encoded]},
    ]:
        tokens = quorate.prompt_tokens({"messages": [{"role": "user", "content": [part]}]})
        assert quorate.ATTACHMENT <= tokens < quorate.ATTACHMENT + 20, (list(part), tokens)
    for text in (encoded, "data:image/png;base64," + encoded):
        assert quorate.prompt_tokens({"messages": [{"content": text}]}) > 2000, "the model reads this as text"


async def settlements_outlast_an_outage() -> None:
    """The second estimate fits only if the first is refunded."""
    assert await status(quorate.hook, "kim") == 200
    url = quorate.hook.agent.url
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        quorate.hook.agent.url = f"http://127.0.0.1:{unused.getsockname()[1]}"
        await quorate.hook.book_job("lost", quorate.Call([{"user": "kim"}]), 900)
        await quorate.hook.close(0.1)
        await quorate.hook.book(quorate.calls.get()["1"], 10)
        await quorate.hook.book_job("late", quorate.Call([{"user": "kim"}]), 10)
        await asyncio.sleep(0.1)
    quorate.hook.agent.url = url
    await quorate.hook.close(60)
    assert list(quorate.hook.paid) == ["late"], quorate.hook.paid
    assert await ask_after_refund("kim") is None


async def a_settlement_outlasts_a_proxy_and_a_freeze() -> None:
    hook = hook_with()
    ask_agent = hook.agent.ask
    refusals = [408, 429]
    clock = SimpleNamespace(monotonic=lambda: time.monotonic() + (0 if refusals else 65))
    replies = []

    async def ask_proxy(*question: object) -> quorate.Reply:
        replies.append(quorate.Reply(refusals.pop(0), {}, {}) if refusals else await ask_agent(*question))
        return replies[-1]

    with mock.patch.object(hook.agent, "ask", ask_proxy), mock.patch.object(quorate, "time", clock):
        booking = asyncio.create_task(hook.book(quorate.Call([{"user": "lee"}]), 10))
        await asyncio.sleep(0)
        await hook.close(600)
    assert [reply.status for reply in replies] == [408, 429, 200], replies
    await booking


async def a_stop_settles_what_litellm_has_not_booked() -> None:
    hook = hook_with()
    assert await status(hook, "max") == 200
    with mock.patch.multiple(quorate, GRACE=0, DRAIN=60):
        await hook.stop()
    assert await ask_after_refund("max") is None


async def calls_fail_closed_unless_told_otherwise() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{unused.getsockname()[1]}"
        assert await status(hook_with(QUORATE_URL=url), "joe") == 503
        assert await status(hook_with(QUORATE_URL=url, QUORATE_FAIL_OPEN="true"), "joe") == 200


async def sockets_are_refused_if_litellm_asks_for_no_turn() -> None:
    async def open_socket(call_type: str, **request: object) -> str:
        try:
            await quorate.hook.async_pre_call_hook(UserAPIKeyAuth(user_id="sam"), None, request, call_type)
        except quorate.Refusal as refusal:
            return refusal.message
        return "admitted"

    with mock.patch.multiple(quorate, TurnReservation=None, RealtimeTurnLimiter=None):
        assert "upgrade LiteLLM" in await open_socket("_aresponses_websocket")
        assert "upgrade LiteLLM" in await open_socket("_arealtime")
        assert await open_socket("_arealtime", query_params={"call_id": "webrtc"}) == "admitted"


async def main() -> None:
    await asyncio.create_task(sockets_are_refused_if_litellm_asks_for_no_turn())
    await calls_fail_closed_unless_told_otherwise()
    with mock.patch.dict(QUESTION, max_tokens=10**18):
        assert await status(quorate.hook, "ida") == 429
    await a_settlement_outlasts_a_proxy_and_a_freeze()
    await a_stop_settles_what_litellm_has_not_booked()
    await settlements_outlast_an_outage()
    await tokens_are_refunded_and_calls_are_not()
    have = [await status(quorate.hook, "bob") for _ in range(2)]
    assert have == [200, 429], have

    question = {"domain": quorate.DOMAIN, "descriptors": [{"user": "eve"}], "hits": 5000}
    flood = await asyncio.gather(*(quorate.hook.agent.check(question) for _ in range(600)), return_exceptions=True)
    have = [reply.status if isinstance(reply, quorate.Reply) else getattr(reply, "status_code", 0) for reply in flood]
    assert (have.count(429), have.count(503)) == (512, 88), set(have)

    assert await status(hook_with(QUORATE_URL=os.environ["OVERLOADED_URL"]), "joe") == 503
    assert await status(hook_with(QUORATE_URL=os.environ["QUORATE_URL"] + "/v1"), "joe") == 500
    for name, value in [
        ("QUORATE_CLIENT_TOKEN", "hush\nhush"),
        ("QUORATE_CLIENT_TOKEN", ""),
        ("QUORATE_URL", "127.0.0.1:8080"),
        ("QUORATE_URL", "http://ann:hush@127.0.0.1"),
        ("QUORATE_COUNT_CALLS", "users"),
        ("QUORATE_FAIL_OPEN", "maybe"),
    ]:
        try:
            hook_with(**{name: value})
        except ValueError as error:
            assert name in str(error) and "hush" not in str(error), error
        else:
            raise AssertionError(f"{name}={value!r} is accepted")


quorate.TIMEOUT = 60  # for a busy machine
attachments_cost_a_flat_estimate()
asyncio.run(main())
