"""octoDNS: the YAML files of zones, and optionally its configuration.

yaml_dialect      YAML as octoDNS reads it
zone_files        the zone of each file, and its options in the configuration
sources           the files that octoDNS would read for a zone
values            the data of each record type
dynamic           what `dynamic` and `geo` mean; shared with the provider octodns-trunkline
steered           reads the records that have `dynamic` or `geo`
route53_aliases   the type Route53Provider/ALIAS
"""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from trunkline.importers.conversion import BY_HAND, Conversion, full_name, zone_of
from trunkline.importers.export import ExportFile, Provider, refused
from trunkline.importers.octodns import route53_aliases
from trunkline.importers.octodns.route53_aliases import Alias, Key, add_aliases, read_aliases
from trunkline.importers.octodns.steered import is_steered, read_steering
from trunkline.importers.octodns.values import host_name, read_values
from trunkline.importers.octodns.yaml_dialect import read_octodns_yaml
from trunkline.importers.octodns.zone_files import (
    FILE_NAMES,
    Configuration,
    ZoneOptions,
    files_by_zone,
    is_configuration,
    list_doubtful_zones,
)
from trunkline.importers.settings import ANY_VALUE, Settings, Unusable

CLOUDFLARE_AUTO_TTL = 300
"""Seconds; the TTL that Cloudflare calls automatic."""

RESPONSE_KEYS = frozenset(["ResourceRecordSets", "DomainRecords", "RecordList"])
"""Keys in the exports of other sources.

JSON is valid YAML, so such an export would otherwise be taken for a zone that has no usable record.
"""

NO_EFFECT = {
    "lenient": ANY_VALUE,
    "comment": ANY_VALUE,
    "tags": ANY_VALUE,
    "measure_latency": ANY_VALUE,
    # An alias is the only answer of its name, and Route 53 returns that even if its target is unhealthy.
    "evaluate-target-health": ANY_VALUE,
}


def _read(files: Sequence[ExportFile], conversion: Conversion) -> None:
    configuration: Configuration | None = None
    contents = {}
    for file in files:
        parsed = read_octodns_yaml(file)
        for place, note in parsed.notes:
            conversion.note(place, note)
        if is_configuration(parsed.data):
            if configuration and configuration.path != Path(file.name):
                difference = f"not read, because {file.name} is a configuration of octoDNS too"
                conversion.differs(str(configuration.path), difference, "import with one configuration at a time")
            configuration = Configuration(parsed.data, Path(file.name))
        elif isinstance(parsed.data, dict) and not RESPONSE_KEYS.isdisjoint(parsed.data):
            remedy = "name that provider in place of octodns"
            raise refused(file, "not an octoDNS zone, but a provider's response", remedy)
        elif isinstance(parsed.data, dict | None):
            contents[file] = parsed.data or {}
        else:
            raise refused(file, "not an octoDNS zone", FILE_NAMES)
    if not contents:
        raise refused(files[0], "it is the configuration of octoDNS", "name the files of the zones after it")
    named_zones = sorted(conversion.zones)
    files_of_zones = files_by_zone(list(contents), named_zones, configuration)
    list_doubtful_zones(files_of_zones, named_zones, configuration, conversion)
    conversion.zones.update(files_of_zones)
    if configuration:
        with conversion.reading_object(str(configuration.path)):
            configuration.note_other_zones(conversion)
    for zone, zone_files in files_of_zones.items():
        options = ZoneOptions()
        if configuration:
            with conversion.reading(zone, "the configuration of octoDNS"):
                options = configuration.options(zone, zone_files, conversion)
        _ZoneReader(zone, options, conversion).read([contents[file] for file in zone_files])


class _ZoneReader:
    """Adds the records of one zone to the conversion."""

    def __init__(self, zone: str, options: ZoneOptions, conversion: Conversion) -> None:
        self._zone = zone
        self._options = options
        self._conversion = conversion
        self._records: dict[Key, Settings] = {}
        self._aliases: dict[Key, Alias] = {}

    def read(self, contents: Sequence[dict[str, Any]]) -> None:
        """Reads the data of all files of the zone."""
        for names in contents:
            for relative, records in names.items():
                with self._conversion.reading_object(f"{relative}.{self._zone}"):
                    self._index(full_name(host_name(relative), self._zone), records)
        for (name, type), record in self._records.items():
            with self._conversion.reading(name, f"the {type} record"):
                self._add(name, type, record)
        add_aliases(self._aliases, self._records, self._conversion)

    def _index(self, name: str, records: Any) -> None:
        record_list = records if isinstance(records, list) else [records]
        for data in record_list:
            with self._conversion.reading(name, "a record"):
                record = self._conversion.settings(data, "the record")
                type = record.text("type")
                if "/" not in type:  # a provider's own type, such as Route53Provider/ALIAS, keeps its case
                    type = type.upper().replace("ANAME", "ALIAS")
                record.label = f"the {type} record"
                if earlier := self._records.get((name, type)):
                    earlier.skip_all()
                    self._conversion.differs(name, f"it has two {type} records: the last is converted", BY_HAND)
                self._records[name, type] = record

    def _add(self, name: str, type: str, record: Settings) -> None:
        conversion = self._conversion
        conversion.saw(name, type)
        try:
            if not self._is_published(name, type, record.child("octodns")):
                record.skip_all()
            elif type == route53_aliases.TYPE:
                self._aliases |= read_aliases(name, self._zone, record)
            else:
                values = read_values(record, type, escaped_semicolons=self._options.escaped_semicolons)
                ttl = self._ttl(name, record)
                if not self._add_steered(name, type, ttl, record, values):
                    conversion.record(name, type, ttl, values)
        except ValueError:
            record.skip_all()  # the record is listed as a whole
            raise

    def _is_published(self, name: str, type: str, options: Settings) -> bool:
        """Whether octoDNS writes the record to the provider. If that is uncertain, the record is listed."""
        conversion = self._conversion
        if type == "NS" and name != self._zone and name in conversion.zones:
            return False  # a sub-zone of this import is delegated to its own name servers
        self._require_in_zone(name)
        if options.flag("ignored", False):
            difference = f"left out: the {type} record, which octoDNS ignores, so the provider may have other values"
            conversion.differs(name, difference, "copy them from the provider")
            return False
        included = options.texts("included")
        excluded = options.texts("excluded")
        targets = self._options.targets
        receivers = [target for target in targets if target not in excluded and (not included or target in included)]
        if targets and not receivers:
            conversion.note(name, f"the {type} record is for none of the zone's targets: left out")
            return False
        reaches_all_targets = bool(targets) and len(receivers) == len(targets)
        if (included or excluded) and not reaches_all_targets:
            limit = f"only for {', '.join(included)}" if included else f"not for {', '.join(excluded)}"
            conversion.differs(name, f"the {type} record is {limit}", "delete it if your provider does not have it")
        return True

    def _require_in_zone(self, name: str) -> None:
        zone = zone_of(name, self._conversion.zones)
        if zone != self._zone:
            raise Unusable(f"{self._zone} has it within its sub-zone {zone}", "import each of these zones by itself")

    def _ttl(self, name: str, record: Settings) -> int:
        cloudflare = record.child("octodns").child("cloudflare")
        is_proxied = cloudflare.flag("proxied", False)
        if is_proxied:
            difference = "clients get this server itself, and no longer Cloudflare's proxy (proxied)"
            self._conversion.differs(name, difference, "check that it can serve them, or point the name to a CDN")
        ttl = record.number("ttl", self._options.default_ttl)
        if cloudflare.flag("auto-ttl", False) or is_proxied:
            return CLOUDFLARE_AUTO_TTL
        if "ttl" not in record and self._options.is_assumed:
            note = f"records without ttl get {ttl:,}: for another default_ttl, also name the configuration of octoDNS"
            self._conversion.note(self._zone, note)
        return ttl

    def _add_steered(self, name: str, type: str, ttl: int, record: Settings, values: Sequence[str]) -> bool:
        """Adds the record if it has a valid `dynamic` or `geo`. Returns whether the record was added."""
        options = record.child("octodns")
        if not is_steered(record, type):
            options.skip("healthcheck", "trunkline")  # octoDNS neither checks nor steers a plain record
            options.child("route53").skip("healthcheck")
            return False
        try:
            self._conversion.steer(name, type, ttl, read_steering(name, record, values, self._conversion))
        except ValueError as error:
            self._conversion.differs(name, f"all clients get the {type} record's own values, because {error}", BY_HAND)
            record.skip_all()
            return False
        return True


PROVIDER = Provider(
    "octodns",
    "octoDNS",
    "use its configuration and the files of its zones as they are, such as example.com.yaml",
    _read,
    NO_EFFECT,
)
