"""Reads and writes a generation: a line table with its imported layers, and information about its creation.

Other nodes receive the files of a generation as one archive.
"""

import io
import mmap
import os
import re
import shutil
import tarfile
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from pydantic import TypeAdapter, ValidationError

from trunkline.errors import LineTableUnreadable
from trunkline.lines.catalogue import US_WEST
from trunkline.lines.compose import ASN, COUNTRY, SPECIAL
from trunkline.lines.embedded import embedded_layers, embedded_sources, manifest
from trunkline.lines.layer import Layer, Source
from trunkline.lines.provinces import PROVINCE
from trunkline.lines.states import STATES, countries_in
from trunkline.lines.table import LineTable, separate_private
from trunkline.lines.table_file import layer_from_bytes, layer_to_bytes, table_from_bytes, table_to_bytes
from trunkline.lines.western_us import WESTERN_US
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.line_table import FETCHED_PROVINCES, TableInfo
from trunkline.runtime.disk import PUBLIC_MODE, sync_folder, write_new

_INFO = TypeAdapter(TableInfo)


def read_info(folder: Path) -> TableInfo:
    """How the generation in this folder was built; raises LineTableUnreadable."""
    try:
        return read_json_file(folder / "made.json", _INFO)
    except OSError as error:
        raise LineTableUnreadable(reason_of(error)) from error


def read_json_file[Parsed](path: Path, adapter: TypeAdapter[Parsed]) -> Parsed:
    """Parses a JSON file. Raises LineTableUnreadable if it is damaged, and OSError if it cannot be read."""
    try:
        return adapter.validate_json(path.read_bytes())
    except ValidationError as error:
        raise LineTableUnreadable(Reason("located", where=str(path), cause=error.errors()[0]["msg"])) from error


def read_table(folder: Path) -> LineTable:
    """The table with its layers; raises LineTableUnreadable."""
    table = separate_private(_read(folder / "table", table_from_bytes))
    imported = read_layers(folder)
    sources = dict(embedded_sources())
    read_stack = stack
    info = read_info(folder)
    if has_other_base(info):
        date, _, _ = info.embedded.partition(" ")
        sources = dict.fromkeys((ASN, COUNTRY), Source(date=date))
        if not any(US_WEST in lines for lines in table.classes):
            read_stack = _stack_without_western_us
    sources.update((layer.name, layer.source) for layer in imported)
    return replace(table, sources=sources, read_layers=partial(read_stack, imported))


def has_other_base(info: TableInfo) -> bool:
    """Whether a generation was made from the embedded layers of another release."""
    return info.embedded != str(manifest()["version"])


def read_layers(folder: Path) -> tuple[Layer, ...]:
    """The imported layers, the oldest first. They are mapped into memory and read on demand."""
    return tuple(_read(folder / f"{name}.layer", layer_from_bytes) for name in read_info(folder).layers)


def new_info(act: str, by: str, reason: str, at: float, table: LineTable, layers: Sequence[Layer]) -> TableInfo:
    """Describes how this version of trunkline has built a table from these imported `layers`.

    `act` is what was done, such as "import". `by`, `reason` and `at` say who did it, why and when.
    """
    embedded_version = str(manifest()["version"])
    layer_names = tuple(layer.name for layer in layers)
    return TableInfo(act, by, reason, at, embedded_version, table.version, layer_names)


def write_generation(
    folder: Path, info: TableInfo, table: LineTable, layers: Sequence[Layer], before: Path | None
) -> None:
    """Writes a complete generation, or nothing.

    `before` is the folder of an earlier generation. A layer that is unchanged since then is written as a hard link.

    Raises OSError, for example if the disk is full.
    """
    shutil.rmtree(folder, ignore_errors=True)
    try:
        folder.mkdir(parents=True)
        write_new(folder / "table", table_to_bytes(table), mode=PUBLIC_MODE)
        for layer in layers:
            content = layer_to_bytes(layer)
            name = f"{layer.name}.layer"
            is_linked = before is not None and _link_if_same(before / name, folder / name, content)
            if not is_linked:
                write_new(folder / name, content, mode=PUBLIC_MODE)
        write_new(folder / "made.json", _INFO.dump_json(info), mode=PUBLIC_MODE)
        sync_folder(folder)
        sync_folder(folder.parent)
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)
        raise


def stack(imported: Sequence[Layer]) -> tuple[Layer, ...]:
    """All layers, the lowest first.

    An imported layer with the name of an embedded layer replaces that layer. Other imported layers lie above the
    embedded ones, the newest on top. The layer of special-purpose networks is always the highest.
    """
    imported_by_name = {layer.name: layer for layer in imported}
    embedded_or_replaced = [
        imported_by_name.pop(layer.name, layer) for layer in embedded_layers() if layer.name != SPECIAL
    ]
    additional = [layer for layer in imported if layer.name in imported_by_name]
    special = [layer for layer in embedded_layers() if layer.name == SPECIAL]
    return (*embedded_or_replaced, *additional, *special)


def _stack_without_western_us(imported: Sequence[Layer]) -> tuple[Layer, ...]:
    """The layers of a table from a release that lacked this built-in one."""
    imported_names = {layer.name for layer in imported}
    return tuple(layer for layer in stack(imported) if layer.name != WESTERN_US or layer.name in imported_names)


def with_layer(imported: Sequence[Layer], layer: Layer) -> tuple[Layer, ...]:
    """Adds a layer on top. If a layer with the same name exists, the new layer takes its position instead.

    Fetched provinces go just above the built-in ones, so that they never overrule the operator's own files.
    """
    if any(existing.name == layer.name for existing in imported):
        return tuple(layer if existing.name == layer.name else existing for existing in imported)
    if layer.name == FETCHED_PROVINCES:
        names = [existing.name for existing in imported]
        position = names.index(PROVINCE) + 1 if PROVINCE in names else 0
        return (*imported[:position], layer, *imported[position:])
    return (*imported, layer)


def without_layer(imported: Sequence[Layer], name: str) -> tuple[Layer, ...]:
    """Removes a layer."""
    return tuple(layer for layer in imported if layer.name != name)


def version_of(layers: Sequence[Layer]) -> str:
    """Lists the layers that have a date: "country 2026-06-17, asn 2026-11-01, cn 2026-11-20"."""
    return ", ".join(f"{_title(layer)} {layer.source.date}" for layer in layers if layer.source.date)


def _title(layer: Layer) -> str:
    countries = sorted(countries_in(layer)) if layer.name == STATES else []
    return " ".join([layer.name, *countries])


def _link_if_same(old: Path, new: Path, content: Iterable[bytes]) -> bool:
    """Makes `new` a hard link to `old` if `old` has this content. Returns whether the link was made."""
    try:
        old_content = memoryview(_mapped(old))
    except OSError, ValueError:
        return False
    if old_content != b"".join(content):
        return False
    os.link(old, new)
    return True


def _read[Parsed](path: Path, parse: Callable[[memoryview], Parsed]) -> Parsed:
    try:
        content = _mapped(path)
        parsed = parse(memoryview(content))
        content.madvise(mmap.MADV_DONTNEED)  # the checksum has read all pages, and few are needed again
        return parsed
    except (OSError, ValueError, LineTableUnreadable) as error:
        raise LineTableUnreadable(Reason("located", where=str(path), cause=reason_of(error))) from error


def _mapped(path: Path) -> mmap.mmap:
    """Maps a file into memory; raises OSError, and ValueError for an empty file."""
    with path.open("rb") as file:
        return mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)


_GENERATION_FILE_NAME = re.compile(r"table|made\.json|[^/\0]{1,200}\.layer")


def pack_table(folder: Path) -> bytes:
    """All files of a generation, as a tar archive."""
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        for file in sorted(folder.iterdir()):
            tar.add(file, file.name)
    return archive.getvalue()


def unpack_table(archive: bytes, folder: Path) -> None:
    """Writes the files of an archive into a new folder.

    Raises LineTableUnreadable if the archive is damaged, or has anything other than the files of a generation.
    """
    folder.mkdir(parents=True)
    try:
        with tarfile.open(fileobj=io.BytesIO(archive), mode="r:") as tar:  # compressed or sparse files could be huge
            for member in tar:
                is_expected = member.isreg() and not member.issparse() and _GENERATION_FILE_NAME.fullmatch(member.name)
                content = tar.extractfile(member) if is_expected else None
                if content is None:
                    raise LineTableUnreadable(Reason("not_part_of_line_table", name=repr(member.name)))
                (folder / member.name).write_bytes(content.read())
    except tarfile.TarError as error:
        raise LineTableUnreadable(Reason("shared_table_unreadable", error=str(error))) from None
