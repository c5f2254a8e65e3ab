"""The command import: converts the export of another provider to a configuration."""

from __future__ import annotations

import re
import sys
from collections.abc import Sequence
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from trunkline.cli.errors import escape, exit_codes
from trunkline.cli.export import sections_to_yaml
from trunkline.cli.files import documents_of
from trunkline.cli.limited_file import name_of, read_limited
from trunkline.cli.output import count
from trunkline.documents.check import check
from trunkline.documents.config import Config
from trunkline.documents.dns_name import normalize_name
from trunkline.documents.reading.decode import decode_text
from trunkline.documents.reading.read import read_data
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.lines.catalogue import published_codes
from trunkline.providers import providers
from trunkline.providers.conversion import Body, Conversion
from trunkline.providers.export import ExportFile
from trunkline.runtime.memory import gc_paused

Source = StrEnum("Source", {name: name for name in providers()})  # type: ignore[misc]  # the names are data

_MONITOR = re.compile(r"(http|https|tcp|ping)(?::(\d{1,5}))?")
_RECORDS = re.compile(r"records\.(\d+)\b")

SOURCES = "; ".join(f"{provider.name}: {provider.title}" for provider in providers().values())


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
) -> None:
    """Convert what another DNS provider exported to a configuration for `apply`; list what needs a decision.

    For example: trunkline import alidns records.json > gtm.yaml
    """
    with exit_codes():
        zones = {normalize_name(name) for name in zone or ()}
        name_servers = tuple(normalize_name(name) for name in nameserver or ())
        conversion = Conversion(zones, name_servers)
        if monitor:
            conversion.monitor = conversion.add_monitor(_monitor(monitor))
        texts = [ExportFile(name_of(file), decode_text(read_limited(file))) for file in files]
        providers()[source.value].read(texts, conversion)
        print(_convert(conversion), end="")


@gc_paused()
def _convert(conversion: Conversion) -> str:
    """The configuration as YAML. Prints the summary as a message."""
    sections = {name: [*bodies] for name, bodies in conversion.sections().items()}
    _leave_out_invalid(sections.get("zones", []), conversion)
    text = sections_to_yaml(sections)
    config = Config.of(documents_of(read_data(sections, "the result")))
    if problems := check(config, published_codes()):
        raise DocumentError(problems)
    _print_summary(config, conversion)
    return text


def _leave_out_invalid(zones: Sequence[Body], conversion: Conversion) -> None:
    """Removes records that cannot be served, such as those of a type that only the provider knows."""
    for zone in zones:
        invalid: dict[int, Problem] = {}
        for problem in _zone_problems(zone):
            if match := _RECORDS.search(f"{problem.place}.{problem.field}"):
                invalid[int(match[1])] = problem
        for index, problem in invalid.items():
            record_set = zone["records"][index]
            name = zone["name"] if record_set["name"] == "@" else f"{record_set['name']}.{zone['name']}"
            record = f"{record_set['type']} {record_set['data'][0]}"
            conversion.decide(name, f"{record} is left out: {problem.reason.parts[0]}")
        zone["records"] = [record_set for index, record_set in enumerate(zone["records"]) if index not in invalid]


def _zone_problems(body: Body) -> Sequence[Problem]:
    try:
        (parsed,) = read_data({"zones": [body]})
    except DocumentError as error:
        return error.problems
    assert isinstance(parsed.document, Zone)
    return [Problem("", problem.field, problem.reason) for problem in parsed.document.contents.problems]


def _print_summary(config: Config, conversion: Conversion) -> None:
    sets = sum(len(zone.records) for zone in config.zones.values())
    domains = [*config.access_domains.values()]
    pool_refs = [ref for domain in domains for ref in domain.pools]
    lines = {line for ref in pool_refs for line in ref.lines}
    parts = count(sets, "record set"), count(len(domains), "access domain"), count(len(lines), "line")
    print(", ".join(parts), file=sys.stderr)
    if conversion.decisions:
        print(f"{len(conversion.decisions):,} to look at:", file=sys.stderr)
    for decision in conversion.decisions:
        print(escape(f"  {decision.name}  {decision.text}"), file=sys.stderr)


def _monitor(option: str) -> Body:
    match = _MONITOR.fullmatch(option)
    if match is None:
        raise typer.BadParameter(
            f"{option!r} is not a protocol such as http, https:8443, tcp:22 or ping", param_hint="--monitor"
        )
    protocol, port = match.groups()
    body: Body = {"name": option.replace(":", " "), "protocol": protocol}
    if port:
        body["port"] = int(port)
    return body
