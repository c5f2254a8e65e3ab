"""The names that stop resolving or lose their last working server because of a change, as the API returns them."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from trunkline.reasons.reason import Reason

Effect = Literal["no_answer", "no_server"]


@dataclass(frozen=True)
class HarmedNames:
    """Names on which a change has the same `effect`:

    no_answer  they stop resolving: NXDOMAIN, NODATA, SERVFAIL or REFUSED, or a CNAME that leads to one of these
    no_server  they lose their last working server, so that clients get the fallback

    The other fields:

    `count`     the number of names
    `examples`  the first 20 names with their record types, the most queried first, such as www.example.com/A
    `partly`    how many of the names are affected only for the clients on some of the `lines`
    `rate`      the affected queries per second at all nodes that send figures. Only the queries for access domains
                are counted; null if no name is an access domain
    """

    effect: Effect
    count: int
    examples: tuple[str, ...]
    partly: int
    lines: tuple[str, ...]
    rate: float | None
    because: str
    reason: Reason


@dataclass(frozen=True)
class Harm:
    """The `count` names that stop resolving or lose their last working server. Each is in one of the `groups`.

    `confirmation` is what a user types to agree: the name if there is only one, and otherwise the number of names.
    """

    count: int
    confirmation: str
    groups: tuple[HarmedNames, ...]


def confirms(typed: str, expected: str) -> bool:
    """Whether a user has typed the confirmation. A number may have the thousands separators that a warning shows."""
    if expected.isdigit():
        return typed.strip().replace(",", "") == expected
    return typed.strip() == expected
