"""Weak points, as the API returns them: failures that the configuration does not survive well."""

from dataclasses import dataclass, field
from typing import Literal

from trunkline.reasons.reason import Reason
from trunkline.results.traffic import Load

FailureKind = Literal["server", "path", "pool"]

FAILURE_KINDS: tuple[FailureKind, ...] = ("server", "path", "pool")

WeakEffect = Literal["no_server", "overload", "unnoticed"]

DEFAULT_ROWS = 10
"""How many weak points of each sort are listed by default. A sort is an effect together with a kind of failure."""

MAX_ROWS_OF_SORT = 10_000


@dataclass(frozen=True)
class Failure:
    """The failure of the server, address or pool `name`. With the kind `path`, only the network path between the
    clients on `line` and the address `name` fails. `title` names the machine of an address."""

    kind: FailureKind
    name: str
    line: str | None = None
    title: str = field(default="", compare=False)

    @property
    def reason(self) -> Reason:
        """What fails, in words."""
        return Reason(f"failing_{self.kind}", name=self.title or self.name, line=self.line)


@dataclass(frozen=True)
class WeakPoint:
    """One failure, or two at once, with an effect:

    `no_server`  clients have no working server
    `overload`   the addresses in `loads` get more queries than their capacity
    `unnoticed`  the failure changes no answer, because nothing detects it

    `rate`      the queries per second that have no server, go to the overloaded addresses, or go to the failed address
    `count`     the number of affected access domains; an overload affects the access domains whose queries move
    `examples`  the keys of the busiest of these access domains
    `lines`     the lines without a server; empty if all clients are affected
    `command`   the command that simulates the failure, quoted for a shell
    """

    effect: WeakEffect
    failures: tuple[Failure, ...]
    because: str
    reason: Reason
    rate: float
    count: int
    examples: tuple[str, ...]
    command: str
    lines: tuple[str, ...] = ()
    loads: tuple[Load, ...] = ()


@dataclass(frozen=True)
class SearchNote:
    """Something that the search left out or could not know, as a sentence and as data."""

    because: str
    reason: Reason


@dataclass(frozen=True)
class WeakPoints:
    """The weak points of `revision` with the current health, those with the most queries first.

    `count`    the number of weak points, including those that `points` leaves out
    `tried`    the number of failures, single or in pairs, that were tried
    `untried`  the number of failures that were not tried, because the time was up
    `complete` whether all failures were tried
    """

    revision: int
    points: tuple[WeakPoint, ...]
    count: int
    tried: int
    untried: int
    complete: bool
    notes: tuple[SearchNote, ...]
