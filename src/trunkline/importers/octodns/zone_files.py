"""Finds the zone of each file, and what octoDNS's own configuration says about that zone."""

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from fnmatch import fnmatch
from functools import cached_property
from pathlib import Path
from typing import Any

from trunkline.documents.values.dns_name import normalize_name
from trunkline.documents.zones.file_names import zone_before_suffix, zone_of_part
from trunkline.importers.conversion import Conversion
from trunkline.importers.export import ExportFile, refused
from trunkline.importers.octodns.sources import YAML_CLASSES, missing_files
from trunkline.importers.octodns.values import host_name
from trunkline.importers.settings import Ledger, Settings, Unusable

DEFAULT_TTL = 3600
"""Seconds; the default of octoDNS."""

MAX_LISTED_FILES = 5

FILE_NAMES = "files are named after their zone, such as example.com.yaml; otherwise name it with --zone"
DUMP = "let octodns-dump write the zone from the provider, and import that file"


@dataclass(frozen=True, slots=True)
class ZoneOptions:
    """How octoDNS reads the files of a zone, and the providers to which it writes the zone.

    `is_assumed` means that these are the defaults, because no configuration was read.
    """

    is_assumed: bool = True
    default_ttl: int = DEFAULT_TTL
    escaped_semicolons: bool = True
    targets: tuple[str, ...] = ()


def is_configuration(data: Any) -> bool:
    """Whether a file is the configuration of octoDNS.

    A zone could also have the keys `providers` and `zones`, as names of records. But a record has a `type`.
    """
    if not isinstance(data, dict):
        return False
    sections = [data.get("providers"), data.get("zones")]
    return all(isinstance(section, dict) and "type" not in section for section in sections)


def files_by_zone(
    files: Sequence[ExportFile], named_zones: Sequence[str], configuration: Configuration | None
) -> dict[str, list[ExportFile]]:
    """The files of each zone. `named_zones` are those of --zone.

    A split zone is a folder with a file for each name. The folder is called `example.com.`, or has one of the
    `extensions` in place of the final dot, or has a file `$example.com.yaml`. A file such as
    `example.com.mail.yaml` is a part of `example.com`, if --zone or the configuration names that zone.
    """
    extensions = configuration.split_extensions if configuration else []
    known_zones = {*named_zones, *(configuration.zones if configuration else ())}
    paths = [Path(file.name).absolute() for file in files]
    zone_of_folder = {path.parent: path.stem.removeprefix("$") for path in paths if path.stem.startswith("$")}
    only_zone = named_zones[0] if len(named_zones) == 1 else ""
    by_zone: dict[str, list[ExportFile]] = {}
    for file, path in zip(files, paths, strict=True):
        folder = path.parent.name
        fits_only_zone = len(files) == 1 or folder.startswith(f"{only_zone}.") or "." not in path.stem
        if only_zone and fits_only_zone:
            zone = only_zone
        else:
            written = zone_of_folder.get(path.parent) or _zone_in_folder_name(folder, extensions)
            if not written and path.stem.lower() not in known_zones:
                written = zone_of_part(path.stem, known_zones)
            zone = _zone_name(file, written or path.stem, named_zones)
        by_zone.setdefault(zone, []).append(file)
    return by_zone


def list_doubtful_zones(
    zones: Collection[str], named_zones: Sequence[str], configuration: Configuration | None, conversion: Conversion
) -> None:
    """Lists the `zones` that probably come from a misread file name, and the named zones that have no file."""
    known_zones = {*named_zones, *(configuration.zones if configuration else ())}
    unnamed_zones = [zone for zone in zones if zone not in known_zones]
    for zone in unnamed_zones:
        if whole_zone := zone_before_suffix(zone):
            difference = f"is a zone by its file's name, but looks like a part of {whole_zone}"
            conversion.differs(zone, difference, f"add --zone {whole_zone} if it is, or else --zone {zone}")
    for zone in named_zones:
        if unnamed_zones and zone not in zones:
            difference = f"has no file: the files' names make them other zones, such as {unnamed_zones[0]}"
            conversion.differs(zone, difference, f"put its files into a folder that is named `{zone}.`")


def _zone_in_folder_name(folder: str, extensions: Sequence[str]) -> str:
    """The zone in the name of a split zone's folder; empty for other folders."""
    for extension in extensions:
        if folder.endswith(extension) and "." in folder.removesuffix(extension):
            return folder.removesuffix(extension)
    return folder if folder.endswith(".") and folder != ".." else ""


def _zone_name(file: ExportFile, written: str, named_zones: Sequence[str]) -> str:
    try:
        zone = normalize_name(host_name(written))
    except ValueError as error:
        raise refused(file, f"not an octoDNS zone: {error}", FILE_NAMES) from None
    if "." not in zone and zone not in named_zones:
        raise refused(file, "not an octoDNS zone", FILE_NAMES)
    return zone


class Configuration:
    """The configuration of octoDNS.

    Its settings have a separate ledger, so that unread settings are not listed. Most settings concern only the program
    octoDNS, and the settings of providers are secret.
    """

    def __init__(self, data: dict[str, Any], path: Path) -> None:
        self.path = path
        self._settings = Ledger().add(data, "the configuration of octoDNS")

    @property
    def zones(self) -> list[str]:
        """The keys under `zones`, without their final dots."""
        return [key.lower().removesuffix(".") for key in self._settings.peek("zones")]

    @property
    def split_extensions(self) -> list[str]:
        """What is appended to the name of a split zone to name its folder."""
        providers = [provider for provider in self._settings.peek("providers").values() if isinstance(provider, dict)]
        extensions = [provider.get(key) for provider in providers for key in ("split_extension", "extension")]
        return [extension for extension in extensions if extension and isinstance(extension, str)]

    def options(self, zone: str, files: Sequence[ExportFile], conversion: Conversion) -> ZoneOptions:
        """Reads the options of a zone, and lists what adds or changes records between its `files` and the provider."""
        entry = self._entry_of(zone)
        manager = self._settings.child("manager")
        processors = (*manager.texts("processors"), *entry.texts("processors"), *manager.texts("post_processors"))
        for processor in processors:
            conversion.differs(zone, f"the processor {processor} may change its records, and is not run", DUMP)
        if manager.peek("auto_arpa") and zone.endswith(".arpa"):
            conversion.differs(zone, "the records that auto_arpa adds are missing", DUMP)
        options = set()
        for source_name in entry.texts("sources"):
            source = self._settings.child("providers").child(source_name)
            if not source.text("class").endswith("YamlProvider"):
                conversion.differs(zone, f"the records of its source {source_name} are missing", DUMP)
                continue
            self._list_missing_files(zone, source_name, files, conversion)
            default_ttl = source.number("default_ttl", DEFAULT_TTL)
            escaped_semicolons = source.flag("escaped_semicolons", True)
            options.add((default_ttl, escaped_semicolons))
        if len(options) > 1:
            difference = "its sources differ in default_ttl or escaped_semicolons, but are read alike"
            conversion.differs(zone, difference, DUMP)
        default_ttl, escaped_semicolons = min(options, default=(DEFAULT_TTL, True))
        return ZoneOptions(
            is_assumed=False,
            default_ttl=default_ttl,
            escaped_semicolons=escaped_semicolons,
            targets=entry.texts("targets"),
        )

    def note_other_zones(self, conversion: Conversion) -> None:
        """Notes the zones of the configuration that are not imported. Importing a few at a time is no difference."""
        for zone, entry in self._entries.items():
            if not zone.startswith("*") and zone not in conversion.zones:
                remedy = "import the files of its source zone with --zone" if "alias" in entry else "name its files"
                conversion.note(zone, f"is in the configuration of octoDNS, but not imported: {remedy}")

    def _list_missing_files(self, zone: str, name: str, files: Sequence[ExportFile], conversion: Conversion) -> None:
        """Lists what the zone's `files` may lack of the YAML source with this name."""
        source = self._settings.child("providers").child(name)
        if source.text("class") not in YAML_CLASSES:
            difference = f"its source {name} is the plug-in {source.text('class')}, whose records may be missing"
            conversion.differs(zone, difference, DUMP)
            return
        source_zone = _without_dot(self._entries[zone].text("alias", zone)) if zone in self._entries else zone
        is_only_source = len(self._entry_of(zone).texts("sources")) == 1
        if paths := missing_files(source, source_zone, files, self.path, is_only_source=is_only_source):
            names = ", ".join(paths[:MAX_LISTED_FILES])
            if len(paths) > MAX_LISTED_FILES:
                names += f" and {len(paths) - MAX_LISTED_FILES:,} more files"
            remedy = "name all its files; if zones share a file, import one zone at a time with --zone"
            conversion.differs(zone, f"the records in {names} are missing, from its source {name}", remedy)

    @cached_property
    def _entries(self) -> dict[str, Settings]:
        """The entries under `zones` by their zones. The key of a pattern begins with `*`."""
        entries = self._settings.named_children("zones")
        return {key if key.startswith("*") else _without_dot(key): entry for key, entry in entries.items()}

    def _entry_of(self, zone: str) -> Settings:
        """The entry under `zones` that applies to a zone.

        If the zone's own entry is an alias, this is the entry of the source zone. If the zone has no entry of its own,
        this is the first entry whose pattern matches.
        """
        if zone in self._entries:
            entry = self._entries[zone]
            source_zone = _without_dot(entry.text("alias", zone))
            return self._entries.get(source_zone, entry)
        for key, entry in self._entries.items():
            if key.startswith("*") and _matches(f"{zone}.", entry):
                return entry
        raise Unusable("the zone is not under `zones`", "give the configuration that has this zone")


def _without_dot(zone: str) -> str:
    return host_name(zone).removesuffix(".")


def _matches(zone: str, entry: Settings) -> bool:
    try:
        return fnmatch(zone, entry.text("glob", "*")) and bool(re.search(entry.text("regex", ""), zone))
    except re.error as error:
        raise Unusable(f"a regex under `zones` is invalid: {error}") from None
