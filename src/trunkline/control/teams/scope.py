"""The part of the configuration that a file describes if several teams keep their own files.

Rights say what a caller may change. A scope says what a file stands for, and so what an apply deletes because the file
lacks it: objects if it prunes, and the record sets of its zones.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Self

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.team import Team
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.secondary_zone import with_records
from trunkline.documents.zones.zone import RECORD_FIELDS, RecordSet, Zone
from trunkline.errors import NotFound
from trunkline.reasons.reason import Reason

_ZONE_SETTINGS = frozenset(Zone.model_fields.keys() - RECORD_FIELDS.keys())


@dataclass(frozen=True)
class Scope:
    """What some teams own in `config`. None in `owners` stands for what belongs to no team."""

    owners: frozenset[str | None]
    config: Config

    @classmethod
    def of(cls, teams: Iterable[str], config: Config) -> Self:
        """The scope of the teams with these names, where "" is what no team owns. Raises NotFound."""
        owners = frozenset(team or None for team in teams)
        if unknown := sorted(team for team in owners if team and team not in config.teams):
            raise NotFound(Reason("not_found", kind=Team.kind, name=unknown[0]))
        return cls(owners, config)

    def covers(self, document: Document) -> bool:
        """Whether the whole object is in the scope. For a zone, all names in it must be."""
        return owners_of(document, self.config) <= self.owners

    def parts_of(self, documents: Iterable[Document]) -> Iterator[Document]:
        """The objects in the scope, and the part of each other zone that is in it."""
        for document in documents:
            if self.covers(document):
                yield document
            elif isinstance(document, Zone) and (part := self._part_of(document)):
                yield part

    def _part_of(self, zone: Zone) -> Zone | None:
        records = () if zone.primaries else tuple(self._record_sets(zone, are_inside=True))
        if self._covers_settings(zone):
            return zone.model_copy(update={"records": records, "dynamic_records": ()})
        return Zone(name=zone.name, records=records) if records else None

    def covers_only_records(self, document: Document) -> bool:
        """Whether the object is a zone whose settings are outside the scope."""
        return isinstance(document, Zone) and not (self.covers(document) or self._covers_settings(document))

    def completed(self, document: Document) -> Document:
        """The object as it is written: a zone keeps the record sets and settings outside the scope that it omits."""
        stored = self.config.zones.get(document.key)
        if not isinstance(document, Zone) or stored is None or self.covers(stored):
            return document
        zone = document
        if self.covers_only_records(stored):
            omitted = _ZONE_SETTINGS - document.model_fields_set
            zone = zone.model_copy(update={field: getattr(stored, field) for field in omitted})
        if "records" not in document.model_fields_set:
            return zone
        # The sent record sets come first, so that their problems have the positions that they have in the file.
        records = (*zone.records, *self._record_sets(stored, are_inside=False, unless_in=zone))
        differs_only_in_order = Counter(records) == Counter(stored.records)
        return with_records(zone, stored.records if differs_only_in_order else records)

    def _covers_settings(self, zone: Zone) -> bool:
        """The settings of a zone with several owners affect them all, so they belong to no team."""
        return None in self.owners and len(owners_of(zone, self.config)) > 1

    def _record_sets(self, zone: Zone, *, are_inside: bool, unless_in: Zone | None = None) -> Iterator[RecordSet]:
        """The record sets inside or outside the scope, without those whose name and type the other zone has."""
        skipped = unless_in.own_contents.sets if unless_in else {}
        for name, by_type in zone.own_contents.sets.items():
            is_inside = self.config.name_owners.team_of(to_text(name)) in self.owners
            if is_inside != are_inside:
                continue
            for record_type, parsed in by_type.items():
                if record_type not in skipped.get(name, ()):
                    assert isinstance(parsed.source, RecordSet)
                    yield parsed.source


def owners_of(document: Document, config: Config) -> set[str | None]:
    """The team of an object, or the teams of all names in a zone. None stands for no team."""
    if isinstance(document, Zone):
        return config.name_owners.teams_within(document.name)
    return {config.team_of(document)}


def teams_named_by(documents: Sequence[Document], config: Config) -> set[str]:
    """The teams that have a whole object among these. A zone that teams share stands for none of them."""
    all_owners = (owners_of(document, config) for document in documents)
    return {team for owners in all_owners if len(owners) == 1 for team in owners if team}
