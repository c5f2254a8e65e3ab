"""Permissions for dynamic updates (RFC 2136): which key may change which records of a zone."""

from collections.abc import Iterable, Sequence
from typing import Annotated, Any

import dns.name
import dns.rdatatype
from dns.rdatatype import RdataType
from pydantic import AfterValidator, Field, field_validator

from trunkline.documents.document import Part
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.zones.alias import type_from_text
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.records import DNSSEC_TYPES, name_problem
from trunkline.reasons.reason import Reason

NEVER_UPDATED = frozenset({RdataType.SOA, *DNSSEC_TYPES})
"""Types that updates may never change, because the node creates them itself."""

ONLY_IF_LISTED = frozenset({RdataType.NS, RdataType.DS, RdataType.DNAME})
"""Types that redirect all names below their owner. A permission allows such a type only if its `types` list it."""

ANY_NAME = "*"
"""As the last label of an entry in `names`, this stands for any name in the zone, as in `_acme-challenge.*`."""


def _normalize_type(text: str) -> str:
    try:
        type_ = type_from_text(text)
    except dns.rdatatype.UnknownRdatatype, ValueError:
        raise ValueError(Reason("unknown_record_type", given=repr(text), remedy=Reason("as_in_zone_file"))) from None
    if type_ in NEVER_UPDATED or type_ == RdataType.NONE or dns.rdatatype.is_metatype(type_):
        raise ValueError(Reason("type_not_updated", type=dns.rdatatype.to_text(type_)))
    return dns.rdatatype.to_text(type_)


class UpdatePermission(Part):
    """A key for dynamic updates, and what its holder may change."""

    key: TsigKey = Field(description="the key that signs the updates")
    names: tuple[str, ...] = Field(
        (),
        description="required: these names and all below them; `_acme-challenge.*` is that label at every name, and "
        "`@` the whole zone",
    )
    types: tuple[Annotated[str, AfterValidator(_normalize_type)], ...] = Field(
        (), description="record types; default: all except NS, DS and DNAME"
    )

    @field_validator("names", "types", mode="before")
    @classmethod
    def _accept_single_text(cls, value: Any) -> Any:
        return (value,) if isinstance(value, str) else value

    def covers(self, name: dns.name.Name, origin: dns.name.Name) -> bool:
        """Whether the holder may change records of this name in the zone `origin`."""
        return not self.names or any(_covers(pattern, name, origin) for pattern in self.names)

    def reaches(self, name: dns.name.Name, origin: dns.name.Name) -> bool:
        """Whether the holder may change records of this name, or of any name below it."""
        return self.covers(name, origin) or any(
            _is_pattern(entry) or dns.name.from_text(entry, origin).is_subdomain(name) for entry in self.names
        )

    def allows(self, type_: RdataType) -> bool:
        """Whether the holder may change records of this type."""
        if self.types:
            return dns.rdatatype.to_text(type_) in self.types
        return type_ not in NEVER_UPDATED | ONLY_IF_LISTED


def permission_problems(permissions: Sequence[UpdatePermission], tsig: TsigKey | None, zone: str) -> FieldProblems:
    """Problems in the permissions: names outside the zone, and different keys that have the same name."""
    origin = dns.name.from_text(zone)
    keys = {tsig.name: tsig} if tsig else {}
    for index, permission in enumerate(permissions):
        for number, name in enumerate(permission.names):
            if problem := name_problem(origin, _fixed_part(name) or "@", f"updates.{index}.names.{number}"):
                yield problem
        first_key_with_name = keys.setdefault(permission.key.name, permission.key)
        if first_key_with_name != permission.key:
            yield FieldProblem(f"updates.{index}.key", Reason("key_differs", name=permission.key.name))


def may_change(
    permissions: Iterable[UpdatePermission], name: dns.name.Name, type_: RdataType | None, origin: dns.name.Name
) -> bool:
    """Whether the holder of these permissions may change records of this name and type in the zone `origin`.

    If `type_` is None, only the name is checked.
    """
    if name == origin and type_ == RdataType.NS:
        return False
    return any(
        permission.covers(name, origin) and (type_ is None or permission.allows(type_)) for permission in permissions
    )


def parts_of_names(permissions: Iterable[UpdatePermission], origin: dns.name.Name) -> Sequence[bytes]:
    """Byte strings for a quick filter: the wire format of every covered name contains at least one of them."""
    parts = []
    for permission in permissions:
        for pattern in permission.names or ("@",):
            name = dns.name.from_text(_fixed_part(pattern) or "@", origin)
            labels = name.relativize(origin).canonicalize().labels
            parts.append(b"".join(bytes([len(label)]) + label for label in labels))
    return parts


def keys_of(permissions: Iterable[UpdatePermission]) -> list[TsigKey]:
    """The keys of these permissions."""
    return [permission.key for permission in permissions]


def _fixed_part(pattern: str) -> str:
    """An entry of `names` without its final `.*`: `_acme-challenge.*` gives `_acme-challenge`."""
    return pattern.removesuffix(ANY_NAME).removesuffix(".") if _is_pattern(pattern) else pattern


def _is_pattern(entry: str) -> bool:
    return entry == ANY_NAME or entry.endswith(f".{ANY_NAME}")


def _covers(entry: str, name: dns.name.Name, origin: dns.name.Name) -> bool:
    """Whether an entry of `names` covers the name. If the entry ends with `.*`, its other labels may be anywhere in
    the name."""
    if not _is_pattern(entry):
        return name.is_subdomain(dns.name.from_text(entry, origin))
    fixed_labels = dns.name.from_text(_fixed_part(entry) or "@", None).canonicalize().labels
    labels = name.relativize(origin).canonicalize().labels
    return any(
        labels[start : start + len(fixed_labels)] == fixed_labels
        for start in range(len(labels) - len(fixed_labels) + 1)
    )
