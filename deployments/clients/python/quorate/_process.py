"""What a child of fork() must not share with its parent."""

import os
from collections.abc import Callable
from typing import Generic, TypeVar

T = TypeVar("T")


class PerProcess(Generic[T]):
    """Gives each process a value of its own. Two processes that share a connection read each other's answers.

    It goes by the process id, because servers that fork in C, like uWSGI, do not run Python's hooks for a fork.
    A child never touches what it has inherited: a thread of the parent may have held its locks.
    """

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._values: dict[int, T] = {}

    def get(self) -> T:
        process = os.getpid()
        if process not in self._values:
            self._values.setdefault(process, self._make())  # of two threads, the first wins
        return self._values[process]
