"""Gives the pending settlements of all clients one short deadline when the process exits."""

import atexit
import multiprocessing
import time
from collections.abc import Callable

from ._process import PerProcess

EXIT_TIMEOUT = 5  # seconds

Drain = Callable[[float], None]
"""Delivers settlements for at most so many seconds, and logs the rest."""


class _Exit:
    def __init__(self) -> None:
        self.drains: set[Drain] = set()
        self.deadline: float | None = None  # set when the exit begins
        if multiprocessing.parent_process():  # such a process ends without atexit
            from multiprocessing.util import Finalize

            Finalize(None, self.run, exitpriority=0)

    def run(self) -> None:
        if self.deadline is None:
            self.deadline = time.monotonic() + EXIT_TIMEOUT
        for drain in self.drains.copy():
            drain(self.deadline - time.monotonic())


_exits = PerProcess(_Exit)
atexit.register(lambda: _exits.get().run())


def register(drain: Drain) -> None:
    _exits.get().drains.add(drain)


def unregister(drain: Drain) -> None:
    _exits.get().drains.discard(drain)


def run_if_exiting() -> None:
    """Covers a settlement from an exit hook that runs after this module's."""
    if _exits.get().deadline is not None:
        _exits.get().run()
