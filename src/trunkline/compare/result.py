"""What one round of a comparison has found. `--json` prints these fields."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from trunkline.compare.draws import Kind

RARE_SHARE = 0.25
"""The stated confidence is the probability of finding a record that is in this share of the answers."""


@dataclass(frozen=True, slots=True)
class Difference:
    """Different answers for clients on these lines.

    `client`        an address on the first line
    `theirs`        the data of the other server's records, or its response code if it has none; `ours` likewise
    `because`       why this node gives its answer
    `kind`          what differs: the `records`, only their `shares`, or only the `existence` of the name
    `draws`         the number of the other server's answers on these lines
    `their_shares`  the share of each record that only some of the other server's answers have; `our_shares` likewise
    """

    name: str
    type: str
    lines: tuple[str, ...]
    client: str
    theirs: tuple[str, ...]
    ours: tuple[str, ...]
    because: str
    kind: Kind
    draws: int
    their_shares: Mapping[str, float]
    our_shares: Mapping[str, float]


@dataclass(frozen=True, slots=True)
class TtlDifference:
    """Equal records with different TTLs, in seconds."""

    name: str
    type: str
    theirs: int
    ours: int


@dataclass(frozen=True, slots=True)
class Unanswered:
    """A question that the other server left unanswered on these lines, although it was repeated."""

    name: str
    type: str
    lines: tuple[str, ...]
    cause: str


@dataclass(frozen=True, slots=True)
class Comparison:
    """The result of one round.

    `equal`                  the number of equal answers, one for each name, type and line
    `by_client`              False if several lines were compared, but no answer depended on the client subnet
    `subnets`                what the other server does with client subnets
    `draws`                  how often each answer was drawn at least
    `confidence`             the probability of finding a record that is in a quarter of the other server's answers
    `lines_without_clients`  the lines that were not compared, because no network is known for them
    `every_line`             False if names were compared only on the usual lines and their own, to save queries
    `with_export`            whether the names of an export were compared too
    `queries`                the number of queries to the other server
    `trouble`                how many of them got no usable response, by cause
    `same_soa`               whether the other server has this node's SOA record, which suggests a copy of this node
    """

    names: int
    lines: int
    equal: int
    by_client: bool
    differences: tuple[Difference, ...]
    ttl_differences: tuple[TtlDifference, ...]
    unanswered: tuple[Unanswered, ...]
    subnets: Literal["used", "scope_0", "not_returned"]
    draws: int
    confidence: float
    lines_without_clients: tuple[str, ...]
    every_line: bool
    with_export: bool
    queries: int
    trouble: Mapping[str, int]
    same_soa: bool = False
