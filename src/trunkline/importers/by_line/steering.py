"""Converts the records of one name, which may be on several lines, to what trunkline answers."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Protocol

from trunkline.importers.answers import ADDRESS_TYPES, Group, Server, Steering, by_line
from trunkline.importers.conversion import Conversion
from trunkline.importers.places import assign_lines
from trunkline.lines.catalogue import DEFAULT, catalogue

HOST_TYPES = ("ALIAS", "CNAME")
STEERED_TYPES = (*ADDRESS_TYPES, *HOST_TYPES)
"""The record types that can depend on the line in trunkline."""


@dataclass(frozen=True, slots=True)
class LineRecord:
    """One enabled record. `data` is in the notation of zone files. It has several `lines` if it is on a group of lines.

    `weight_switch` is whether its weight is in use; None if the record itself does not show that.
    """

    name: str
    type: str
    data: str
    lines: tuple[str, ...]
    ttl: int | None
    weight: int | None
    weight_switch: bool | None = None


class Rules(Protocol):
    """How a provider chooses among the records of a name."""

    def rank(self, line: str) -> int:
        """The rank of a built-in line at the provider. If a client is on several lines, the lowest rank wins."""

    def uses_weights(self, records: Sequence[LineRecord]) -> bool:
        """Whether an answer has one record drawn by weight instead of all. The `records` share a type and a line."""


def convert_name(name: str, records: Sequence[LineRecord], rules: Rules, conversion: Conversion) -> None:
    """Adds all records of a name. A type that cannot be converted does not stop the others."""
    by_type: dict[str, list[LineRecord]] = defaultdict(list)
    for record in records:
        by_type[record.type].append(record)
    steered = {type: by_type.pop(type) for type in STEERED_TYPES if type in by_type}
    for type, record_set in by_type.items():
        with conversion.reading(name, f"its {type} records"):
            _add_unsteered(name, type, record_set, conversion)
    if steered:
        with conversion.reading(name, f"its {' and '.join(steered)} records"):
            _SteeredName(name, steered, rules, conversion).add()


def _add_unsteered(name: str, type: str, records: Sequence[LineRecord], conversion: Conversion) -> None:
    """Adds the records of a type that trunkline cannot steer.

    Only the records on the line `default` are kept. If there are none, the alphabetically first line is used instead.
    """
    data_by_line: dict[str, set[str]] = defaultdict(set)
    for record in records:
        for line in record.lines:
            data_by_line[line].add(record.data.rstrip("."))
    kept_line = DEFAULT if DEFAULT in data_by_line else min(data_by_line)
    other_lines = sorted(line for line, data in data_by_line.items() if data != data_by_line.get(DEFAULT))
    if other_lines:
        conversion.differs(
            name,
            f"has {type} records of its own on {', '.join(other_lines)}: all clients get those of {kept_line}",
            "only A, AAAA and CNAME records can depend on the line, so choose records that suit all clients",
        )
    kept_records = [record for record in records if kept_line in record.lines]
    weights = {record.weight for record in kept_records if record.weight is not None}
    if len(weights) > 1:
        difference = f"its {type} records have weights: every answer has all of them"
        conversion.differs(name, difference, "only A, AAAA and CNAME records can have weights, so delete unused ones")
    ttl = _lowest_ttl(name, type, records, conversion)
    conversion.record(name, type, ttl, [record.data for record in kept_records])


def _lowest_ttl(name: str, type: str, records: Sequence[LineRecord], conversion: Conversion) -> int | None:
    """The lowest TTL of these records. Lists a difference if their TTLs are not all equal."""
    ttls = sorted({record.ttl for record in records if record.ttl is not None})
    if len(ttls) > 1:
        difference = f"its {type} answers have TTLs from {ttls[0]} to {ttls[-1]} s: all get {ttls[0]} s"
        conversion.differs(name, difference, "raise its ttl if that causes too many queries")
    return min(ttls, default=None)


class _SteeredName:
    """The A, AAAA, ALIAS and CNAME records of one name."""

    def __init__(
        self, name: str, records: Mapping[str, Sequence[LineRecord]], rules: Rules, conversion: Conversion
    ) -> None:
        self._name = name
        self._records = records
        self._rules = rules
        self._conversion = conversion
        self._groups = {type: self._groups_by_line(records.get(type, ())) for type in STEERED_TYPES}

    def add(self) -> None:
        """Adds the answers for each type that clients can query."""
        is_flattened_cname = "CNAME" in self._records and self._name in self._conversion.zones
        if is_flattened_cname:
            self._conversion.note(self._name, "its CNAME is flattened at the apex: clients get the host's addresses")
        if self._records.keys() == {"CNAME"}:
            self._add_type("CNAME")
            return
        has_addresses = any(type in self._records for type in ADDRESS_TYPES)
        # The CNAME of an access domain also answers the other address type. A flattened name does not.
        has_flattened = "ALIAS" in self._records or is_flattened_cname
        for type in ADDRESS_TYPES:
            if type in self._records or not has_addresses:
                self._add_type(type)
            elif has_flattened:
                difference = f"has addresses beside host names: after the import, it has no {type} records"
                self._conversion.differs(self._name, difference, f"add an access domain of the type {type}")

    def _add_type(self, type: str) -> None:
        groups = self._assigned_groups(type)
        records = [record for answer_type in {type, *HOST_TYPES} for record in self._records.get(answer_type, ())]
        ttl = _lowest_ttl(self._name, type, records, self._conversion)
        group = groups.get(DEFAULT)
        has_other_host_types = any(other in self._records for other in HOST_TYPES if other != type)
        if group and len(groups) == 1 and group.is_a_record_set and not has_other_host_types:
            # Records may have values that no server can have, such as 0.0.0.0.
            self._conversion.record(self._name, type, ttl, [server.endpoint for server in group.servers])
            return
        chains = {line: [group] for line, group in groups.items()}
        self._conversion.steer(self._name, type, ttl, Steering(by_line(chains)))

    def _assigned_groups(self, type: str) -> dict[str, Group]:
        """Assigns a group to each line, so that clients get the provider's answer even if lines rank differently."""
        relevant_types = STEERED_TYPES if self._groups["CNAME"] else (type, "ALIAS")
        lines = sorted({line for relevant_type in relevant_types for line in self._groups[relevant_type]})
        built_in_lines = [line for line in lines if line in catalogue()]
        ranked_lines = sorted(built_in_lines, key=self._rules.rank)

        def choose(client_lines: Collection[str]) -> Group | None:
            return self._answer(type, [line for line in ranked_lines if line in client_lines])

        answers, conflicts = assign_lines(built_in_lines, choose)
        if conflicts:
            difference = f"clients on {', '.join(conflicts)} get the answer of their network, not that of their region"
            self._conversion.differs(self._name, difference, "define a custom line for them")
        for line in lines:
            if line not in catalogue():
                answers |= self._answer_of_custom_line(type, line)
        unanswered = [line for line, group in answers.items() if group is None and line != DEFAULT]
        if unanswered:
            difference = (
                f"clients on {', '.join(unanswered)} get no {type} records at the provider, but do after the import"
            )
            self._conversion.differs(self._name, difference, "give these lines a pool of their own")
        return {line: group for line, group in answers.items() if group}

    def _answer_of_custom_line(self, type: str, line: str) -> dict[str, Group | None]:
        """A custom line with its answer; empty if its clients get the answer of their next line.

        Custom lines precede all others, at the provider and in trunkline, so they need no ranking.
        """
        if group := self._answer(type, [line]):
            return {line: group}
        hides_cnames = self._has_addresses(line) and bool(self._groups["CNAME"])
        return {line: None} if hides_cnames else {}

    def _answer(self, type: str, lines: Sequence[str]) -> Group | None:
        """The provider's answer to a client that is on these `lines`, which are in order of precedence.

        A line with addresses of the other type (AAAA in a query for A, or the reverse) hides the CNAMEs of later lines.
        """
        hides_cnames = False
        for line in lines:
            if group := self._groups[type].get(line):
                return group
            if alias := self._groups["ALIAS"].get(line):
                return alias.flattened(type)
            if cname := self._groups["CNAME"].get(line):
                return None if hides_cnames else cname
            hides_cnames = hides_cnames or self._has_addresses(line)
        return None

    def _has_addresses(self, line: str) -> bool:
        return any(line in self._groups[type] for type in ADDRESS_TYPES)

    def _groups_by_line(self, records: Sequence[LineRecord]) -> dict[str, Group]:
        """The servers of each line. A line's own records win over the records of a group of lines that includes it."""
        by_lines: dict[tuple[str, ...], list[LineRecord]] = defaultdict(list)
        for record in records:
            by_lines[record.lines].append(record)
        groups: dict[str, Group] = {}
        for lines in sorted(by_lines, key=lambda lines: (len(lines), lines)):
            group = self._group(by_lines[lines])
            for line in lines:
                narrowest_group = groups.setdefault(line, group)
                if narrowest_group != group:
                    difference = f"has records on {line} and on a group with that line: the narrower one counts"
                    self._conversion.differs(self._name, difference, "compare the answers on that line")
        return groups

    def _group(self, records: Sequence[LineRecord]) -> Group:
        """The servers of one type and line. Without weights, an answer has all addresses, or one host name."""
        records = sorted(records, key=lambda record: record.data)
        servers = [Server(record.data) for record in records]
        draws_one = records[0].type in HOST_TYPES
        if self._rules.uses_weights(records):
            if weighted_servers := self._weighted_servers(records):
                servers = weighted_servers
                draws_one = True
            else:
                difference = f"all its {records[0].type} records on {records[0].lines[0]} have the weight 0"
                self._conversion.differs(self._name, f"{difference}: trunkline answers them", "delete the unused ones")
        if len(servers) == 1:
            return Group((Server(servers[0].endpoint),))
        return Group(tuple(servers), policy="weight" if draws_one else "round_robin")

    def _weighted_servers(self, records: Sequence[LineRecord]) -> list[Server]:
        """The servers whose weight is not 0."""
        servers = [Server(record.data, record.weight or 1) for record in records if record.weight != 0]
        for record in records:
            if servers and record.weight == 0:
                self._conversion.note(self._name, f"{record.data} has the weight 0, which is never answered: left out")
        return servers
