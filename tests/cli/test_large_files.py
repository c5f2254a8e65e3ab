"""Files that no node accepts are refused at once, with the limit and what to do."""

from http.client import HTTPConnection
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from tests.support.node_process import NodeProcess
from trunkline.cli.commands.check import check_paths
from trunkline.cli.files import read_paths
from trunkline.client import Client, request_size
from trunkline.documents.pool import Address
from trunkline.documents.reading.text_length import MAX_BODY, MAX_WRITE
from trunkline.documents.zones.zone_file import write_zone_file
from trunkline.errors import DocumentError

IN_PARTS = "split it into several files, and apply one after the other"
SPLIT = "split the zone example.com into delegated zones, and apply one after the other"
STOPPED = "gtm.yaml:102: pool p100: reading stops here, after 100 problems"


@pytest.mark.parametrize(
    ("name", "remedy"), [("gtm.yaml", IN_PARTS), ("gtm.json", IN_PARTS), ("example.com.zone", SPLIT)]
)
def test_a_file_above_the_limit_is_refused(tmp_path: Path, name: str, remedy: str) -> None:
    file = tmp_path / name
    with file.open("wb") as sparse:
        sparse.truncate(1 << 40)
    with pytest.raises(DocumentError) as refused:
        read_paths([file])
    assert str(refused.value) == f"{file}: has more than 64 MiB ({remedy})"


def test_an_included_file_above_the_limit_is_refused(tmp_path: Path) -> None:
    (tmp_path / "example.com.zone").write_text("@ 60 NS ns.example.net.\n$INCLUDE more\n")
    with (tmp_path / "more").open("wb") as sparse:
        sparse.truncate(MAX_BODY + 1)
    with pytest.raises(DocumentError, match=f"more: has more than 64 MiB .{SPLIT}"):
        read_paths([tmp_path / "example.com.zone"])


@pytest.mark.slow
def test_documents_above_the_limit_are_not_sent() -> None:
    large = Address.model_construct(name="a", endpoint="192.0.2.1", remark="x" * MAX_WRITE)
    with Client("http://127.0.0.1:1") as client, pytest.raises(DocumentError, match="apply fewer files at a time"):
        client.apply([large])


@pytest.mark.parametrize("entry", ["$GENERATE 1-1000001 a$ A 192.0.2.1", f"$GENERATE 1-900000 a$ TXT {'x' * 100}"])
def test_a_zone_above_the_limits_is_named(tmp_path: Path, entry: str) -> None:
    (tmp_path / "example.com.zone").write_text(f"$TTL 60\n{entry}\n")
    with pytest.raises(DocumentError, match=SPLIT):
        read_paths([tmp_path / "example.com.zone"])


def test_a_zone_that_is_too_large_with_absolute_names_is_sent_with_relative_ones(run: Run, gtm: Client, monkeypatch):
    names = ["www", "A.b", "*", "x.example.com", "example.com", "a\\.", "a\\@b", "up.EXAMPLE.com."]
    Path("example.com.zone").write_text("$TTL 60\n@ NS ns.example.net.\n" + "".join(f"{n} TXT x\n" for n in names))
    (parsed,) = read_paths([Path("example.com.zone")])
    monkeypatch.setattr(request_size, "MAX_BODY", 100)
    assert run("apply", "example.com.zone").exit_code == 0
    assert gtm.get("zone", "example.com").body["records"][1]["name"] == "www"
    assert gtm.get_zone_file("example.com") == write_zone_file(parsed.document)
    assert "no changes" in run("apply", "example.com.zone").stdout


def test_a_zone_that_is_too_large_for_a_request_is_named(run: Run, monkeypatch):
    Path("example.com.zone").write_text("$TTL 60\n@ NS ns.example.net.\n$GENERATE 1-100 a$ TXT x\n")
    monkeypatch.setattr(request_size, "MAX_WRITE", 1000)
    assert SPLIT in run("apply", "example.com.zone").stderr


@pytest.mark.slow
def test_only_a_token_that_may_write_sends_more_than_a_file_may_have(node: NodeProcess, gtm: Client) -> None:
    sections = {"zones": [{"name": "example.com", "remark": "x" * MAX_BODY}]}
    with pytest.raises(DocumentError, match="67,108,864 characters"):
        gtm.plan(sections)
    with (
        Client(node.url, gtm.create_token("reader", role="viewer").secret) as viewer,
        pytest.raises(DocumentError) as refused,
    ):
        viewer.plan(sections)
    assert [problem.reason.code for problem in refused.value.problems] == ["zone_too_large", "larger_for_writers"]


@pytest.mark.parametrize(
    ("path", "limit"),
    [
        ("/v1/apply", MAX_WRITE),
        ("/v1/plan", MAX_WRITE),
        ("/v1/replication/writes", MAX_WRITE),
        ("/v1/rename", MAX_BODY),
        ("/v1/line_table/test", MAX_BODY),
    ],
)
def test_a_request_above_the_limit_is_refused_before_its_body(node: NodeProcess, gtm: Client, path, limit) -> None:
    connection = HTTPConnection(*node.url.removeprefix("http://").split(":"))
    connection.putrequest("POST", path)
    for name, value in {
        "Authorization": f"Bearer {node.token}",
        "Idempotency-Key": "a",
        "Content-Length": str(limit + 1),
    }.items():
        connection.putheader(name, value)
    connection.endheaders()
    response = connection.getresponse()
    assert response.status == 413
    assert f"more than {limit:,} bytes ({limit >> 20} MiB)" in response.read().decode()
    connection.close()


@pytest.fixture
def missing_addresses(tmp_path: Path) -> Path:
    pools = [f"- {{name: p{number:03}, addresses: [a{number}]}}\n" for number in range(150)]
    file = tmp_path / "gtm.yaml"
    file.write_text("pools:\n" + "".join(pools))
    return file


def test_check_lists_only_the_first_problems_between_objects(missing_addresses: Path) -> None:
    with pytest.raises(DocumentError) as refused:
        check_paths([missing_addresses], None, known_lines=(), warn_of_lines=lambda config: (), as_json=False)
    lines = str(refused.value).splitlines()
    assert (len(lines), STOPPED in lines[-1]) == (101, True)


@pytest.mark.parametrize("command", ["plan", "apply"])
def test_a_node_lists_only_the_first_problems_between_objects(run: Run, command: str, missing_addresses: Path) -> None:
    lines = run(command, str(missing_addresses)).stderr.splitlines()
    assert (len(lines), STOPPED in lines[-1]) == (101, True)
