"""Compares the files that octoDNS would read from a source with those that are imported.

Missing files are only named. Reading them would let a configuration that others have written publish private files.
"""

import os
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path

from trunkline.documents.values.dns_name import unicode_name
from trunkline.importers.export import ExportFile
from trunkline.importers.settings import Settings

SPLIT_CLASS = "octodns.provider.yaml.SplitYamlProvider"
YAML_CLASSES = ("octodns.provider.yaml.YamlProvider", SPLIT_CLASS)
"""The classes whose files are known. A plug-in may read any file, whatever its name is."""


def missing_files(
    source: Settings, zone: str, files: Sequence[ExportFile], configuration: Path, *, is_only_source: bool
) -> list[str]:
    """The paths of the source's files for the zone that are not among `files`.

    The source's directory is relative to the folder in which octoDNS runs. That is taken to be the current folder, or
    one that contains the configuration.
    """
    imported = {_real(file.name) for file in files}
    directory = Path(source.text("directory", "."))
    folders = [base / directory for base in (Path.cwd(), *_real(configuration).parents)]
    folders.sort(key=lambda folder: not os.access(folder, os.R_OK))
    shared = _option(source, "shared_filename")
    candidates = [(folder, set(_files_in(folder, source, zone, imported))) for folder in folders]
    folder, paths = max(candidates, key=lambda pair: (len(pair[1] & imported), bool(pair[1])))
    if paths:
        expected = paths | {_real(folder / shared)} if shared else paths
        return sorted(map(os.path.relpath, expected - imported))
    if is_only_source:  # its files were copied or renamed, but they can be from no other source
        has_shared = any(Path(file.name).name == Path(shared).name for file in files)
        return [shared] if shared and not has_shared else []
    if not shared and source.flag("ignore_missing_zones", False) and os.access(folder, os.R_OK):
        return []
    return [str(directory / (shared or zone + (_split_extension(source) or ".yaml")))]


def _files_in(folder: Path, source: Settings, zone: str, imported: Collection[Path]) -> Iterator[Path]:
    """The files that octoDNS would read if this were the source's directory."""
    shared = _option(source, "shared_filename")
    paths = [folder / shared] if shared else []
    for name in {zone, unicode_name(zone)}:
        if source.text("class") != SPLIT_CLASS and not source.flag("disable_zonefile", False):
            paths.append(folder / f"{name}.yaml")
        extension = _split_extension(source)
        if extension and os.access(folder / f"{name}{extension}", os.R_OK):
            paths += (folder / f"{name}{extension}").glob("*.yaml")
    return (path for path in map(_real, paths) if path in imported or os.access(path, os.F_OK))


def _split_extension(source: Settings) -> str:
    if source.text("class") == SPLIT_CLASS:
        return source.text("extension", ".")
    return _option(source, "split_extension")


def _option(source: Settings, key: str) -> str:
    """A text that `false` switches off."""
    value = source.text(key, "")
    return "" if value.lower() in ("false", "no", "off") else value


def _real(path: str | Path) -> Path:
    return Path(os.path.realpath(path))
