"""Decides whether the share of a record in another server's answers differs from its share at this node."""

from math import log

TOLERANCE = 0.01
"""Shares that are this close count as equal, because the import rounds weights."""

SUSPICIOUS = 2.5
"""With this much evidence, more answers are drawn."""

CERTAIN = 28.0
"""With this much evidence, the shares differ. A record reaches it by chance less than once in 10^8 comparisons, even
though the evidence is checked after each of a few thousand draws."""


def evidence(hits: int, draws: int, share: float) -> float:
    """How strongly `hits` in `draws` answers contradict a share.

    The probability of such a deviation by chance is at most exp(-evidence) (Chernoff bound).
    """
    observed = hits / draws
    if abs(observed - share) <= TOLERANCE:
        return 0.0
    nearest = share + TOLERANCE if observed > share else share - TOLERANCE
    outcomes = (observed, nearest), (1 - observed, 1 - nearest)
    return draws * sum(seen * log(seen / expected) for seen, expected in outcomes if seen)


def confidence(draws: int, share: float) -> float:
    """The probability that a record with this share is in at least one of `draws` answers."""
    return 1 - (1 - share) ** draws
