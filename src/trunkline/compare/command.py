"""The command compare: its options and its exit code."""

from contextlib import suppress
from dataclasses import asdict, replace
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from trunkline.cli.errors import EXIT_CODE_OF, TEST_FAILED, warn_of_unused
from trunkline.cli.progress import progress_bar
from trunkline.cli.session import Session
from trunkline.compare.comparer import Comparer, Options
from trunkline.compare.exported import SOURCES, read_exported
from trunkline.compare.other_server import ServerAddress
from trunkline.compare.report import report
from trunkline.compare.result import Comparison
from trunkline.compare.watch import watch
from trunkline.documents.values.dns_name import normalize_name
from trunkline.errors import OtherServerFailed

Source = StrEnum("Source", {name: name for name in SOURCES})  # type: ignore[misc]  # the names are data

MINUTES = 10


def compare(
    session: Session,
    zone: Annotated[str, typer.Argument(help="The zone, such as example.com.", show_default=False)],
    server: Annotated[
        str,
        typer.Option(
            "--with", metavar="SERVER", help="The other name server, a name or address with an optional :PORT."
        ),
    ],
    files: Annotated[
        list[Path] | None,
        typer.Option(
            "--export",
            metavar="FILE",
            help="Also compare all names and lines of the provider's export, or of a zone file; can be repeated.",
        ),
    ] = None,
    source: Annotated[
        Source | None, typer.Option("--source", help="The format of the export. Default: it is detected.")
    ] = None,
    lines: Annotated[
        list[str] | None,
        typer.Option(
            "--line", help="Only this line; can be repeated. Default: all in use, three carriers and six continents."
        ),
    ] = None,
    rate: Annotated[
        int | None,
        typer.Option(
            "--rate",
            min=1,
            max=1000,
            help="Queries a second to the other server. Default: 20, rising to 100 for zones of 200 names.",
        ),
    ] = None,
    draws: Annotated[
        int | None,
        typer.Option(
            "--draws",
            min=1,
            max=1000,
            help="How often each answer is queried. Default: 50, falling to 10 for large zones.",
        ),
    ] = None,
    repeats: Annotated[
        bool, typer.Option("--watch", help="Repeat it until Ctrl-C, and print when differences begin and end.")
    ] = False,
    minutes: Annotated[int, typer.Option("--every", min=1, help="With --watch: minutes between two rounds.")] = MINUTES,
) -> None:
    """Compare the answers of another name server with those of this node, for a client on each line.

    Ends with exit code 11 if any differ, or else with 13 if the other server left queries unanswered.

    For example: trunkline compare example.com --with ns1.provider.example --export records.json
    """
    try:
        zone = normalize_name(zone)
    except ValueError as error:
        raise typer.BadParameter(str(error), param_hint="ZONE") from None
    if source and not files:
        raise typer.BadParameter("it is the format of the files in --export, which is missing", param_hint="--source")
    if not repeats:
        warn_of_unused("without --watch", {"--every": minutes != MINUTES})
    exported = read_exported(files, source.value if source else None, zone) if files else None
    options = Options(zone, ServerAddress.resolve(server), lines or (), exported, rate, draws)

    def compare_once() -> Comparison:
        with progress_bar("comparing") as progress:
            return Comparer(session.client, options).compare(progress)

    def compare_at_present_address() -> Comparison:
        nonlocal options
        with suppress(typer.BadParameter):  # if the resolver fails, the last address is the best guess
            options = replace(options, server=ServerAddress.resolve(server))
        return compare_once()

    if repeats:
        watch(compare_at_present_address, server, minutes * 60)
    comparison = compare_once()
    session.print(asdict(comparison), report(comparison, server))
    if comparison.differences:
        raise typer.Exit(TEST_FAILED)
    if comparison.unanswered:
        raise typer.Exit(EXIT_CODE_OF[OtherServerFailed])
