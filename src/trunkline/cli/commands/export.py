"""The command export, and documents as YAML."""

import marshal
import re
from collections.abc import Iterable, Iterator
from functools import lru_cache
from itertools import chain
from typing import Annotated, Any

import typer
import yaml

from trunkline.cli.errors import escape_quoted, has_controls, print_error
from trunkline.cli.kinds import names_of
from trunkline.cli.output_encoding import print_data
from trunkline.cli.session import Session, print_json
from trunkline.client import Json, sections_of
from trunkline.documents.kind_names import KINDS_WITH_SECRETS, SECTION_OF
from trunkline.documents.monitors.known_ports import DATABASE_PORTS, DATABASE_PROTOCOLS
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.runtime.memory import gc_paused
lazy from trunkline.documents.document import Document
lazy from trunkline.documents.kinds import SECTIONS
lazy from trunkline.documents.reading.newer import read_if_known

WithSecrets = Annotated[
    bool | None,
    typer.Option(
        "--with-secrets/--without-secrets",
        help="Print secrets, as another installation needs them. Default: placeholders; apply keeps the stored ones.",
    ),
]
Teams = Annotated[
    list[str] | None,
    typer.Option(
        "--team",
        help='Only the part of this team, or with "" of no team, for `apply --team`. Can be repeated.',
        autocompletion=names_of("team"),
    ),
]


@gc_paused()
def export(session: Session, with_secrets: WithSecrets = None, teams: Teams = None) -> None:
    """Print the configuration as YAML, for `trunkline apply`.

    For example: trunkline export > gtm.yaml
    """
    sections = session.client.documents(secrets=bool(with_secrets), teams=teams or ()).body
    if "contact_groups" not in sections:  # every role that can export may read all other sections
        print_error("left out, because this token may not read them: contact_groups (apply --prune would delete them)")
    if with_secrets is None and any(HIDDEN in str(sections.get(SECTION_OF[kind])) for kind in KINDS_WITH_SECRETS):
        print_error(f"secrets are {HIDDEN}, so only this installation accepts the file; --with-secrets prints them")
    if session.as_json:
        print_json(sections)
        return
    print_data(sections_to_yaml(sections))


def sections_to_yaml(sections: Json) -> str:
    """The text of a YAML file for documents by section, as the node returns them."""
    newer_sections = [section for section in sections if section not in SECTION_OF.values()]
    with_modes = _has_database(sections)
    texts = []
    for section in (*SECTION_OF.values(), *newer_sections):
        if bodies := sections.get(section):
            items = "".join(_list_items(section, bodies, with_modes=with_modes))
            texts.append(f"{section}:\n{items}")
    return "\n".join(texts)


def documents_to_yaml(documents: Iterable[Document]) -> str:
    """The text of a YAML file with these objects."""
    documents = list(documents)
    sections = sections_of(documents, short=True)
    if _has_database(sections):
        sections = sections_of(documents, short=True, with_modes=True)
    return "\n".join(f"{section}:\n{''.join(map(_list_item, bodies))}" for section, bodies in sections.items())


def _has_database(sections: Json) -> bool:
    """Whether a database or its usual port is checked. `apply` may then need the modes of sequences."""
    references = (ref for address in sections.get("addresses", ()) for ref in address.get("monitors", ()))
    checks = (check for check in chain(sections.get("monitors", ()), references) if isinstance(check, dict))
    return any(check.get("port") in DATABASE_PORTS or check.get("protocol") in DATABASE_PROTOCOLS for check in checks)


def _list_items(section: str, bodies: list[Json], *, with_modes: bool) -> Iterator[str]:
    """The objects without their defaults. One that only a newer node understands stays as the node has sent it."""
    model = SECTIONS.get(section)
    if section == "zones":  # a team's part has no settings, so it must not get the former defaults
        bodies = [body if "ttl" in body else {**body, "watch_delegation": True} for body in bodies]
    documents = [read_if_known(model, body) if model else None for body in bodies]
    short_bodies = iter(sections_of(filter(None, documents), short=True, with_modes=with_modes).get(section, ()))
    for document, body in zip(documents, bodies, strict=True):
        yield _list_item(next(short_bodies)) if document else to_yaml([body])


def _list_item(body: Json) -> str:
    """A document as an item of a YAML list, exactly as `to_yaml` would write it.

    PyYAML needs a minute for 100,000 documents, so the text of fields that many documents share is cached.
    """
    if not any(isinstance(value, list | dict) for value in body.values()):
        return to_yaml([body])
    return "- " + "  ".join([_field(name, value) for name, value in body.items()])


def _field(name: str, value: Json) -> str:
    """The YAML lines of one field of a document. All lines except the first are indented by two spaces."""
    if value.__class__ is str and _PLAIN_NAME.fullmatch(value):
        return f"{name}: {value}\n"
    if name in RECORD_FIELDS and value:
        return "".join([f"{name}:\n", *map(_record_set, value)])
    # Lists and dicts are not hashable, so the key for the cache is bytes.
    # With version 2 of the marshal format, equal values always have equal bytes.
    marshalled = marshal.dumps((name, value), 2)
    if len(marshalled) < MAX_CACHED_FIELD:
        return _marshalled_field(marshalled)
    return _marshalled_field.__wrapped__(marshalled)  # without the cache


_PLAIN_NAME = re.compile(r"[a-z][a-z0-9-]*(\.[a-z][a-z0-9-]*)+")
"""Matches most domain names. A name that matches needs no quotes."""

RECORD_FIELDS = ("records", "dynamic_records")
"""The fields of a zone that may have 100,000 record sets."""

MAX_LINE_LENGTH = 90
"""Lines of this length or more are left to PyYAML, because it may wrap them."""

_UNQUOTED = re.compile(r"[a-z][a-z0-9_-]*\.[a-z0-9._-]*|\d+(\.\d+){3}|\d+( [a-z0-9._-]+)+", re.IGNORECASE)
"""Record data that needs no quotes: a domain name, an IPv4 address, or a number and words, as in `10 mail.example.`"""

MAX_CACHED_TEXT = 20
"""Texts with fewer characters than this are cached, because they are often repeated."""

_QUOTED = re.compile(r'"[ !#-&(-\[\]-~]*"')  # the ranges are ASCII from space to ~, without " ' and backslash
"""Printable ASCII in double quotes, without other quotes or backslashes. YAML encloses it in single quotes."""

MAX_CACHED_FIELD = 2000
"""Fields with fewer bytes than this are cached. Larger ones are rarely repeated."""


@lru_cache(10_000)
def _marshalled_field(marshalled: bytes) -> str:
    """The YAML lines of a marshalled pair of field name and value. All lines except the first are indented."""
    name, value = marshal.loads(marshalled)
    block = _as_block(_with_short_references({name: value}))
    return block.removeprefix("- ")


def _record_set(record_set: Json) -> str:
    """A record set of a zone, as an item of a list."""
    texts = {name: _inline_value(value) for name, value in record_set.items()}
    lines = [f"{name}: {text}\n" for name, text in texts.items()]
    if all(texts.values()) and all(len(line) < MAX_LINE_LENGTH for line in lines):
        return "  - " + "    ".join(lines)
    return _as_block({"records": [record_set]}).removeprefix("- records:\n")


def _as_block(fields: Json) -> str:
    """The fields as one item of a YAML list, with each field on its own line.

    PyYAML writes that style only if a field holds a list, so the dummy field `end` is added and then cut off.
    """
    return to_yaml([{**fields, "end": [0]}]).removesuffix("  end: [0]\n")


def _inline_value(value: Json) -> str:
    """A value of a record set as YAML on one line. Returns "" if the value is too complex, and needs PyYAML."""
    if value.__class__ is list:
        texts = list(map(_inline_value, value))
        return f"[{', '.join(texts)}]" if all(texts) else ""
    if value.__class__ is not str:
        return "null" if value is None else str(value)
    if _UNQUOTED.fullmatch(value):
        return value
    if _QUOTED.fullmatch(value):
        return f"'{value}'"
    return _inline_text(value) if len(value) < MAX_CACHED_TEXT else ""


@lru_cache(10_000)
def _inline_text(value: str) -> str:
    """A short text as YAML, such as `AAAA`, `www` or `'@'`.

    Returns "" if PyYAML does not write a list of this text on one line, as happens for a number in quotes.
    """
    text = to_yaml([value])
    is_one_line = text.startswith("[") and text.count("\n") == 1
    return text[1:-2] if is_one_line else ""  # without the brackets and the line feed


def body_to_yaml(body: Json) -> str:
    """One document as YAML.

    `_field` is faster, but it also shortens references, which is not wanted here. So it is used only for zones with
    records.
    """
    if not any(body.get(name) for name in RECORD_FIELDS):
        return to_yaml(body)
    return "".join(_field(name, value).replace("\n  ", "\n") for name, value in body.items())


def to_yaml(data: Json) -> str:
    """YAML as people write it: short lists on one line, keys in their original order."""
    return escape_quoted(
        yaml.dump(data, Dumper=_Dumper, allow_unicode=True, sort_keys=False, width=100, default_flow_style=None)
    )


def _with_short_references(body: Json) -> Json:
    """A document with its references in their shortest form."""
    target_fields = {"pools": "pool", "addresses": "address", "monitors": "monitor"}
    return {
        field: _short_references(target_fields[field], value) if field in target_fields else value
        for field, value in body.items()
    }


def _short_references(target_field: str, references: list[Json]) -> list[Json]:
    """References in their shortest form.

    If each reference's `serial` equals its position in the list, `serial` is left out. A reference that has no field
    but its target becomes a plain name: `{pool: mobile}` becomes `mobile`.
    """
    is_in_order = all(
        reference.get("serial", position) == position for position, reference in enumerate(references, start=1)
    )
    shortened = []
    for reference in references:
        target = reference[target_field]
        fields = {target_field: target} | reference  # the target comes first
        if is_in_order:
            fields.pop("serial", None)
        shortened.append(target if len(fields) == 1 else fields)
    return shortened


_FastDumper: type[Any] = getattr(yaml, "CSafeDumper", yaml.SafeDumper)


class _Dumper(_FastDumper):  # type: ignore[misc]  # the base class depends on how PyYAML was built
    """Quotes texts that are numbers in YAML 1.2, and texts that could control a terminal.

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
