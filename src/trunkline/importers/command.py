"""The command import: converts the export of another provider to a configuration."""

import re
import sys
from collections.abc import Iterable, Sequence
from contextlib import suppress
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from trunkline.cli.commands.export import documents_to_yaml
from trunkline.cli.errors import TEST_FAILED, escape, exit_codes, print_error
from trunkline.cli.limited_file import name_of, read_limited
from trunkline.cli.output_encoding import print_data
from trunkline.documents.monitors.known_ports import MYSQL_PORT
from trunkline.documents.values.dns_name import normalize_name
from trunkline.documents.values.endpoint import endpoint_type, normalize_endpoint
from trunkline.importers import providers
from trunkline.importers.answers import Check
from trunkline.importers.conversion import Conversion
from trunkline.importers.export import ExportFile, refused
from trunkline.importers.result import MAX_LISTED, result_of
from trunkline.reasons.reason import Reason
from trunkline.runtime.memory import gc_paused

Source = StrEnum("Source", {name: name for name in providers()})  # type: ignore[misc]  # the names are data

_MONITOR = re.compile(r"(http|https|tcp|ping)(?::(\d{1,5}))?")

SOURCES = "; ".join(f"{provider.name}: {provider.title}" for provider in providers().values())


@gc_paused()
def import_export(
    source: Annotated[Source, typer.Argument(metavar="SOURCE", help=SOURCES)],
    files: Annotated[list[Path], typer.Argument(metavar="FILE...", help="What the provider exported; - reads stdin.")],
    zone: Annotated[
        list[str] | None, typer.Option("--zone", help="The zone, if the export does not name it; repeatable.")
    ] = None,
    nameserver: Annotated[
        list[str] | None,
        typer.Option("--nameserver", help="A name server for the NS records, instead of the provider's; repeatable."),
    ] = None,
    monitor: Annotated[
        str,
        typer.Option(
            "--monitor", help="Check servers that the provider does not check: http, https:8443, tcp:22, ping."
        ),
    ] = "",
    strict: Annotated[
        bool, typer.Option("--strict", help="Exit with 11 if clients would get other answers than at the provider.")
    ] = False,
) -> None:
    """Convert what another DNS provider exported to a configuration for `apply`; list what differs.

    For example: trunkline import alidns records.json > gtm.yaml
    """
    with exit_codes():
        zones = _zones(zone)
        name_servers = [_name_server(text) for text in nameserver or ()]
        check = default_check(monitor)
        exports = export_files(files)
        print_warnings(exports)
        conversion = read_export(source.value, exports, zones, check)
        result = result_of(conversion, name_servers)
    configuration = documents_to_yaml(result.config.documents.values())
    messages = list(result.messages(MAX_LISTED))
    all_messages = list(result.messages())
    if messages != all_messages:
        configuration += "".join(map(_comment, all_messages))
        messages.append("the whole listing is in the comments at the end of the configuration")
    print_data(configuration)
    for line in messages:
        print(escape(line), file=sys.stderr)
    if strict and conversion.differences:
        raise typer.Exit(TEST_FAILED)


def _comment(line: str) -> str:
    """A line of YAML. Names in an export may have characters that would end a comment, or that YAML forbids."""
    printable = line if line.isprintable() else line.encode("unicode_escape").decode()
    return f"# {printable}\n"


def export_files(paths: Iterable[Path]) -> list[ExportFile]:
    """The contents of these files. A file that cannot be read is a usage error."""
    try:
        return [ExportFile(name_of(path), read_limited(path)) for path in paths]
    except OSError as error:
        raise typer.BadParameter(f"cannot read {error.filename}: {error.strerror}") from None


def print_warnings(files: Iterable[ExportFile]) -> None:
    """Prints the warnings about the encoding of these files."""
    for file in files:
        for warning in file.warnings:
            print_error(f"warning: {warning}")


def read_export(
    source: str, files: Sequence[ExportFile], zones: Iterable[str] = (), check: Check | None = None
) -> Conversion:
    """Everything in the export of a provider. Raises DocumentError if the files cannot be used at all."""
    provider = providers()[source]
    conversion = Conversion(zones=set(zones), default_check=check)
    try:
        provider.read(files, conversion)
    except ValueError as error:  # outside of any name or object
        raise refused(files[0], str(error), f"export it again: {provider.export}") from None
    conversion.list_unread(provider.no_effect)
    return conversion


def default_check(option: str) -> Check | None:
    """The check for the option --monitor; None if it is empty."""
    if not option:
        return None
    match = _MONITOR.fullmatch(option)
    if match is None:
        raise typer.BadParameter(
            f"{option!r} is not a protocol such as http, https:8443, tcp:22 or ping", param_hint="--monitor"
        )
    protocol, port = match.groups()
    if protocol == "tcp" and port and int(port) == MYSQL_PORT:
        raise typer.BadParameter(str(Reason("mysql_punishes")), param_hint="--monitor")
    port_field = {"port": int(port)} if port else {}
    try:
        return Conversion().check({"name": option.replace(":", " "), "protocol": protocol, **port_field})
    except ValueError as error:
        raise typer.BadParameter(str(error), param_hint="--monitor") from None


def _zones(texts: Sequence[str] | None) -> list[str]:
    try:
        return [normalize_name(text) for text in texts or ()]
    except ValueError as error:
        raise typer.BadParameter(str(error), param_hint="--zone") from None


def _name_server(text: str) -> str:
    """The normalized host name for --nameserver.

    An IP address or a list of names is refused, because it would make a valid NS record that leads nowhere.
    """
    with suppress(ValueError):
        host = normalize_endpoint(text)
        if endpoint_type(host) == "domain":
            return host
    message = f"{text!r} is not a host name such as ns1.example.net; repeat the option for each name server"
    raise typer.BadParameter(message, param_hint="--nameserver")
