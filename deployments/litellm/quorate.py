"""Budgets for language models, over all regions: a hook for the LiteLLM proxy (docs/gateways.md#litellm)."""

import asyncio
import os
from contextvars import ContextVar
from urllib.parse import urlencode

import httpx
import litellm
from fastapi import HTTPException
from litellm._logging import verbose_proxy_logger as log
from litellm.integrations.custom_logger import CustomLogger

DOMAIN = "budgets"  # its rules are in ../rules/organisation.yaml
ANSWER = 1000  # tokens to reserve for an answer if the request has no max_tokens

# What the request of this context has reserved. LiteLLM keeps the context until the request is logged.
reservation = ContextVar("quorate_reservation", default=None)


class _PROXY_Quorate(CustomLogger):  # with _PROXY_ in its name, clients cannot switch it off (no-log)
    def __init__(self):
        super().__init__()
        token = {"Authorization": "Bearer " + os.environ["QUORATE_CLIENT_TOKEN"]}
        # By default, only 100 calls can ask at a time, and others would pass when they have waited too long.
        limits = httpx.Limits(max_connections=None, max_keepalive_connections=100)
        self.agent = httpx.AsyncClient(base_url=os.environ["QUORATE_URL"], headers=token, timeout=httpx.Timeout(5, connect=2), limits=limits)

    async def ask(self, method, path, who, **costs):
        """Returns the agent's answer, or None if no agent answers."""
        query = [("domain", DOMAIN), *(("descriptor", urlencode([pair])) for pair in who), *costs.items()]
        try:
            answer = await self.agent.request(method, path, params=query)
        except httpx.TransportError as error:
            log.warning("quorate: no answer, so the call is not limited: %r", error)
            return None
        if answer.is_error and answer.status_code != 429:
            log.error("quorate: %s", answer.text)
        return answer

    async def async_pre_call_hook(self, user_api_key_dict, cache, data, call_type):
        key = user_api_key_dict
        levels = {"organisation": key.org_id, "team": key.team_id, "user": key.user_id}
        who = [(level, name) for level, name in levels.items() if name]
        if not who:
            return
        answer = data.get("max_completion_tokens") or data.get("max_tokens") or data.get("max_output_tokens") or ANSWER
        estimate = answer + await asyncio.to_thread(
            litellm.token_counter, messages=data.get("messages") or [], use_default_image_token_count=True, default_token_count=0
        )
        reply = await self.ask("GET", "/v1/check", who, hits=estimate)
        if reply is None or reply.status_code == 503:
            return
        if reply.status_code == 429:
            raise HTTPException(429, reply.json()["detail"], {"Retry-After": reply.headers["Retry-After"]})
        if reply.is_error:
            raise HTTPException(500, "quorate: " + reply.text)
        reservation.set({"call": data.get("litellm_call_id"), "who": who, "estimate": estimate})

    async def settle(self, call, actual):
        """Corrects the estimate, once. Calls inside of a call, like those of guardrails, have other ids."""
        r = reservation.get()
        if r and r["call"] == call and r["who"]:
            who, r["who"] = r["who"], None
            await self.ask("POST", "/v1/settle", who, estimate=r["estimate"], actual=actual)

    async def async_log_success_event(self, kwargs, response_obj, start_time, end_time):
        # Also at the end of a stream, and when the client has left in the middle of one.
        await self.settle(kwargs.get("litellm_call_id"), kwargs["standard_logging_object"]["total_tokens"])

    async def async_post_call_failure_hook(self, request_data, original_exception, user_api_key_dict, traceback_str=None):
        await self.settle(request_data.get("litellm_call_id"), 0)

    async def async_post_call_streaming_iterator_hook(self, user_api_key_dict, response, request_data):
        began = False
        try:
            async for chunk in response:
                began = True
                yield chunk
        finally:
            if not began:  # the client has left before the answer
                await self.settle(request_data.get("litellm_call_id"), 0)


hook = _PROXY_Quorate()
