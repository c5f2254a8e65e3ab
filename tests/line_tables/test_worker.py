"""The worker process for line table jobs: results, and files on disk."""

import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from subprocess import PIPE

import pytest

from tests.support.generated_files import write_xdb
from tests.support.small_line_table import small_table_in_jobs
from trunkline.documents.line import CustomLine
from trunkline.errors import LayerRefused
from trunkline.line_tables.folder import Folder, InUse
from trunkline.line_tables.generation import read_info, read_layers, read_table
from trunkline.line_tables.jobs import EXIT_NO_RESULT, REQUEST_JSON, RESULT_JSON, JobRequest, JobResult
from trunkline.line_tables.worker import _date, run
from trunkline.lines.catalogue import catalogue
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.lines.table_diff import LineChange

pytestmark = pytest.mark.slow


GOOGLE = "8.8.8.0/24"
"""A network outside mainland China, of no carrier there."""


def changes(result: JobResult) -> tuple[LineChange, ...]:
    assert result.diff
    return result.diff.changes


@pytest.fixture(scope="module", autouse=True)
def small_table() -> Iterator[None]:
    with small_table_in_jobs():
        yield


@pytest.fixture
def folder(tmp_path: Path) -> Folder:
    folder = Folder(tmp_path / "lines")
    folder.save(InUse())
    return folder


def import_list(folder: Folder, text: str, name: str = "mine", **fields: object) -> JobResult:
    """The result of importing a list of networks."""
    job_folder = folder.path.parent / "job_folder"
    job_folder.mkdir(exist_ok=True)
    (job_folder / "list.txt").write_text(text)
    given = {
        "kind": "import",
        "used_lines": sorted(catalogue()),
        "name": name,
        "path": str(job_folder / "list.txt"),
        "file": "list.txt",
        **fields,
    }
    return run(REQUEST_JSON.validate_python(given), folder, job_folder)


def use(folder: Folder, result: JobResult) -> None:
    assert result.generation is not None
    folder.use(InUse(result.generation, folder.in_use().current))


def test_an_import_creates_a_table_with_its_lines(folder: Folder) -> None:
    result = import_list(folder, f"{GOOGLE} cn_telecom_guangdong\n", why="a trial")
    assert (result.format, result.rows, result.violations) == ("cidr", 1, ())
    use(folder, result)
    table = read_table(folder.of(1))
    assert table.find("8.8.8.8").lines[0] == "cn_telecom_guangdong"
    assert table.find("8.8.9.8").lines[0] == "os_namerica_us"
    assert table.version == result.version
    assert (read_info(folder.of(1)).why, read_info(folder.of(1)).layers) == ("a trial", ("mine",))
    assert [(layer.name, layer.source.file) for layer in read_layers(folder.of(1))] == [("mine", "list.txt")]


def test_the_diff_lists_lines_before_and_after(folder: Folder) -> None:
    (change,) = changes(import_list(folder, f"{GOOGLE} unicom\n"))
    assert (change.before[0], change.after[0], change.v4, change.v6) == ("os_namerica_us_west", "unicom", 256, 0)


def test_the_diff_includes_custom_lines_by_as_number(folder: Folder) -> None:
    path = folder.path.parent / "asn.csv"
    path.write_text("8.8.8.0,8.8.8.255,64500,x\n")
    custom_lines = (CustomLine(name="partner", asns=(64500,)),)
    request = JobRequest(
        "import", "numbers", str(path), "asn.csv", dry_run=True, custom_lines=custom_lines, used_lines=("partner",)
    )
    moved = changes(run(REQUEST_JSON.validate_json(REQUEST_JSON.dump_json(request)), folder, folder.path.parent))
    assert [(change.after[0], change.v4) for change in moved if "partner" in change.after] == [("partner", 256)]


def test_a_layer_limited_to_carriers_keeps_as_numbers(folder: Folder) -> None:
    (folder.path.parent / "list.txt").write_text("8.8.8.0,8.8.8.255,64500,x\n")
    path = str(folder.path.parent / "list.txt")
    only = ("carrier", "province", "cloud")
    use(folder, run(JobRequest("import", "asn", path, "asn.csv", only=only, force=True), folder, folder.path.parent))
    partner = CustomLine(name="partner", asns=(64500,))
    assert apply_custom_lines(read_table(folder.of(1)), [partner]).find("8.8.8.8").lines[0] == "partner"


def test_networks_of_custom_lines_do_not_change(folder: Folder) -> None:
    result = import_list(
        folder,
        f"{GOOGLE} unicom\n",
        custom_lines=[{"name": "office", "networks": ["8.8.8.0/25"]}],
        used_lines=[*catalogue(), "office"],
    )
    moves = {change.before[0]: change.after[0] for change in changes(result)}
    assert moves == {"office": "office", "os_namerica_us_west": "unicom"}


def test_a_dry_run_writes_nothing(folder: Folder) -> None:
    result = import_list(folder, f"{GOOGLE} unicom\n", dry_run=True)
    assert result.generation is None
    assert changes(result)
    assert not folder.of(1).exists()


def test_the_guards_refuse_a_table_in_which_a_carrier_loses_its_addresses(folder: Folder) -> None:
    result = import_list(folder, "0.0.0.0/0 unicom\n")
    assert result.generation is None
    assert "telecom would keep 0.0 %" in " ".join(result.violations)
    assert not folder.of(1).exists()
    nonetheless = import_list(folder, "0.0.0.0/0 unicom\n", force=True)
    assert (nonetheless.generation, nonetheless.violations) == (1, result.violations)


def test_an_import_may_change_a_small_carrier_with_a_notice(folder: Folder) -> None:
    cstnet = "159.226.0.0/16 telecom\n124.16.0.0/15 telecom\n210.72.0.0/17 telecom\n210.75.0.0/16 telecom\n"
    result = import_list(folder, cstnet, dry_run=True)
    assert result.violations == ()
    assert [notice.split(" would ")[0] for notice in result.notices] == ["cstnet"]


def test_a_resolver_that_was_wrong_before_does_not_block_an_import(folder: Folder) -> None:
    use(folder, import_list(folder, "202.96.128.86 unicom\n", force=True))
    assert import_list(folder, f"{GOOGLE} unicom\n", "another").violations == ()


def test_a_list_that_moves_a_known_resolver_to_another_province_is_refused(folder: Folder) -> None:
    result = import_list(folder, "240e:5b::/32 cn_telecom_beijing\n")
    (violation,) = result.violations
    assert all(word in violation for word in ("240e:5b::6666", "beijing", "jiangsu"))
    assert result.generation is None


def test_the_wrong_provinces_of_ip2region_are_left_out(folder: Folder, tmp_path: Path) -> None:
    provinces = {"240e:5b": "北京市", "240e:212": "湖北省", "240e:3b0": "北京市", "240e:400": "湖南省"}
    rows = [(f"{block}::", f"{block}:ffff::", f"中国|{name}|0|电信|CN") for block, name in provinces.items()]
    write_xdb(tmp_path / "v6.xdb", rows, version=3, family=6)
    result = run(JobRequest("import", "places", str(tmp_path / "v6.xdb"), only=("province",)), folder, tmp_path)
    table = read_table(folder.of(1))
    lines = [table.find(f"{block}::6666").lines[0] for block in provinces]
    assert lines == ["cn_telecom_jiangsu", "cn_telecom_jilin", "telecom", "cn_telecom_hunan"]
    of_beijing, of_resolver = result.notices
    assert "Beijing is ignored" in of_beijing
    assert "240e:212::6666" in of_resolver


def test_removing_a_layer_restores_the_lines_below_it(folder: Folder) -> None:
    use(folder, import_list(folder, f"{GOOGLE} unicom\n"))
    use(folder, run(JobRequest("remove", "mine"), folder, folder.path))
    assert read_table(folder.of(2)).find("8.8.8.8").lines[0] == "os_namerica_us_west"
    assert read_info(folder.of(2)).layers == ()


def test_a_layer_limited_to_countries_changes_no_carrier(folder: Folder) -> None:
    use(folder, import_list(folder, f"{GOOGLE} cn_telecom_guangdong\n", only=["country"]))
    assert read_table(folder.of(1)).find("8.8.8.8").lines == ("internal", "default")


def test_a_layer_named_like_an_embedded_one_replaces_it(folder: Folder) -> None:
    result = import_list(folder, f"{GOOGLE} unicom\n", "asn", force=True)
    assert any("telecom would keep" in violation for violation in result.violations)
    table = read_table(folder.of(1))
    assert table.find("8.8.8.8").lines[0] == "unicom"
    assert table.find("202.96.128.86").lines[0] == "internal"
    assert table.find("240e::1").lines[0] == "telecom"


def test_diff_of_named_tables(folder: Folder) -> None:
    use(folder, import_list(folder, f"{GOOGLE} unicom\n"))
    forth, back = (
        run(JobRequest("diff", old=old, new=new, used_lines=("unicom",)), folder, folder.path) for old, new in PAIRS
    )
    assert [(change.before, change.after) for change in changes(forth)] == [((), ("unicom",))]
    assert [(change.before, change.after) for change in changes(back)] == [(("unicom",), ())]


PAIRS = (("previous", "current"), ("current", "embedded"))


def test_diff_needs_a_previous_table(folder: Folder) -> None:
    with pytest.raises(LayerRefused, match="no previous table"):
        run(JobRequest("diff", old="previous", new="current"), folder, folder.path)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("8.8.8.0/24 nowhere\n", "list.txt:1: .*nowhere"),
        ("8.8.8.8/33 unicom\n", "list.txt:1: "),
        ("8.8.8.0/24 os_asia\n", "list.txt:1: "),
        ("", "list.txt: "),
    ],
)
def test_an_invalid_file_is_refused_with_its_line_number(folder: Folder, text: str, message: str) -> None:
    with pytest.raises(LayerRefused, match=message):
        import_list(folder, text, format="cidr")
    assert not folder.of(1).exists()


@pytest.mark.parametrize(
    ("made", "day"),
    [(0.0, "2026-01-02"), (1_700_000_000.0, "2023-11-14"), (1_900_000_000.0, "2026-01-02"), (7.0, "2026-01-02")],
    ids=["no date", "valid date", "in the future", "implausibly old"],
)
def test_the_date_of_a_layer(made: float, day: str) -> None:
    assert _date(made, 1_767_312_000.0) == day


def test_line_option_is_refused_for_a_format_that_names_lines(folder: Folder) -> None:
    with pytest.raises(LayerRefused, match="names the lines itself"):
        import_list(folder, "8.8.8.0\t8.8.8.255\t4134\tUS\tCHINANET\n", line="unicom")


def test_an_unknown_format_is_refused(folder: Folder) -> None:
    with pytest.raises(LayerRefused, match="there is no format zip"):
        import_list(folder, GOOGLE, format="zip")


@contextmanager
def running_worker(folder: Folder, job_folder: Path, request: JobRequest) -> Iterator[subprocess.Popen[str]]:
    """A worker process with open standard input."""
    job_folder.mkdir(exist_ok=True)
    (job_folder / "request.json").write_bytes(REQUEST_JSON.dump_json(request))
    command = [sys.executable, "-m", "trunkline.line_tables.worker", str(folder.path), str(job_folder)]
    with subprocess.Popen(command, stdin=PIPE, stdout=PIPE, text=True) as process:
        yield process


def run_process(folder: Folder, job_folder: Path, request: JobRequest) -> tuple[list[dict[str, object]], JobResult]:
    with running_worker(folder, job_folder, request) as process:
        assert process.stdout
        steps = [json.loads(line) for line in process.stdout]
    return steps, RESULT_JSON.validate_json((job_folder / "result.json").read_bytes())


def test_the_process_prints_its_steps_and_writes_its_result(folder: Folder, tmp_path: Path) -> None:
    (tmp_path / "list.txt").write_text(f"{GOOGLE} unicom\n")
    steps, result = run_process(
        folder, tmp_path / "w", JobRequest("import", "a", path=str(tmp_path / "list.txt"), file="list.txt")
    )
    assert [step["step"] for step in steps][-3:] == ["composing", "comparing", "writing"]
    assert result.generation == 1


def test_the_process_writes_why_a_file_was_refused(folder: Folder, tmp_path: Path) -> None:
    (tmp_path / "list.txt").write_text("nothing that anybody knows\n")
    _, result = run_process(
        folder, tmp_path / "w", JobRequest("import", "a", path=str(tmp_path / "list.txt"), file="list.txt")
    )
    assert "list.txt" in result.error


def test_the_process_ends_when_its_standard_input_is_closed(folder: Folder, tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "list.txt")
    with running_worker(folder, tmp_path / "w", JobRequest("import", "a", path=str(tmp_path / "list.txt"))) as process:
        assert process.stdin
        with (tmp_path / "list.txt").open("wb"):  # opened when the process opens it too, which then waits
            process.stdin.close()
            assert process.wait(60) == -signal.SIGIO
    assert not (tmp_path / "w" / "result.json").exists()


def test_the_exit_code_reports_a_result_that_cannot_be_written(folder: Folder, tmp_path: Path) -> None:
    (tmp_path / "list.txt").write_text(f"{GOOGLE} unicom\n")
    (tmp_path / "w" / "result.new").mkdir(parents=True)
    with running_worker(
        folder, tmp_path / "w", JobRequest("import", "a", path=str(tmp_path / "list.txt"), dry_run=True)
    ) as process:
        assert process.wait(60) == EXIT_NO_RESULT


def test_an_update_of_the_western_us_needs_a_file_that_knows_states(folder: Folder) -> None:
    with pytest.raises(LayerRefused, match="use a database of cities"):
        import_list(folder, "128.59.0.0,128.59.0.255,US\n", "western_us", format="csv")
    use(folder, import_list(folder, "128.59.0.0,128.59.0.255,US,Oregon\n", "western_us", format="csv"))
    table = read_table(folder.of(1))
    assert [table.find(client).lines[0] for client in ("128.59.0.1", "8.8.8.8")] == [
        "os_namerica_us_west",
        "os_namerica_us",
    ]


def test_countries_stay_divided_until_the_layer_is_removed(folder: Folder) -> None:
    def lines_after(request: JobRequest) -> set[str]:
        use(folder, run(request, folder, folder.path))
        return read_table(folder.of(folder.in_use().current)).matched.keys() & {texas, tokyo}

    texas, tokyo = "os_namerica_us_tx", "os_asia_jp_13"
    use(folder, import_list(folder, f"{GOOGLE} unicom", "states"))
    with pytest.raises(LayerRefused, match="another --name"):
        lines_after(JobRequest("divide", countries=("US",)))
    assert lines_after(JobRequest("remove", "states")) == set()
    assert lines_after(JobRequest("divide", countries=("US",))) == {texas}
    assert lines_after(JobRequest("compose")) == {texas}
    assert lines_after(JobRequest("divide", countries=("JP",))) == {texas, tokyo}
    assert run(JobRequest("divide", countries=("JP",)), folder, folder.path).generation is None
    with pytest.raises(LayerRefused, match="has the divided countries"):
        import_list(folder, f"{GOOGLE} unicom", "states")
    assert lines_after(JobRequest("remove", "states")) == set()
