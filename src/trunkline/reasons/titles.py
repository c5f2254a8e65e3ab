"""Gives an address the name of its machine wherever people read it. Programs and files keep its stored name."""

from abc import ABC, abstractmethod
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from trunkline.reasons.reason import SHOWN, Reason

KINDS_OF_ADDRESSES = ("address", "override", "silence", "maintenance")
"""The kinds whose key is the name of an address."""

GAP = "accepted_gap"
"""The kind for the ID of a gap, which may end with the name of an address."""

_ABOUT_MEMBERS = frozenset(
    {"selected", "first_available", "in_turn", "share", "network_gets", "stays_active", "active_member_kept"}
    | {"fastest", "not_measured", "not_ranked", "kept_until_gain_lasts", "spill_share", "spill_share_full"}
    | {"address_down", "addresses_down", "address_down_for", "servers_full", "no_location_on_line"}
    | {"addresses_held", "comes_after", "not_faster", "not_nearer", "others_active"}
)
_ABOUT_ADDRESSES = _ABOUT_MEMBERS.union(
    ("address_fails", "address_passes", "address_fails_often", "address_degraded", "fails_for", "still_fails_for"),
    ("used_unchecked", "up_unchecked", "passes_with_fault", "alert_disabled", "alert_moved", "flapping"),
    (f"{users}_{when}_get" for users in ("all", "clients", "regions") for when in ("now", "still")),
    ("overload", "load_stated", "main_sender", "unnoticed_no_monitor", "unnoticed_manual", "unnoticed_forced_up"),
    ("gap_weak_point", "drain_same_server", "ttl_short_in_doubt"),
)
_NAMING = frozenset(
    {"address", "addresses", "name", "names", "other", "after", "servers", "too_coarse", "without_spill"}
)
"""The parameters in which reasons with those codes name addresses."""


class Titles(ABC):
    """`documents.servers.Servers.title` decides. The console and the command line get its results as a `TitleTable`."""

    @abstractmethod
    def title(self, name: str, *, in_pool: bool = False) -> str:
        """One address by its machine."""

    @abstractmethod
    def server_name(self, name: str) -> str:
        """The whole machine of an address."""

    @abstractmethod
    def is_pool(self, name: str) -> bool:
        """Whether a pool has the name of this address too."""

    def of_object(self, kind: str, key: str, *, in_pool: bool = False) -> str:
        """The key of any object, as people read it."""
        if kind == GAP and ":" in key:
            code, _, subject = key.partition(":")
            return f"{code}:{self.title(subject)}"
        return self.title(key, in_pool=in_pool) if kind in KINDS_OF_ADDRESSES else key

    def retitled(self, reason: Reason, outer_key: str = "", *, only_adds: bool = False) -> Reason:
        """The reason with the `title` of each address. A member with the name of a pool may be that pool, and stays."""
        in_pool = reason.code in _ABOUT_MEMBERS

        def shown(key: str, value: Any) -> Any:
            if isinstance(value, tuple):
                members = [shown(key, member) for member in value]
                return tuple(dict.fromkeys(members) if key == "after" else members)
            is_name = (outer_key or reason.code in _ABOUT_ADDRESSES) and key in _NAMING
            if isinstance(value, Reason):
                return self.retitled(value, key if is_name else "", only_adds=only_adds)
            if is_name and "after" in (key, outer_key):  # what users get instead is always a whole server
                return self.server_name(value)
            is_address = is_name and (key.startswith("address") or not self.is_pool(value))
            return self.title(value, in_pool=in_pool) if is_address else value

        parameters = dict(reason.parameters)
        for key, value in reason.parameters:
            is_for_programs = key in _NAMING and (only_adds or "after" not in (key, outer_key))
            if (titled := shown(key, value)) != value:
                parameters[SHOWN + key if is_for_programs else key] = titled
        return Reason(reason.code, **parameters)


@dataclass(frozen=True)
class TitleTable(Titles):
    """The titles that differ from the names of their addresses, those that are shorter `in_pool`, and the names that
    `pools` have too."""

    alone: Mapping[str, str] = field(default_factory=dict)
    in_pool: Mapping[str, str] = field(default_factory=dict)
    pools: tuple[str, ...] = ()

    def title(self, name: str, *, in_pool: bool = False) -> str:
        return self.in_pool[name] if in_pool and name in self.in_pool else self.alone.get(name, name)

    def server_name(self, name: str) -> str:
        return self.title(name, in_pool=True)

    def is_pool(self, name: str) -> bool:
        return name in self.pools
