"""The command `lines fetch-provinces`, with files from a local web server."""

import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from tests.support.generated_files import write_xdb
from trunkline.client import Client

# The files name a wrong carrier for these networks of China Mobile.
IPV4 = ("117.173.0.0", "117.173.255.255", "中国|四川省|成都市|联通|CN")
IPV6 = ("2409:8a62::", "2409:8a62:ffff:ffff:ffff:ffff:ffff:ffff", "中国|四川|成都|联通|CN")


class _Files(SimpleHTTPRequestHandler):
    def log_message(self, format: str, *arguments: object) -> None:
        """Logs nothing."""


@pytest.fixture
def web(tmp_path: Path) -> Iterator[str]:
    """Serves the folder in which the commands run."""
    write_xdb(tmp_path / "v4.xdb", [IPV4], version=3)
    content = write_xdb(tmp_path / "v6.xdb", [IPV6], version=3, family=6).read_bytes()
    (tmp_path / "cut.xdb").write_bytes(content[:-1])
    (tmp_path / "page.xdb").write_text("<html>Sign in to use this network</html>")
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(_Files, directory=tmp_path)) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()
        thread.join()


def best_lines(gtm: Client) -> list[str]:
    return [gtm.lines_of(first).lines[0] for first, _, _ in (IPV4, IPV6)]


@pytest.mark.slow
def test_provinces_of_both_families_are_one_change_that_leaves_carriers_alone(run: Run, gtm: Client, web: str) -> None:
    assert best_lines(gtm) == ["mobile", "mobile"]
    ended = run("lines", "fetch-provinces", "--from-file", "v6.xdb", "--from-url", f"{web}/v4.xdb")
    assert ended.exit_code == 0, ended.output
    try:
        assert best_lines(gtm) == ["cn_mobile_sichuan", "cn_mobile_sichuan"]
        assert "v4.xdb, v6.xdb: 2 rows" in ended.stdout
        (known,) = gtm.coverage("cn_mobile_sichuan").provinces
        assert f"provinces known for mobile: {100 * known.v4_share:.1f} % of IPv4" in ended.stdout

        ended = run("lines", "fetch-provinces", "--from-file", "v4.xdb")
        assert ended.exit_code == 3
        assert "the provinces for IPv6 that were fetched earlier would be lost" in ended.stderr
    finally:
        gtm.json("POST", "/v1/line_table/rollback")
    assert best_lines(gtm) == ["mobile", "mobile"]


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("second", "message"),
    [
        ("missing.xdb", "missing.xdb: the download failed: HTTP 404"),
        ("cut.xdb", "cut.xdb: it is damaged, or not an xdb file: it is incomplete"),
        ("page.xdb", "page.xdb: it is damaged, or not an xdb file"),
        ("v4.xdb", "v4.xdb: it is for IPv4, like v4.xdb"),
    ],
)
def test_nothing_is_imported_if_the_second_file_fails(
    run: Run, gtm: Client, web: str, second: str, message: str
) -> None:
    jobs = gtm.json("GET", "/v1/line_table/acts")
    ended = run("lines", "fetch-provinces", "--from-url", f"{web}/v4.xdb", "--from-url", f"{web}/{second}")
    assert ended.exit_code == 3
    assert message in " ".join(ended.stderr.split())
    assert gtm.json("GET", "/v1/line_table/acts") == jobs
