"""Writes docs/reference from the code: configuration, API routes, commands, lines, reasons, limits and imports."""

import csv
import io
import json
import re
import types
import typing
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from enum import Enum
from pathlib import Path
from typing import Any, Literal, get_args, get_origin

import typer
from manual.pages import GENERATED
from pydantic import AwareDatetime, BaseModel
from pydantic.fields import FieldInfo
from reference_limits import Translate, bounds, in_english, limits, number, span
from reference_schema import file_schema
from reference_zh import in_chinese

from trunkline import __main__
from trunkline.api.app import create_bare_app
from trunkline.cli.errors import EXIT_CODES
from trunkline.cli.help_text import SHARED_OPTIONS, is_shared, meaning_of, own_parameters, title_of
from trunkline.cli.session import shared_options
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.monitors.monitor import PROTOCOLS, Monitor
from trunkline.importers import providers
from trunkline.importers.settings import ANY_VALUE
from trunkline.lines.catalogue import ALIASES, DEFAULT, Category, Line, catalogue
from trunkline.lines.embedded import embedded
from trunkline.reasons.catalogue import TEMPLATES
from trunkline.reasons.reason import REMEDY

DOCS = Path(__file__).parent.parent / "docs"
API_EXAMPLES = Path(__file__).with_name("api_examples.md")
_STYLE = re.compile(r"(?<!{){(\w+):(?:[\w ]+\|)?([^}]*)}")
WORDS = {str: "text", int: "whole number", float: "number", bool: "true or false", AwareDatetime: "date and time"}
TLS_FIELDS = ("verify", "tls_name", "ca_certificate", "client_certificate", "client_key")
ABBREVIATIONS = ("Dns", "Tsig")
IMPORT_RULES = {name: DOCS / name for name in ("reference/import-rules.md", "zh-CN/reference/import-rules.md")}
"""Hand-written pages with one generated table."""
_GENERATED_TABLE = re.compile(r"(?P<head><!-- `make docs` writes the next table\. -->\n\n.*\n.*\n)(?:\|.*\n)*")
CATEGORIES = (Category.SEARCH, Category.CLOUD, Category.ISP, Category.REGION, Category.DEFAULT)
COMMON_OF_SCENARIOS = "Every scenario has these options, except that `custom` has none about health checks and pools:"
FREQUENT = 6
"""An option that so many commands have, with the same meaning, is described only once."""


def main() -> None:
    """Writes the pages, and the files of reasons, lines and the schema."""
    pages = {
        "reference/documents.md": documents(),
        "reference/api.md": api(),
        "reference/command-line.md": command_line(),
        "reference/sizes.md": limits(),
        "zh-CN/reference/documents.md": documents(in_chinese),
    }
    for name, text in pages.items():
        path = DOCS / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("\n".join([GENERATED, *text]).rstrip() + "\n", encoding="utf-8")
    (DOCS / "reference/reasons.json").write_text(reasons(), encoding="utf-8")
    (DOCS / "reference/trunkline.schema.json").write_text(file_schema(), encoding="utf-8")
    (DOCS / "reference/lines.csv").write_text(lines(), encoding="utf-8-sig")  # Excel needs the mark for Chinese
    for name, source in IMPORT_RULES.items():
        page = _GENERATED_TABLE.sub(lambda table: table["head"] + ignored_settings(), source.read_text("utf-8"))
        (DOCS / name).write_text(page, encoding="utf-8")


def ignored_settings() -> str:
    """A row for each provider, with the settings that `trunkline import` neither converts nor lists."""
    rows = []
    for provider in providers().values():
        settings = []
        for key, values in provider.no_effect.items():
            settings += [f"`{key}`"] if values is ANY_VALUE else [f"`{key}: {json.dumps(value)}`" for value in values]
        rows.append(f"| `{provider.name}` | {', '.join(settings)} |\n")
    return "".join(rows)


def documents(t: Translate = in_english) -> Iterator[str]:
    """A table for each kind of object, and for each part of it."""
    yield f"# {t('Configuration')}\n"
    yield t("English | [简体中文](../zh-CN/reference/documents.md)") + "\n"
    yield t("A file maps these sections to lists of objects. [Sizes and numbers](sizes.md) has further limits.") + "\n"
    remark = t(_first_paragraph(Monitor.model_fields["remark"].description))
    yield t("Every object can also have a `remark`: {meaning}.").format(meaning=remark) + "\n"
    for section, model in SECTIONS.items():
        yield from _model(f"## `{section}`", model, t, without=("remark",))
        for part in dict.fromkeys(_parts(model)):
            yield from _model(f"### {_capitalized(t(_title(part)))}", part, t)
        if model is Monitor:
            yield from _protocols(t)


def _protocols(t: Translate) -> Iterator[str]:
    """The additional fields of monitors for each protocol. Those of https extend the table of http."""
    for protocol, model in sorted(PROTOCOLS.items()):
        title = t("monitor: {protocol}").format(protocol=protocol)
        if protocol == "https":
            yield from _model(f"### {title}", model, t, without=PROTOCOLS["http"].model_fields)
            yield t("It also has all fields of `http`.") + "\n"
        elif "tls" in model.model_fields:
            yield from _model(f"### {title}", model, t, without=(*Monitor.model_fields, *TLS_FIELDS))
            yield t("It also has these fields of `https`: {fields}.").format(fields=_values(TLS_FIELDS, t)) + "\n"
        else:
            yield from _model(f"### {title}", model, t, without=Monitor.model_fields)


def _model(title: str, model: type[BaseModel], t: Translate, without: Container[str] = ()) -> Iterator[str]:
    yield f"{title}\n\n{t(_first_paragraph(model.__doc__))}\n"
    yield t("| field | type | default | meaning |")
    yield "|---|---|---|---|"
    for name, field in model.model_fields.items():
        if name in without or field.json_schema_extra == {"deprecated": True}:
            continue
        kind = _type(field.annotation, t, field.metadata)
        meaning = t(_first_paragraph(field.description))
        yield f"| `{name}` | {kind} | {_default(field, t)} | {_cell(meaning)} |"
    yield ""


def _parts(model: type[BaseModel]) -> Iterator[type[BaseModel]]:
    for field in model.model_fields.values():
        for inner in (field.annotation, *get_args(field.annotation)):
            if isinstance(inner, type) and issubclass(inner, BaseModel):
                yield inner
                yield from _parts(inner)


def _title(part: type) -> str:
    """The name of a class in words: record set, TSIG key."""
    words = re.findall("[A-Z][a-z]+", part.__name__)
    return " ".join(word.upper() if word in ABBREVIATIONS else word.lower() for word in words)


def _capitalized(text: str) -> str:
    return text[0].upper() + text[1:]


def _type(annotation: Any, t: Translate, metadata: Sequence[Any] = ()) -> str:
    """The type in words, with the limits that the annotations set."""
    origin = get_origin(annotation)
    arguments = [argument for argument in get_args(annotation) if argument is not Ellipsis]
    limit = bounds(metadata)
    length = span(limit.get("min_length"), limit.get("max_length"), t)
    length_note = t(" ({length})").format(length=length) if length else ""
    if origin is Literal:
        return _values(arguments, t)
    if origin is tuple:
        return t("list{length} of {entry}").format(length=length_note, entry=_type(arguments[0], t))
    if origin is Mapping:
        key, value = (_type(argument, t) for argument in arguments)
        return t("mapping{length} of {key} to {value}").format(length=length_note, key=key, value=value)
    if origin in (typing.Union, types.UnionType):
        return t(" or ").join(_type(argument, t, metadata) for argument in arguments if argument is not type(None))
    if origin is typing.Annotated:
        base, *annotations = arguments
        return _type(base, t, [*annotations, *metadata])
    if isinstance(annotation, type) and issubclass(annotation, Enum):
        return _values((member.value for member in annotation), t)
    if annotation not in WORDS:
        title = t(_title(annotation))
        anchor = title.lower().replace(" ", "-")
        return f"[{title}](#{anchor})"
    if "max_length" in limit:
        return t("text of {length} characters").format(length=length)
    return _with_range(t(WORDS[annotation]), limit, t)


def _with_range(kind: str, limit: Mapping[str, float], t: Translate) -> str:
    above = t("above {minimum}").format(minimum=number(limit["gt"])) if "gt" in limit else ""
    for part in filter(None, (above, span(limit.get("ge"), limit.get("le"), t))):
        kind = t("{kind}, {range}").format(kind=kind, range=part)
    return kind


def _values(values: Iterable[object], t: Translate) -> str:
    return t(", ").join(f"`{value}`" for value in values)


def _default(field: FieldInfo, t: Translate) -> str:
    """The default as a cell. It is empty for a part, which has its own table, and for a value that means "not set"."""
    if field.is_required():
        return t("required")
    value = field.default
    if value and isinstance(value, tuple):
        return _values(value, t)
    is_unset = value == 0 and bounds(field.metadata).get("ge", 0) > 0
    if isinstance(value, BaseModel) or is_unset or value in (None, "", (), {}):
        return ""
    if isinstance(value, float):
        return f"`{value:g}`"
    return f"`{str(value).lower() if isinstance(value, bool) else value}`"


def api() -> Iterator[str]:
    """Examples, which tests/guides runs, then the routes."""
    yield "# HTTP API\n"
    yield "Everything under `/v1` needs a bearer token of a role listed here. `/openapi.json` has all details.\n"
    yield API_EXAMPLES.read_text()
    paths = create_bare_app().openapi()["paths"]
    routes = {(method, path): route for path, methods in paths.items() for method, route in methods.items()}
    yield from _object_routes(routes)
    yield "## Other routes\n"
    yield "A node's `/openapi.json` describes each of them, with its parameters, limits and responses.\n"
    yield "| method | path | what | who |\n|---|---|---|---|"
    listed = {key for section in SECTIONS for key in _routes_of(section)}
    for (method, path), route in routes.items():
        if (method, path) not in listed:
            what = _cell(route["summary"]) if path.startswith("/v1/") else _description(route)
            yield f"| {method.upper()} | `{path}` | {what} | {_roles(route)} |"


def _object_routes(routes: Mapping[tuple[str, str], Any]) -> Iterator[str]:
    """The routes that every kind of object has, and then the path and the roles of each kind."""
    yield "## Routes of objects\n\nEvery kind of object has these routes, shown here for addresses:\n"
    yield "| method | path | what |\n|---|---|---|"
    for method, path in _routes_of("addresses"):
        yield f"| {method.upper()} | `{path}` | {_description(routes[method, path])} |"
    yield "\n| object | who reads | who writes |\n|---|---|---|"
    for section in SECTIONS:
        keys = _routes_of(section)
        # Unpacking fails if the routes of one column differ in their roles.
        [readers] = {_roles(routes[method, path]) for method, path in keys if method == "get"}
        [writers] = {_roles(routes[method, path]) for method, path in keys if method != "get"}
        yield f"| `{_object_path(section)}` | {readers} | {writers} |"
    yield ""


def _routes_of(section: str) -> list[tuple[str, str]]:
    """The methods and paths that list, read and write the objects of a section."""
    of_one_object = [(method, _object_path(section)) for method in ("get", "put", "patch", "delete")]
    return [("get", f"/v1/{section}"), *of_one_object]


def _object_path(section: str) -> str:
    key = "{name}/{type}" if section == "access_domains" else "{name}"
    return f"/v1/{section}/{key}"


def _description(route: Mapping[str, Any]) -> str:
    return _cell(". ".join(filter(None, (route["summary"], route.get("description")))))


def _roles(route: Mapping[str, Any]) -> str:
    roles = ", ".join(route.get("x-roles", ["all"]))
    return f"{roles}; teams" if route.get("x-teams") and "viewer" not in roles else roles


def command_line() -> Iterator[str]:
    """The common options, the exit codes, then each command with an example and its own options."""
    yield "# Command line\n"
    yield "`trunkline COMMAND --help` shows the same in a terminal.\n"
    root = typer.main.get_command(__main__.command_line())
    yield from _options(f"## {SHARED_OPTIONS}", shared_options())
    yield "They follow any command that uses a node. Other commands have only the options that are listed with them.\n"
    yield (
        "A command that the output suggests, such as `trunkline undo 3`, repeats the options that select the node. "
        "The value of `--token` is never printed: use `--token-file` or the variable.\n"
    )
    frequent = _frequent_options(root)
    yield from _options("## Frequent options", frequent.values())
    yield "A command has these only if its section names them.\n"
    yield "## Exit codes\n\n| code | meaning |\n|---|---|"
    yield from (f"| {code} | {meaning} |" for code, meaning in EXIT_CODES.items())
    yield ""
    yield from _commands("trunkline", root, frequent)


def _frequent_options(root: Any) -> dict[str, Any]:
    """The options that many commands have, by their rows. Scenarios have a table of their own."""
    options = [option for name, command in root.commands.items() if name != "scenario" for option in _below(command)]
    counts = Counter(map(_row, options))
    return {_row(option): option for option in options if counts[_row(option)] >= FREQUENT and not is_shared(option)}


def _below(command: Any) -> list[Any]:
    """The parameters of a command, or those of all its subcommands."""
    if command.hidden:
        return []
    if hasattr(command, "commands"):
        return [option for inner in command.commands.values() for option in _below(inner)]
    return list(own_parameters(command))


def _commands(name: str, group: Any, frequent: Container[str], listed: Container[str] = ()) -> Iterator[str]:
    """A section for each command of a group. `listed` are the rows of options that the page already has."""
    for inner, command in group.commands.items():
        if command.hidden:
            continue
        title = f"{name} {inner}"
        yield f"## `{title}`\n\n{_first_paragraph(command.help)}\n"
        if hasattr(command, "commands"):
            common = _common_options(command) if inner == "scenario" else []
            yield from _options(COMMON_OF_SCENARIOS, common)
            common_rows = [_row(option) for option in common]
            yield from (line.replace("## ", "### ", 1) for line in _commands(title, command, frequent, common_rows))
            continue
        if example := re.search(r"^For example: (.*)$", command.help or "", re.MULTILINE):
            yield f"```sh\n{example[1]}\n```\n"
        options = [option for option in own_parameters(command) if _row(option) not in listed]
        yield from _options("", (option for option in options if _row(option) not in frequent))
        if names := [f"`{option.opts[0]}`" for option in options if _row(option) in frequent]:
            yield f"[Frequent options](#frequent-options): {', '.join(names)}\n"


def _common_options(group: Any) -> list[Any]:
    """The options that all scenarios with servers have in common."""
    first, *others = (command.params for name, command in group.commands.items() if name != "custom")
    rows_of_others = [{_row(option) for option in options} for options in others]
    common_rows = set.intersection(*rows_of_others)
    return [option for option in first if not is_shared(option) and _row(option) in common_rows]


def _options(title: str, parameters: Iterable[Any]) -> Iterator[str]:
    """A table of options and arguments; nothing if there are none."""
    rows = [_row(parameter) for parameter in parameters]
    if rows:
        yield f"{title}\n\n| option | meaning |\n|---|---|".lstrip()
        yield from rows
        yield ""


def _row(parameter: Any) -> str:
    """The row of a parameter, with the same words as in `--help`."""
    return f"| `{_cell(title_of(parameter))}` | {_cell(meaning_of(parameter, quote='`'))} |"


def lines() -> str:
    """The built-in lines as CSV, by category in order of precedence. Each line is followed by its narrower lines."""
    known = {code for labels in embedded().classes for code in labels}
    text = io.StringIO()
    table = csv.writer(text, lineterminator="\n")
    table.writerow(("code", "name", "chinese_name", "category", "parent", "has_built_in_networks", "other_spellings"))
    for category in CATEGORIES:
        roots = (line for line in catalogue().values() if line.category is category and line.parent in (None, DEFAULT))
        table.writerows(_line(line, known) for root in roots for line in _branch(root))
    return text.getvalue()


def reasons() -> str:
    """The message and the remedy of each code, as JSON with one code on each line."""
    entries = []
    for code, template in sorted(TEMPLATES.items()):
        message, _, remedy = template.replace(f"[{REMEDY}", f"{REMEDY}[").partition(REMEDY)
        texts = {"message": _sentence(message)}
        if remedy:
            texts["remedy"] = _sentence(remedy)
        entries.append(f'  "{code}": {json.dumps(texts, ensure_ascii=False)}')
    return "{\n" + ",\n".join(entries) + "\n}\n"


def _sentence(template: str) -> str:
    """The template without the styles of its parameters, except the noun of a number."""
    return _STYLE.sub(_without_style, template)


def _without_style(match: re.Match[str]) -> str:
    placeholder = "{" + match[1] + "}"
    has_noun = "|" in match[0]
    return f"{placeholder} {match[2]}" if has_noun else placeholder


def _branch(line: Line) -> Iterator[Line]:
    yield line
    for below in catalogue().values():
        if below.parent == line.code and line.code != DEFAULT:
            yield from _branch(below)


def _line(line: Line, known: Container[str]) -> tuple[str, ...]:
    has_networks = "yes" if line.code in known else "no"
    spellings = " ".join(alias for alias, code in ALIASES.items() if code == line.code)
    return line.code, line.name, line.zh, line.category.name.lower(), line.parent or "", has_networks, spellings


def _first_paragraph(text: str | None) -> str:
    return re.sub(r"\s+", " ", (text or "").split("\n\n")[0]).strip()


def _cell(text: str | None) -> str:
    return _first_paragraph(text).replace("|", "\\|")


if __name__ == "__main__":
    main()
