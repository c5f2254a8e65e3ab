"""Prepares a request from large JSON files without validating most of their objects.

The node validates every object anyway, and doing so twice would take a fifth of the time of a large import.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from trunkline.cli.files import read_paths, regular_files
from trunkline.cli.limited_file import read_limited
from trunkline.cli.zone_files import documents_to_apply
from trunkline.client import Client, Json, sections_of
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.json_text import read_json
from trunkline.documents.reading.read import read_data
from trunkline.errors import DocumentError

Sections = dict[str, list[Json]]
"""The JSON of objects by section, as in a file or a request."""

SENT_AS_WRITTEN = ("addresses", "pools", "access_domains")
"""The sections that are sent without validation. In their objects, a field that has its default value means the same
as a missing field, so validation would not change what the request does."""

MIN_OBJECTS = 1000
"""Fewer objects than this are validated before they are sent, because that takes little time."""


def unvalidated_sections(client: Client, paths: Sequence[Path]) -> Sections | None:
    """The sections of a request with all objects in these files.

    Returns None if the caller must use `read_paths` instead: the files are small, or have problems or warnings.
    """
    files = regular_files(paths) or []
    json_files = [path for path in files if path.suffix == ".json"]
    other_files = [path for path in files if path.suffix != ".json"]
    sections = _read_files(json_files)
    if sections is None:
        return None
    raw_sections = {name: sections.pop(name) for name in SENT_AS_WRITTEN if name in sections}
    if count_objects(raw_sections) < MIN_OBJECTS:
        return None
    try:
        parsed = (*read_data(sections), *read_paths(other_files))
        documents = documents_to_apply(client, parsed)
    except DocumentError:
        return None
    if any(item.warnings for item in parsed):
        return None
    validated_sections = sections_of(documents)
    sections = {name: validated_sections.get(name, []) + raw_sections.get(name, []) for name in SECTIONS}
    return {name: objects for name, objects in sections.items() if objects}


def count_objects(sections: Sections) -> int:
    """The number of objects in all sections."""
    return sum(map(len, sections.values()))


def _read_files(paths: Sequence[Path]) -> Sections | None:
    """The sections of all files together; None unless each file is a JSON object whose members are lists."""
    sections: Sections = {}
    for path in paths:
        try:
            data = read_json(read_limited(path).decode())
        except (OSError, UnicodeDecodeError, DocumentError):
            return None
        if not isinstance(data, dict):
            return None
        for name, objects in data.items():
            if not isinstance(objects, list):
                return None
            sections.setdefault(name, []).extend(objects)
    return sections
