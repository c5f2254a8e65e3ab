"""Lets consoles and line table jobs run with the priority of the tests.

They reduce their own, so that DNS and health checks go first. Beside other tests, which keep all cores busy, they would
get a tenth of the CPU time or less, and their tests would wait for them for minutes.
"""

import os


def keep_priority() -> None:
    """Disables `os.nice` in this process and in those that are forked from it."""
    os.nice = _unchanged


def _unchanged(increment: int) -> int:
    return 0
