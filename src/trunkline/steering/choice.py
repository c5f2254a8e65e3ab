"""The pools and addresses that were chosen for a class of clients, with the explanation."""

from collections.abc import Collection, Mapping
from dataclasses import field
from typing import NamedTuple

from trunkline.documents.host import shown_endpoint
from trunkline.documents.pool import Address
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.health.status import Health, Status
from trunkline.health.value import value_class
from trunkline.policies.policy import Draw as Draw
from trunkline.policies.rule import RULE_NAMES, Rule
from trunkline.reasons.reason import Reason, several, steps
from trunkline.results.shares import ClientShare
from trunkline.steering.alike_clients import ByExample

FALLBACK_RULES = (
    Rule.ALL_OF_DEFAULT_LINE,
    Rule.ALL_OF_FIRST_POOL,
    Rule.LAST_GOOD,
    Rule.GIVEN_RECORDS,
    Rule.SERVFAIL,
    Rule.EMPTY,
    Rule.AS_IF_UP,
    Rule.RESPONDING,
    Rule.IN_MAINTENANCE,
)
"""The rules for when nothing is available. `as_if_up` can also apply to the clients of single lines."""

FALLBACK_TO_OTHER_LINES = frozenset((Rule.PARENT_LINE, Rule.DEFAULT_LINE, Rule.FIRST_AVAILABLE, Rule.NO_MATCHING_LINE))
"""The rules that apply when nothing is available on the client's own line, but other lines have an available member."""

NOTHING_FOR_LINE = Reason("nothing_for_line")
"""The first step of the explanation if the client gets servers that are down for its line, but up for other lines."""

NO_PAGE_AMONG_UP = Reason("no_page_among_up")
"""The first step if the name fails on all servers that are up, and the client gets one that is down but responds."""

ONLY_UNSTEADY = Reason("only_unsteady")
"""The first step if no server is up for the client, and it gets one that fails often."""

UNSTEADY_KEPT = Reason("unsteady_kept")
"""The first step if the client gets such a server because those that are up have just failed too."""

SIDELINED_BUT_PASSING = Reason("held_but_passing")
"""The first step if the client gets a server that is sidelined, but passes its checks now."""

Down = tuple[tuple[str, Reason], ...]
"""The addresses of an access domain that are not available for some clients, each with the reason."""

WITHOUT_RECORDS: Mapping[Draw, tuple[str]] = {Draw.FAIL: ("SERVFAIL",), Draw.EMPTY: ("NODATA",)}
"""The draws that give no records, each with the word that is shown to operators in place of the records."""


class ChosenAddress(NamedTuple):
    """A chosen address with its weight. `name` is empty for a record from `all_down_records`.

    If the address `is_flattened`, `records` are the distinct IP addresses that are returned in place of `endpoint`.
    They are empty until `steering.flatten` has filled them in for a line.
    """

    name: str
    endpoint: str
    weight: int
    records: tuple[str, ...] = ()
    is_flattened: bool = False
    salt: int = 0
    """Changes which client networks get this member of a sticky list."""

    @classmethod
    def of(cls, address: Address, weight: int) -> ChosenAddress:
        """A configured address with its weight in a pool."""
        return cls(address.name, address.endpoint, weight, records=(), is_flattened=address.flatten)

    @property
    def answered(self) -> tuple[str, ...]:
        """What an answer contains for this address: its `records`, or else its endpoint."""
        return self.records or (self.endpoint,)

    @property
    def shown(self) -> tuple[str, ...]:
        """Like `answered`, but a flattened host name is marked, so that it differs from a CNAME."""
        return self.records or (shown_endpoint(self.endpoint, is_flattened=self.is_flattened),)


class ChosenPool(NamedTuple):
    """A chosen pool: the addresses to answer with, how a query selects among them, and the steps of the explanation.

    `served` is the line of these addresses, if a line decided. `rule` is the policy or the fallback rule that selected
    them. The records from `all_down_records` are in a pool without a name.
    """

    name: str
    weight: int
    draw: Draw
    addresses: tuple[ChosenAddress, ...]
    steps: tuple[Reason, ...]
    served: str | None = None
    rule: str = ""
    salt: int = 0
    """Like that of an address."""

    @property
    def reason(self) -> Reason:
        """Why these addresses were chosen."""
        return steps(*self.steps)


class SpillShare(NamedTuple):
    """The clients of a class that spill-over sends to an address, in thousandths."""

    pool: str
    address: str
    per_mille: int
    is_full: bool

    @property
    def shown(self) -> ClientShare:
        """The share as operators see it."""
        return ClientShare(self.address, self.pool, self.per_mille / 10, self.is_full)


class Spill(NamedTuple):
    """How spill-over divides a class of clients, and the choice that they would get without it."""

    usual: Choice
    shares: tuple[SpillShare, ...]

    @property
    def reason(self) -> Reason:
        """The step of the explanation that lists the shares."""
        return Reason("spill_over", shares=tuple(share.shown.reason for share in self.shares))


_UP = Status(Health.OK, True, Reason("available_last"))


class Hold(NamedTuple):
    """What the brake knows of a choice that it keeps.

    `statuses` has the addresses that already failed when the choice was made, or while an operator kept them out of
    answers. `servers` have failed since, and would move the clients.
    """

    statuses: Mapping[str, Status]
    servers: tuple[str, ...] = ()

    def status_of(self, address: str) -> Status:
        """The status of an address when the choice was made."""
        return self.statuses.get(address, _UP)


@value_class
class Choice:
    """The chosen pools, how a query selects among them, and the steps of the explanation.

    `line` is the client's line that decided among the pools. If no line decided among the pools, it is the line that
    decided among the addresses. `served` is the line of the chosen pools. It differs from `line` if the pools on `line`
    are not available. If distance decided, `line` is OWN_REGION: see `line_of_choice`.

    `rule` is what decided, one of:

    - the policy
    - a `Rule` that falls back to other lines, among the pools or the addresses of the only pool
    - the access domain's setting for the case that nothing is available (see FALLBACK_RULES)

    `down` has the unavailable addresses; None if they are not recorded. The choice depends only on these addresses, the
    documents and the client's lines.

    `ttl` is the TTL of these records if it is lower than the access domain's.

    With a `spill`, some clients go elsewhere because an address is full. `draw` and `pools` then give each client
    network one address, and the other fields describe the usual choice.
    """

    draw: Draw
    pools: tuple[ChosenPool, ...]
    line: str | None
    rule: str
    steps: tuple[Reason, ...]
    served: str | None = None
    down: Down | None = field(default=None, compare=False, repr=False)
    ttl: int | None = None
    spill: Spill | None = None
    hold: Hold | None = field(default=None, compare=False, repr=False)
    """Set if the brake keeps this choice although checks have failed."""

    @property
    def usual(self) -> Choice:
        """The choice without spill-over."""
        return self.spill.usual if self.spill else self

    @property
    def spill_shares(self) -> tuple[ClientShare, ...]:
        """The shares of spill-over as operators see them; empty if no client is sent elsewhere."""
        return tuple([share.shown for share in self.spill.shares]) if self.spill else ()

    @property
    def rule_name(self) -> str:
        """The name of the rule."""
        return RULE_NAMES.get(self.rule, self.rule)

    @property
    def lacks_server(self) -> bool:
        """Whether nothing is available for the clients that get this choice."""
        if self.rule in FALLBACK_RULES:
            return NO_PAGE_AMONG_UP not in self.steps
        return NOTHING_FOR_LINE in self.steps or ONLY_UNSTEADY in self.steps

    @property
    def keeps_sidelined_server(self) -> bool:
        return UNSTEADY_KEPT in self.steps or SIDELINED_BUT_PASSING in self.steps

    @property
    def fallback_line(self) -> str | None:
        """The line that this fallback applies to; None if the rule is not in FALLBACK_RULES.

        Only `as_if_up` can apply to a single line. For a fallback that applies to all lines, the result is "any".
        """
        if self.rule not in FALLBACK_RULES:
            return None
        return self.line if self.rule == Rule.AS_IF_UP and self.line else "any"

    @property
    def reason(self) -> Reason:
        """Why these pools were chosen, and why these addresses in each of them."""
        if self.spill:
            return steps(steps(*self.steps) if self.hold else self.spill.usual.reason, self.spill.reason)
        if len(self.pools) == 1:
            return steps(*self.steps, *self.pools[0].steps)
        pool_reasons = (steps(Reason("selected", name=pool.name), *pool.steps) for pool in self.pools)
        return several([steps(*self.steps), *pool_reasons])

    @property
    def endpoints(self) -> tuple[str, ...]:
        """All addresses that an answer can contain, without duplicates."""
        endpoints = [endpoint for pool in self.pools for address in pool.addresses for endpoint in address.answered]
        return tuple(dict.fromkeys(endpoints))

    def answered_ttl(self, domain_ttl: int) -> int:
        """The TTL in answers, for an access domain with this TTL."""
        return domain_ttl if self.ttl is None else min(self.ttl, domain_ttl)

    @property
    def is_alias(self) -> bool:
        """Whether every query gets a CNAME. The CNAME then also answers queries for types that the name lacks."""
        if any(address.is_flattened for pool in self.pools for address in pool.addresses):
            return False
        return bool(self.endpoints) and all(endpoint_type(endpoint) == "domain" for endpoint in self.endpoints)

    @property
    def takes_salt(self) -> bool:
        """Whether spill-over may draw these clients anew. It may not if they were promised sticky answers."""
        return bool(self.spill) and self.is_sticky and not self.usual.is_sticky

    @property
    def is_sticky(self) -> bool:
        """Whether the client's network decides among several pools or addresses."""
        if self.draw is Draw.STICKY and len(self.pools) > 1:
            return True
        return any(pool.draw is Draw.STICKY and len(pool.addresses) > 1 for pool in self.pools)

    @property
    def answers(self) -> tuple[str, ...]:
        """All possible answers: addresses, domain names, ALIAS with a flattened name, SERVFAIL or NODATA."""
        texts = [text for pool in self.pools for address in pool.addresses for text in address.shown]
        if self.spill:  # the order of the shares changes with the demand, and no client notices it
            texts.sort()
        return WITHOUT_RECORDS.get(self.draw) or tuple(dict.fromkeys(texts))


def distinct_choices(choices: Mapping[tuple[str, ...], Choice]) -> Collection[Choice]:
    """Each choice once. Many classes of clients share one object, and comparing their contents would be slow."""
    values = choices.of_examples if isinstance(choices, ByExample) else choices.values()
    return {id(choice): choice for choice in values}.values()
