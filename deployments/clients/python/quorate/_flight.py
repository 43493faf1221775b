"""Tells a process that is flooded from an agent that is away."""

import logging
import threading
import time

from ._transport import Silence
from ._wire import Answer

log = logging.getLogger("quorate")

QUIET = 60  # seconds between two lines about refused checks


class Flight:
    """Bounds the checks in flight, and logs the beginning and the end of an outage. Threads can share it."""

    def __init__(self, most: int) -> None:
        self._most = most
        self._places = threading.Semaphore(most)
        self._logged_outage = False
        self._answered_at = 0.0
        self._away = False  # a call has failed, and no other was answered since it began
        self._quiet_until = 0.0

    def enter(self) -> Silence | None:
        """Takes a place until leave(), or says why there is none."""
        if self._places.acquire(blocking=False):
            return None
        # An agent that hangs fills all places, too. Then on_failure must decide.
        return self._refuse(Silence(f"{self._most} checks are in flight", ours=not self._away))

    def leave(self) -> None:
        self._places.release()

    def heard(self, reply: Answer | Silence, began: float) -> Answer | Silence:
        """Notes the end of a call that began at a time of time.monotonic()."""
        if isinstance(reply, Answer):
            if self._logged_outage:
                log.warning("quorate: the agent has recovered")
            self._logged_outage = False
            self._away = False
            self._answered_at = time.monotonic()
            return reply
        if reply.ours:
            return self._refuse(reply)
        if not self._logged_outage:
            log.warning("quorate: no agent is responding: %s", reply.cause)
        self._logged_outage = True
        self._away = self._answered_at < began
        return reply

    def _refuse(self, why: Silence) -> Silence:
        if why.ours and time.monotonic() >= self._quiet_until:
            self._quiet_until = time.monotonic() + QUIET
            log.warning("quorate: this process is overloaded and is rejecting requests: %s", why.cause)
        return why
