"""Compiles the records of all zones, and reuses what an earlier compilation has."""

from collections.abc import Mapping
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.documents.field_problem import internal_error
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.serial import published_serial
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason
from trunkline.snapshot.snapshot import ZoneRecords
from trunkline.snapshot.zone import compile_zone, with_serial


class CompiledZone(NamedTuple):
    """The records of a zone, with the document, the signing keys and the serial that they were compiled from."""

    document: Zone
    keys: ZoneKeys | None
    serial: int
    records: ZoneRecords


def compile_zones(
    former: Mapping[str, CompiledZone],
    config: Config,
    copied: Mapping[str, int],
    offsets: Mapping[str, int],
    failures: dict[Key, Reason],
) -> dict[str, CompiledZone]:
    """The zones by name. Zones with internal errors are added to `failures`, and keep their `former` records."""
    zones = {}
    for name, zone in config.zones.items():
        if zone.awaits_transfer:
            continue
        try:
            serial = published_serial(config, zone, copied.get(name, 0), offsets.get(name, 0))
            zones[name] = _compiled(zone, config, serial, former.get(name))
        except Exception as error:
            failures[zone.kind, name] = internal_error(error)
            if name in former:
                zones[name] = former[name]
    return zones


def _compiled(zone: Zone, config: Config, serial: int, former: CompiledZone | None) -> CompiledZone:
    """The zone's records, with everything that they depend on. Documents are immutable, so the same objects with the
    same serial give the same records."""
    keys = config.zone_keys.get(zone.name) if zone.dnssec else None
    if former is None:
        records = compile_zone(zone, serial, keys)
    elif former.document is not zone or former.keys is not keys:
        records = compile_zone(zone, serial, keys, (former.document, former.records))
    elif former.serial != serial:
        records = with_serial(former.records, serial)
    else:
        return former
    return CompiledZone(zone, keys, serial, records)
