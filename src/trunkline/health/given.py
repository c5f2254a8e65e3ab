"""The answers that were really given for an access domain, by address."""

from collections.abc import Mapping
from typing import NamedTuple


class Given(NamedTuple):
    """The answers for one access domain. An answer counts for the address whose record comes first in it.

    Counting begins again when the access domain gets other addresses, weights or shares. Until it has lasted long
    enough, the rates are those of the last 10 to 20 seconds, and `is_current` is false.
    """

    rates: Mapping[str, float]
    """Answers per second, by the name of the address. An address without answers has no entry."""
    began: float
    """No count is older than this time of this process's monotonic clock."""
    seconds: float
    """How long the answers were counted; in a sum over several nodes, the shortest of their times."""
    is_current: bool
    """Whether all counts are from after the last change of addresses, weights or shares."""
    estimated: float = 0.0
    """The answers per second in `rates` that are computed, because a node counts only its queries."""
    is_restarted: bool = False
    """Whether such a change lies within the window of the counted queries."""


Answers = Mapping[str, Given]
"""By the key of the access domain. An access domain without queries has no entry."""
