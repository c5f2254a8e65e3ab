"""The command export, and documents as YAML."""

from __future__ import annotations

import json
import marshal
import re
from functools import lru_cache
from typing import Annotated, Any

import typer
import yaml
from pydantic_core import to_json

from trunkline.cli.errors import escape_quoted, has_controls, print_error
from trunkline.cli.session import Session, print_json
from trunkline.client import Json, sections_of
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.known_domains import domain_in_text
from trunkline.documents.reading.read import read_data
from trunkline.runtime.memory import gc_paused

WithoutSecrets = Annotated[
    bool, typer.Option("--without-secrets", help="Print placeholders for secrets; apply keeps the stored ones.")
]


@gc_paused()
def export(session: Session, without_secrets: WithoutSecrets = False) -> None:
    """Print the configuration as YAML, for `trunkline apply`.

    For example: trunkline export > gtm.yaml
    """
    sections = session.client.documents(secrets=not without_secrets).body
    if missing := [section for section in SECTIONS if section not in (*sections, "maintenance")]:
        names = ", ".join(missing)
        print_error(f"left out, because this token may not read them: {names} (apply --prune would delete them)")
    if session.as_json:
        print_json(sections)
        return
    # Most access domains differ only in their names, which is found much faster in their text than in their data.
    domains = [domain_in_text(to_json(one).decode(), json.loads) or one for one in sections.get("access_domains", ())]
    print(sections_to_yaml(sections | {"access_domains": domains}), end="")


def sections_to_yaml(sections: Json) -> str:
    """Documents by section, as returned by the node, as the text of a file."""
    normal = sections_of([one.document for one in read_data(sections, "the node")])
    return "\n".join(f"{section}:\n{''.join(map(_item, bodies))}" for section, bodies in normal.items())


def _item(body: Json) -> str:
    """The same text as `to_yaml` writes for a document in a list.

    PyYAML needs a minute for 100,000 documents, so each field of them is written once if it is repeated.
    """
    if not any(isinstance(value, list | dict) for value in body.values()):
        return to_yaml([body])
    return "- " + "  ".join([_field(name, value) for name, value in body.items()])


def _field(name: str, value: Json) -> str:
    if value.__class__ is str and _PLAIN.fullmatch(value):
        return f"{name}: {value}\n"
    if name in RECORDS and value:
        return "".join([f"{name}:\n", *map(_record_set, value)])
    written = marshal.dumps((name, value), 2)
    return _written_field(written) if len(written) < MAX_REMEMBERED else _written_field.__wrapped__(written)


_PLAIN = re.compile(r"[a-z][a-z0-9-]*(\.[a-z][a-z0-9-]*)+")
"""Most domain names. They need no quotes."""

RECORDS = ("records", "dynamic_records")
"""The fields of a zone that may have 100,000 record sets."""

MAX_LINE = 90
"""Longer lines may be wrapped, which is left to PyYAML."""

_UNQUOTED = re.compile(r"[a-z][a-z0-9_-]*\.[a-z0-9._-]*|\d+(\.\d+){3}|\d+( [a-z0-9._-]+)+", re.IGNORECASE)
"""Names, IPv4 addresses, and names after numbers: data that need no quotes."""

MAX_SHORT = 20
"""Characters of texts that are often repeated."""

_QUOTED = re.compile(r'"[ !#-&(-\[\]-~]*"')
"""Data in quotes, which get other quotes around them."""

MAX_REMEMBERED = 2000
"""Bytes of a field. Larger ones are hardly repeated."""


@lru_cache(10_000)
def _written_field(written: bytes) -> str:
    """The lines of a field, indented except for the first. The list after it has the effect that each field of the
    document gets a line of its own."""
    name, value = marshal.loads(written)
    return to_yaml([{**_short({name: value}), "end": [0]}]).removeprefix("- ").removesuffix("  end: [0]\n")


def _record_set(found: Json) -> str:
    """A record set of a zone in a list."""
    lines = [f"{name}: {_simple(value)}\n" for name, value in found.items()]
    if all(": \n" not in one and len(one) < MAX_LINE for one in lines):
        return "  - " + "    ".join(lines)
    return to_yaml([{"records": [found], "end": [0]}]).removeprefix("- records:\n").removesuffix("  end: [0]\n")


def _simple(value: Json) -> str:
    """A value of a record set on one line; "" if that needs PyYAML."""
    if value.__class__ is list:
        texts = [*map(_simple, value)]
        return f"[{', '.join(texts)}]" if all(texts) else ""
    if value.__class__ is not str:
        return "null" if value is None else str(value)
    if _UNQUOTED.fullmatch(value):
        return value
    if _QUOTED.fullmatch(value):
        return f"'{value}'"
    return _short_text(value) if len(value) < MAX_SHORT else ""


@lru_cache(10_000)
def _short_text(value: str) -> str:
    """Types, and names such as www and @. A list with a number as text has several lines."""
    text = to_yaml([value])
    return text[1:-2] if text.startswith("[") and text.count("\n") == 1 else ""


def body_to_yaml(body: Json) -> str:
    """One document. Only zones may be large; the others have their references in full."""
    if not any(body.get(name) for name in RECORDS):
        return to_yaml(body)
    return "".join(_field(name, value).replace("\n  ", "\n") for name, value in body.items())


def to_yaml(data: Json) -> str:
    """YAML as people write it: short lists on one line, keys in their original order."""
    return escape_quoted(
        yaml.dump(data, Dumper=_Dumper, allow_unicode=True, sort_keys=False, width=100, default_flow_style=None)
    )


def _short(body: Json) -> Json:
    """A document with its references in the shortest form: no `serial` if it is the position in the list, and a name
    alone without braces."""
    names = {"pools": "pool", "addresses": "address", "monitors": "monitor"}
    return {field: _references(names[field], value) if field in names else value for field, value in body.items()}


def _references(name: str, references: list[Json]) -> list[Json]:
    in_order = all(one.get("serial", position) == position for position, one in enumerate(references, start=1))
    result = [{name: one[name]} | one for one in references]
    for one in result if in_order else ():
        one.pop("serial", None)
    return [one[name] if one.keys() == {name} else one for one in result]


_FastDumper: type[Any] = getattr(yaml, "CSafeDumper", yaml.SafeDumper)


class _Dumper(_FastDumper):  # type: ignore[misc]  # which class it is depends on the machine
    """Puts quotes around texts that are numbers in YAML 1.2, and around those that could control a terminal.

    PyYAML itself knows only the numbers of YAML 1.1.
    """


def _quote(dumper: Any, text: str) -> Any:
    if has_controls(text):
        return dumper.represent_scalar("tag:yaml.org,2002:str", text, style='"')
    try:
        float(text)
    except ValueError:
        return dumper.represent_str(text)
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style="'")


_Dumper.add_representer(str, _quote)
