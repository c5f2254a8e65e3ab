"""The command `trunkline lines fetch-provinces`: imports the provinces of ip2region, and nothing else of it."""

import shutil
from collections.abc import Container, Iterable, Mapping
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Annotated

import typer
from rich.text import Text

from trunkline.cli.commands.line_table_jobs import DryRun, Force, change_options, follow
from trunkline.cli.downloads import download
from trunkline.cli.options import Reason as ReasonOption
from trunkline.cli.output import Output
from trunkline.cli.progress import progress_bar
from trunkline.cli.session import Session
from trunkline.client import line_table
from trunkline.errors import LayerRefused
from trunkline.line_tables.xdb_header import HEADER_BYTES, read_xdb_header
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.line_table import FETCHED_PROVINCES, TableCoverage, TableStatus

IP2REGION_URLS = (
    "https://raw.githubusercontent.com/lionsoul2014/ip2region/master/data/ip2region_v4.xdb",
    "https://raw.githubusercontent.com/lionsoul2014/ip2region/master/data/ip2region_v6.xdb",
)


def fetch_provinces(
    session: Session,
    from_file: Annotated[
        list[Path] | None,
        typer.Option(exists=True, dir_okay=False, help="Use this xdb file, without a download; repeat it for IPv6."),
    ] = None,
    from_url: Annotated[
        list[str] | None,
        typer.Option(help="Download this xdb file; repeat it for IPv6. Default: ip2region's two files on GitHub."),
    ] = None,
    dry_run: DryRun = False,
    force: Force = False,
    reason: ReasonOption = "",
) -> None:
    """Download ip2region, and add its provinces to the line table, for IPv4 and IPv6. Carriers stay as they are.

    For example: trunkline lines fetch-provinces --from-file ip2region_v4.xdb --from-file ip2region_v6.xdb
    """
    table = session.client.line_table()  # before the download, which is in vain without a node
    urls = from_url or (() if from_file else IP2REGION_URLS)
    query = {"name": FETCHED_PROVINCES, "format": "xdb", "only": ["province"], **change_options(dry_run, force, reason)}
    with TemporaryDirectory() as folder:
        with progress_bar() as progress:
            downloads = [download(url, Path(folder), progress) for url in urls]
        files = _by_family([*(from_file or ()), *downloads])
        if not force:
            _refuse_loss(table, files)
        query["file"] = ", ".join(file.name[:90] for file in files.values())
        joined = _joined(files.values(), Path(folder) / "joined.xdb")
        result = follow(session, partial(line_table.import_file, session.client, joined, query))
    if not (session.as_json or dry_run or result.waits):
        coverage = session.client.coverage()
        session.print(coverage, render_known_provinces(coverage))


def render_known_provinces(coverage: TableCoverage) -> Output:
    """A line for each large carrier."""
    for known in coverage.provinces:
        shares = f"{100 * known.v4_share:.1f} % of IPv4, {100 * known.v6_share:.1f} % of IPv6"
        yield Text(f"provinces known for {known.carrier}: {shares}")


def _by_family(files: Iterable[Path]) -> Mapping[int, Path]:
    """The files by their address family, IPv4 first; raises LayerRefused."""
    by_family: dict[int, Path] = {}
    for file in files:
        family = _family_of(file)
        if family in by_family:
            raise LayerRefused(file.name, Reason("xdb_family_twice", family=family, file=by_family[family].name))
        by_family[family] = file
    return dict(sorted(by_family.items()))


def _family_of(file: Path) -> int:
    """The address family of a whole xdb file. Raises LayerRefused for any other file, such as a proxy's error page."""
    try:
        with file.open("rb") as content:
            header = read_xdb_header(content.read(HEADER_BYTES))
    except ValueError as error:
        cause = reason_of(error)
    else:
        size = file.stat().st_size
        line_table.check_size(file.name, size)
        if size == header.end:
            return header.family
        cause = Reason("import_incomplete" if size < header.end else "xdb_trailing_data")
    raise LayerRefused(file.name, Reason("xdb_damaged", cause=cause).with_remedy(Reason("give_xdb_files")))


def _refuse_loss(table: TableStatus, families: Container[int]) -> None:
    """Raises LayerRefused if the layer that will be replaced has an address family that the new files lack."""
    for layer in table.layers:
        if layer.name != FETCHED_PROVINCES:
            continue
        for family, range_count in ((4, layer.v4_ranges), (6, layer.v6_ranges)):
            has_data = range_count > 1  # a family without data is one range
            if has_data and family not in families:
                raise LayerRefused(Reason("xdb_family_missing", family=family))


def _joined(files: Iterable[Path], path: Path) -> Path:
    """Writes the files into one. As one layer, they are imported and rolled back together."""
    with path.open("wb") as target:
        for file in files:
            with file.open("rb") as source:
                shutil.copyfileobj(source, target)
    return path
