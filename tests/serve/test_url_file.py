"""The file in the state folder by which the command line finds the running node."""

import os
from pathlib import Path

import pytest
from structlog.testing import capture_logs

from tests.support.waiting import wait_until
from trunkline.cli.node_address import URL_FILE, running_node_url
from trunkline.serve import url_file
from trunkline.serve.url_file import UrlFile, local_url

FIRST = "http://127.0.0.1:8300"
SECOND = "http://127.0.0.1:9300"


pytestmark = pytest.mark.anyio


async def wait_for_url(state: Path, url: str) -> None:
    await wait_until(lambda: running_node_url(state) == url)


def modes(folder: Path) -> dict[str, int]:
    """The files in a folder with their modes."""
    return {file.name: file.stat().st_mode & 0o777 for file in folder.iterdir()}


@pytest.mark.parametrize(
    ("http", "url"),
    [
        (("127.0.0.1", 8300), FIRST),
        (("0.0.0.0", 8300), FIRST),
        (("::", 8300), "http://[::1]:8300"),
        (("192.0.2.1", 80), "http://192.0.2.1:80"),
    ],
)
def test_url_is_reachable_from_the_same_machine(http: tuple[str, int], url: str) -> None:
    assert local_url(http) == url


async def test_file_exists_while_the_node_runs_and_is_readable(tmp_path: Path) -> None:
    assert running_node_url(tmp_path) is None
    async with UrlFile(tmp_path, FIRST).written():
        await wait_for_url(tmp_path, FIRST)
        assert modes(tmp_path) == {URL_FILE: 0o644}
    assert modes(tmp_path) == {}


async def test_a_second_node_waits_until_the_first_has_ended(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(url_file, "RETRY_DELAY", 0.01)
    second = UrlFile(tmp_path, SECOND)
    async with second.written():
        await wait_for_url(tmp_path, SECOND)
        with capture_logs() as log:
            async with UrlFile(tmp_path, FIRST).written():
                await wait_until(lambda: any("another node uses the state folder" in line["event"] for line in log))
                assert running_node_url(tmp_path) == SECOND
        assert running_node_url(tmp_path) == SECOND, "a node removes only its own file"


async def test_file_of_a_killed_node_is_ignored_and_replaced(tmp_path: Path) -> None:
    (tmp_path / URL_FILE).write_text(f"{FIRST}\n")
    assert running_node_url(tmp_path) is None
    async with UrlFile(tmp_path, SECOND).written():
        await wait_for_url(tmp_path, SECOND)


async def test_file_stays_valid_during_a_hot_upgrade(tmp_path: Path) -> None:
    old = UrlFile(tmp_path, FIRST)
    async with old.written():
        await wait_for_url(tmp_path, FIRST)
        assert old.lock is not None
        new = UrlFile(tmp_path, FIRST, os.dup(old.lock))  # as a process inherits it
    assert running_node_url(tmp_path) == FIRST
    async with new.written():
        assert running_node_url(tmp_path) == FIRST
    assert running_node_url(tmp_path) is None
