"""Objects that expire during a test. A node refuses an end that has passed, however slow the request was."""

import time
from collections.abc import Callable

from tests.support.waiting import TIMEOUT, eventually
from trunkline.errors import TrunklineError


def until_expired[T](create: Callable[[float], T]) -> T:
    """Calls `create` with the earliest end that arrives in time, and returns its result once that end has passed."""
    lifetime = 0.2
    while True:
        end = time.time() + lifetime
        try:
            created = create(end)
            break
        except TrunklineError:
            if time.time() < end or lifetime > TIMEOUT:
                raise
            lifetime *= 2
    eventually(lambda: time.time() > end)
    return created
