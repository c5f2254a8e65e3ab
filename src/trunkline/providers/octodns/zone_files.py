"""Finds the zone of each file, and what octoDNS's own configuration says about that zone."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

from trunkline.documents.dns_name import normalize_name
from trunkline.providers.conversion import Conversion
from trunkline.providers.export import ExportFile, refused
from trunkline.providers.octodns.values import host_name
from trunkline.providers.settings import Ledger, Settings, Unusable

DEFAULT_TTL = 3600
"""Seconds; the default of octoDNS."""

FILE_NAMES = "files are named after their zone, such as example.com.yaml; otherwise name it with --zone"
DUMP = "let octodns-dump write the zone from the provider, and import that file"


@dataclass(frozen=True, slots=True)
class ZoneOptions:
    """How octoDNS reads the files of a zone, and the providers that it writes them to. The defaults are assumed."""

    is_assumed: bool = True
    default_ttl: int = DEFAULT_TTL
    escaped_semicolons: bool = True
    targets: tuple[str, ...] = ()


def is_configuration(data: Any) -> bool:
    """Whether a file is the configuration of octoDNS. A zone could have these names too, but its records have types."""
    sections = [data.get(key) for key in ("providers", "zones")] if isinstance(data, dict) else [None]
    return all(isinstance(section, dict) and "type" not in section for section in sections)


def split_extensions(configuration: dict[str, Any]) -> list[str]:
    """What the configuration appends to the name of a split zone to name its folder."""
    providers = [provider for provider in configuration["providers"].values() if isinstance(provider, dict)]
    extensions = [provider.get(key) for provider in providers for key in ("split_extension", "extension")]
    return [extension for extension in extensions if extension and isinstance(extension, str)]


def zone_of_file(
    file: ExportFile, files: Sequence[ExportFile], named_zones: Sequence[str], extensions: Sequence[str]
) -> str:
    """The zone of one of the zone files. `named_zones` are those of --zone.

    A split zone is a folder with a file for each name. The folder is called `example.com.`, or has one of the
    `extensions` in place of the final dot, or has a file `$example.com.yaml`.
    """
    path = Path(file.name).absolute()
    folder = path.parent.name
    is_split = any(folder.startswith(f"{zone}.") for zone in named_zones)
    if len(named_zones) == 1 and (len(files) == 1 or is_split or "." not in path.stem):
        return named_zones[0]
    written = folder if folder.endswith(".") and folder != ".." else path.stem
    for extension in extensions:
        if folder.endswith(extension) and "." in folder.removesuffix(extension):
            written = folder.removesuffix(extension)
    for other in files:
        if "$" in other.name and (other_path := Path(other.name).absolute()).parent == path.parent:
            written = other_path.stem.removeprefix("$") if other_path.stem.startswith("$") else written
    try:
        zone = normalize_name(host_name(written))
    except ValueError as error:
        raise refused(file, f"not an octoDNS zone: {error}", FILE_NAMES) from None
    if "." not in zone and zone not in named_zones:
        raise refused(file, "not an octoDNS zone", FILE_NAMES)
    return zone


def zone_options(zone: str, configuration: dict[str, Any], conversion: Conversion) -> ZoneOptions:
    """Reads the options of a zone, and lists whatever adds or changes records between its files and the provider.

    The settings have a ledger of their own: most concern the program, and those of providers are secret.
    """
    settings = Ledger().add(configuration, "the configuration of octoDNS")
    entry = _entry_of(zone, settings.named_children("zones"))
    manager = settings.child("manager")
    for processor in (*manager.texts("processors"), *entry.texts("processors"), *manager.texts("post_processors")):
        conversion.differs(zone, f"the processor {processor} may change its records, and is not run", DUMP)
    if manager.peek("auto_arpa") and zone.endswith(".arpa"):
        conversion.differs(zone, "the records that auto_arpa adds are missing", DUMP)
    options = set()
    for source_name in entry.texts("sources"):
        source = settings.child("providers").child(source_name)
        if not source.text("class").endswith("YamlProvider"):
            conversion.differs(zone, f"the records of its source {source_name} are missing", DUMP)
            continue
        if shared_file := source.text("shared_filename", ""):
            conversion.note(zone, f"it also has the records in {shared_file}: import that file with it, and --zone")
        options.add((source.number("default_ttl", DEFAULT_TTL), source.flag("escaped_semicolons", True)))
    if len(options) > 1:
        conversion.differs(zone, "its sources differ in default_ttl or escaped_semicolons, but are read alike", DUMP)
    default_ttl, escaped_semicolons = min(options, default=(DEFAULT_TTL, True))
    return ZoneOptions(False, default_ttl, escaped_semicolons, entry.texts("targets"))


def _entry_of(zone: str, entries: dict[str, Settings]) -> Settings:
    """The entry of a zone: its own, that of the zone whose alias it is, or the first with a pattern that matches."""
    by_name = {host_name(name).removesuffix("."): entry for name, entry in entries.items() if name[:1] != "*"}
    if zone in by_name:
        original = host_name(by_name[zone].text("alias", zone)).removesuffix(".")
        return by_name.get(original, by_name[zone])
    for name, entry in entries.items():
        if name.startswith("*") and _matches(f"{zone}.", entry):
            return entry
    raise Unusable("the zone is not under `zones`", "give the configuration that has this zone")


def _matches(zone: str, entry: Settings) -> bool:
    try:
        return fnmatch(zone, entry.text("glob", "*")) and bool(re.search(entry.text("regex", ""), zone))
    except re.error as error:
        raise Unusable(f"a regex under `zones` is invalid: {error}") from None
