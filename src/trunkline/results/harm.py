"""The harm of a change, as the API returns it: names that stop working, and important settings that are lost."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Literal

from trunkline.reasons.reason import Reason

Effect = Literal[
    "no_answer",
    "no_server",
    "dead_server",
    "no_host",
    "other_member",
    "not_steered",
    "uneven_ipv6",
    "no_validation",
    "no_location",
    "no_updates",
    "no_secondaries",
    "no_watch",
    "no_alerts",
    "no_sign_in",
    "no_by_line",
    "no_rate_limit",
    "no_brake",
    "no_history",
    "no_order",
]

LOST_SETTINGS = "settings"
"""The confirmation of a change that loses settings, and harms no name."""

MAX_NAMES = 500
"""The most names that a harm lists, and so the most whose loss can be accepted by name."""

SHORT_DIGEST = 12
"""The characters of a digest that suffice to confirm a harm."""

MAX_ADVISED_NAMES = 20
"""The most names that a refusal advises to accept one by one."""


@dataclass(frozen=True)
class HarmedNames:
    """Names on which a change has the same `effect`:

    no_answer    they stop resolving: NXDOMAIN, NODATA, SERVFAIL or REFUSED, or a CNAME that leads to one of these
    no_server    they lose their last working server, so that clients get the fallback; or a changed monitor does
                 worse on all its servers
    dead_server  they begin to be answered with a server that is known to be down, or that does worse in the trial
    no_host      they begin to use a flattened host that has no IP address
    other_member their clients leave the active member of a sequence
    not_steered  one IP version is steered, and the other keeps static records, which never fail over
    uneven_ipv6  only some of their servers have IPv6, and these get all clients that prefer it

    The other effects are lost settings, and have no names: no_validation, no_location, no_updates, no_secondaries,
    no_watch, no_alerts, no_sign_in, no_by_line, no_rate_limit, no_brake, no_history for a shorter retention, and
    no_order for a drain, planned maintenance or a change by hand.

    The other fields:

    `count`     the number of names
    `examples`  the first 20 names with their record types, the most queried first, such as www.example.com/A
    `partly`    how many of the names are affected only for the clients on some of the `lines`
    `rate`      the affected queries per second at all nodes that send figures. Only the queries for access domains
                are counted; null if no name is an access domain
    `is_by_hand` whether it is a change by hand, which `keep_hand_changes` would keep
    """

    effect: Effect
    count: int
    examples: tuple[str, ...]
    partly: int
    lines: tuple[str, ...]
    rate: float | None
    because: str
    reason: Reason
    is_by_hand: bool = False


@dataclass(frozen=True)
class Harm:
    """The `count` names that the change makes worse off. Each is in one of the `groups`.
    Each lost setting has a group too.

    `confirmation` is what a user types to agree: the name if there is only one, the number of names if there are
    several, and "settings" if there is none.

    `digest` identifies the harm with all its names, record types, lines and effects. Of the harm that a trial has
    found, it has only the effects and endpoints, because a trial may not reach all names.

    `names` has the first 500 names, as `accept_loss` takes them. It also takes their `public_names`.
    """

    count: int
    confirmation: str
    groups: tuple[HarmedNames, ...]
    digest: str = ""
    names: tuple[str, ...] = ()
    public_names: Mapping[str, tuple[str, ...]] = field(default_factory=dict, hash=False)

    def is_only_to(self, names: Collection[str]) -> bool:
        """Whether it loses no setting, and harms only names among these."""
        loses_settings = any(not group.count for group in self.groups)
        accepted = set(names)
        others = (name for name in self.names if accepted.isdisjoint((name, *self.public_names.get(name, ()))))
        return not loses_settings and len(self.names) == self.count and not any(others)

    def has_digest(self, digests: str) -> bool:
        """Whether one of these, with commas between them, is its digest or the beginning of that."""
        return any(len(digest) >= SHORT_DIGEST and self.digest.startswith(digest) for digest in digests.split(","))

    @property
    def undoes_hand_change(self) -> bool:
        """Whether a file would restore what a command or the console has changed."""
        return any(group.is_by_hand for group in self.groups)

    @property
    def names_to_accept(self) -> tuple[str, ...]:
        """The names that a user gives to confirm it. Empty if they are too many, or if names do not suffice."""
        return self.names if self.count <= MAX_ADVISED_NAMES and self.is_only_to(self.names) else ()

    def tells(self, warning: Reason) -> bool:
        """Whether the sentence of a group is this warning, or has its fault."""
        if any(group.reason == warning for group in self.groups):
            return True
        harm_causes = [dict(group.reason.parameters).get("cause") for group in self.groups]
        causes = [each for cause in harm_causes if cause for each in dict(cause.parameters).get("reasons", [cause])]
        return warning.code == "trial_worse" and dict(warning.parameters)["cause"] in causes


def confirms(typed: str, expected: str) -> bool:
    """Whether a user has typed the confirmation. A number may have the thousands separators that a warning shows."""
    if expected.isdigit():
        return typed.strip().replace(",", "") == expected
    return typed.strip() == expected
