"""The commands `trunkline scenario …`: one for each preset scenario, with an option for each of its parameters."""

import inspect
import os
from collections.abc import Iterator, Mapping
from enum import StrEnum
from pathlib import Path
from typing import Annotated, Any

import typer
from rich.text import Text

from trunkline.cli.change_output import render_applied
from trunkline.cli.commands.export import sections_to_yaml
from trunkline.cli.consent import Consent, is_interactive
from trunkline.cli.harm import guarded, print_harm, print_undo
from trunkline.cli.hints import with_hints
from trunkline.cli.limited_file import read_limited
from trunkline.cli.options import Reason
from trunkline.cli.output import Output, document_title, first_names
from trunkline.cli.output_encoding import print_data
from trunkline.cli.session import Command, Session, create_group
from trunkline.client import Json
from trunkline.documents.monitors.tls import first_public_key
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.values.words import items_of
from trunkline.results.documents import ScenarioSetUp
from trunkline.scenarios.check_url import advised_check, is_database_url
from trunkline.scenarios.presets import SCENARIOS
from trunkline.scenarios.scenario import Scenario
from trunkline.scenarios.schema import schema_of

ABOUT = """Create all objects of a common set-up with one command.

The result is ordinary objects, which can be changed like any others. Without a name and addresses, the command
creates an example with loopback addresses. Further names share its pools and checks with --pools-of.
`trunkline unshare` gives a name its own checks later, and `trunkline share` reverses that.
"""

MAX_NAMED = 12

PASSWORD_VARIABLE = "TRUNKLINE_CHECK_PASSWORD"

DryRun = Annotated[bool, typer.Option("--dry-run", help="Only print the objects, as YAML for `trunkline apply`.")]

_TYPES: Mapping[str, type[Any]] = {"string": str, "integer": int, "number": float, "boolean": bool}


def _command(model: type[Scenario]) -> Command:
    """Creates the command for a scenario. Its options and its help are derived from the scenario's JSON schema."""
    properties = schema_of(model)["properties"]
    del properties["password"]  # an option would be in the list of processes
    names = sorted(properties, key=lambda name: name not in model.__annotations__)  # inherited parameters come last
    schemas = {name: _without_null(properties[name]) for name in names}

    def command(session: Session, consent: Consent, reason: str, dry_run: bool, **options: Any) -> None:
        values = {name: _read(value, schemas[name]) for name, value in options.items() if value is not None}
        if is_database_url(values.get("check", "")) and "pools_of" not in values:
            values["password"] = HIDDEN if dry_run else _password(values["check"])
        with guarded(consent):
            result = session.client.set_up(model.code, _with_separate_names(values), why=reason, dry_run=dry_run)
        if dry_run and not session.as_json:
            comments = (f"# {sentence}" for sentence in (*result.notes, *result.next_steps, *_record_lines(result)))
            print_data("\n".join([*comments, sections_to_yaml(result.documents)]))
        else:
            session.print(result, _render(result))
        if result.applied:
            print_harm(result.applied.harm)
            print_undo(result.applied)

    example = f"For example: trunkline scenario {model.command()} --check https://www.example.com/health --dry-run"
    command.__doc__ = f"{_sentence(model.summary)}\n\n{inspect.getdoc(model)}\n\n{example}"
    parameters = [_parameter("session", Session), *(_option(name, schema) for name, schema in schemas.items())]
    parameters += [_parameter("dry_run", DryRun, False), _parameter("reason", Reason, "")]
    parameters.append(_parameter("consent", Consent))
    command.__signature__ = inspect.Signature(parameters)  # type: ignore[attr-defined]
    # Typer reads either the signature or the annotations.
    command.__annotations__ = {parameter.name: parameter.annotation for parameter in parameters}
    return command


def _password(url: str) -> str:
    """The password for a database, from the environment or a prompt."""
    try:
        advised_check(url)
    except ValueError:  # the node reports it
        return ""
    if PASSWORD_VARIABLE in os.environ:
        return os.environ[PASSWORD_VARIABLE]
    if not is_interactive():
        message = f"no terminal to ask for the password; set {PASSWORD_VARIABLE}, to an empty text if there is none"
        raise typer.BadParameter(message, param_hint="--check")
    return str(typer.prompt("Password for the check", default="", show_default=False, hide_input=True))


def _with_separate_names(values: dict[str, Any]) -> dict[str, Any]:
    """Commas separate names, as they do addresses. DNS would allow one inside a name."""
    texts = values.get("name", ""), *values.get("more_names", ())
    names = [name for text in texts for name in items_of(text)]
    if len(names) > 1:
        return values | {"name": names[0], "more_names": names[1:]}
    return values | {"name": names[0]} if names else values


def _option(name: str, schema: Mapping[str, Any]) -> inspect.Parameter:
    """The option for a parameter of a scenario.

    It has no default: an option that the user leaves out is not sent, so the node uses its own default.
    """
    settings: dict[str, Any] = {"help": _sentence(schema["description"]), "show_default": _default(schema) or False}
    if name == "name":
        return _parameter(name, Annotated[str | None, typer.Argument(metavar="NAME", **settings)])
    if name == "more_names":
        return _parameter(name, Annotated[list[str] | None, typer.Argument(metavar="[MORE]…", **settings)])
    if name == "sites":
        settings["help"] += " Repeat the option for each."
        option = typer.Option("--site", metavar="SITE=IP,IP,…", **settings)
        return _parameter(name, Annotated[list[str] | None, option])
    if name == "verify":
        return _parameter(name, Annotated[bool | None, typer.Option("--verify/--no-verify", **settings)])
    if name == "ca_certificate":
        settings |= {"metavar": "FILE", "parser": _read_certificates}
    if metavar := {"check": "URL", "page": "PAGE"}.get(name):
        settings["metavar"] = metavar
    if name in ("servers_of", "pools_of"):
        settings["metavar"] = "NAME"
    if schema["type"] == "array":
        settings["metavar"] = "ONE,TWO,…"
        if _is_list_of_lists(schema):
            settings["help"] += " Repeat the option for each."
    option = typer.Option(f"--{name.replace('_', '-')}", **settings)
    return _parameter(name, Annotated[_type(name, schema) | None, option])


def _read_certificates(file: str) -> str:
    try:
        content = read_limited(Path(file)).decode("ascii", "ignore")
    except OSError as error:
        raise typer.BadParameter(f"cannot read {file}: {error.strerror}") from None
    if not first_public_key(content):
        raise typer.BadParameter(f"{file} has no certificate in PEM; give a file with -----BEGIN CERTIFICATE-----")
    return content


def _type(name: str, schema: Mapping[str, Any]) -> Any:
    if "enum" in schema and schema["type"] == "string":
        return StrEnum(name, {value: value for value in schema["enum"]})
    return list[str] if schema["type"] == "array" else _TYPES[schema["type"]]


def _parameter(name: str, annotation: Any, default: Any = None) -> inspect.Parameter:
    return inspect.Parameter(name, inspect.Parameter.KEYWORD_ONLY, annotation=annotation, default=default)


def _without_null(schema: Mapping[str, Any]) -> Mapping[str, Any]:
    """The schema of an optional parameter, without the alternative null."""
    for alternative in schema.get("anyOf", ()):
        if alternative.get("type") != "null":
            return {**alternative, **schema}
    return schema


def _is_list_of_lists(schema: Mapping[str, Any]) -> bool:
    return bool(schema["items"]["type"] == "array")


def _sentence(text: str) -> str:
    return f"{text[:1].upper()}{text[1:]}."


def _default(schema: Mapping[str, Any]) -> str:
    """The default as the user would type it."""
    default = schema.get("default")
    if isinstance(default, list):
        return " and ".join(map(_as_typed, default))
    return "" if default in (None, False) else str(default)


def _as_typed(member: Any) -> str:
    if isinstance(member, dict):
        return "=".join(map(_as_typed, (member["site"], member["addresses"])))
    return ",".join(map(str, member)) if isinstance(member, list) else str(member)


def _read(value: Any, schema: Mapping[str, Any]) -> Json:
    """The value of an option for the API.

    For a list, the user separates the members with commas, or repeats the option. For a list of lists, each use of the
    option gives one inner list.
    """
    if schema["type"] != "array":
        return value
    if schema["items"]["type"] == "object":
        return [_site(text) for text in value]
    lists = [_members(text, schema) for text in value]  # `value` has one text for each use of the option
    if _is_list_of_lists(schema):
        return lists
    return [member for members in lists for member in members]


def _site(text: str) -> Json:
    site, _, addresses = text.replace("＝", "=").partition("=")
    if not (site.strip() and items_of(addresses)) or "=" in addresses:
        example = "--site frankfurt=203.0.113.1,203.0.113.2 --site 'hong kong=203.0.113.3'"
        raise typer.BadParameter(f"{text!r} is not one site with its addresses; write {example}")
    return {"site": site.strip(), "addresses": items_of(addresses)}


def _members(text: str, schema: Mapping[str, Any]) -> list[str | int]:
    return [_member(part, schema) for part in text.split(",") if part.strip()]


def _member(text: str, schema: Mapping[str, Any]) -> str | int:
    if schema["items"]["type"] != "integer":
        return text.strip()
    try:
        return int(text)
    except ValueError:
        raise typer.BadParameter(f"{text!r} is not a whole number") from None


def _render(result: ScenarioSetUp) -> Output:
    if result.applied:
        yield from (Text(f"+ {title}", "green") for title in _created(result))
        sites = (change.timing for change in result.applied.documents if change.kind == "pool" and change.timing)
        yield from map(str, dict.fromkeys(sites))
        yield from render_applied(result.applied, lists_objects=False)
    for note in result.notes:
        yield Text.assemble(("note: ", "dim"), note)
    for step in result.next_steps:
        yield Text.assemble(("next: ", "dim"), with_hints(step))
    yield from map(Text, _record_lines(result))


def _created(result: ScenarioSetUp) -> Iterator[str]:
    """The zone, the names and the servers. `trunkline show` has the objects between them."""
    documents = result.documents
    yield from (document_title("zone", zone["name"]) for zone in documents.get("zones", ()))
    if keys := [f"{domain['name']}/{domain['type']}" for domain in documents.get("access_domains", ())]:
        yield f"access domain{'s' if keys[1:] else ''} {first_names(keys, MAX_NAMED)}"
    endpoints: dict[str, list[str]] = {}
    for address in documents.get("addresses", ()):
        endpoints.setdefault(address.get("server") or address["name"], []).append(address["endpoint"])
    if servers := [f"{name} ({', '.join(ips)})" for name, ips in endpoints.items()]:
        yield f"server{'s' if servers[1:] else ''} {first_names(servers, MAX_NAMED)}"


def _record_lines(result: ScenarioSetUp) -> list[str]:
    if not result.records:
        return []
    return ["records to add at the DNS provider:", *(f"  {record}" for record in result.records)]


def print_help(context: typer.Context) -> None:
    """Lists the scenarios if the user has not named one."""
    if context.invoked_subcommand is None:
        print(context.get_help())


scenario = create_group(ABOUT, {model.command(): _command(model) for model in SCENARIOS.values()})
scenario.callback(invoke_without_command=True, no_args_is_help=False)(print_help)
