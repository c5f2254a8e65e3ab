"""Files that no node accepts are refused at once, with the limit and what to do."""

from http.client import HTTPConnection
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from tests.support.node_process import NodeProcess
from trunkline.cli.commands.check import check_paths
from trunkline.cli.files import read_paths
from trunkline.client import Client
from trunkline.documents.pool import Address
from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.errors import DocumentError

SIZE = str(MAX_BODY + 1)
STOPPED = "gtm.yaml:102: pool p100: reading stops here, after 100 problems"


@pytest.mark.parametrize("name", ["gtm.yaml", "gtm.json", "example.com.zone"])
def test_a_file_above_the_limit_is_refused(tmp_path: Path, name: str) -> None:
    file = tmp_path / name
    with file.open("wb") as sparse:
        sparse.truncate(1 << 40)
    with pytest.raises(DocumentError) as refused:
        read_paths([file])
    assert str(refused.value) == (
        f"{file}: has more than 64 MiB (split it into several files, and apply one after the other)"
    )


def test_an_included_file_above_the_limit_is_refused(tmp_path: Path) -> None:
    (tmp_path / "example.com.zone").write_text("@ 60 NS ns.example.net.\n$INCLUDE more\n")
    with (tmp_path / "more").open("wb") as sparse:
        sparse.truncate(MAX_BODY + 1)
    with pytest.raises(DocumentError, match="more: has more than 64 MiB"):
        read_paths([tmp_path / "example.com.zone"])


@pytest.mark.slow
def test_documents_above_the_limit_are_not_sent() -> None:
    large = Address.model_construct(name="a", endpoint="192.0.2.1", remark="x" * MAX_BODY)
    with Client("http://127.0.0.1:1") as client, pytest.raises(DocumentError, match="apply fewer files at a time"):
        client.apply([large])


@pytest.mark.parametrize("path", ["/v1/apply", "/v1/plan", "/v1/rename", "/v1/line_table/test"])
def test_a_request_above_the_limit_is_refused_before_its_body(node: NodeProcess, gtm: Client, path: str) -> None:
    connection = HTTPConnection(*node.url.removeprefix("http://").split(":"))
    connection.putrequest("POST", path)
    for name, value in {
        "Authorization": f"Bearer {node.token}",
        "Idempotency-Key": "a",
        "Content-Length": SIZE,
    }.items():
        connection.putheader(name, value)
    connection.endheaders()
    response = connection.getresponse()
    assert response.status == 413
    assert b"more than 67,108,864 bytes (64 MiB)" in response.read()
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
