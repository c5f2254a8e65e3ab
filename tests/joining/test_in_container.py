"""Commands in the container image. `make test-containers` runs them in real containers."""

import asyncio
from pathlib import Path
from unittest.mock import Mock

import pytest
from typer.testing import CliRunner

from tests.support import given
from trunkline.__main__ import command_line
from trunkline.cli import node_address
from trunkline.joining.command import note_on_port
from trunkline.node.backups.backup import LAST_BACKUP, send_backup
from trunkline.runtime import image
from trunkline.store.document_codec import edit_of
from trunkline.store.sqlite.store import SqliteStore


@pytest.mark.parametrize(("variable", "port", "expected"), [("1", 5300, 53), ("1", 1053, 1053), ("", 5300, 5300)])
def test_the_port_of_the_image_is_not_passed_on(
    monkeypatch: pytest.MonkeyPatch, variable: str, port: int, expected: int
) -> None:
    monkeypatch.setenv("TRUNKLINE_IN_IMAGE", variable)
    assert image.outer_dns_port(port) == expected


@pytest.mark.parametrize(
    ("variable", "saved", "is_given", "advice"),
    [
        ("", "auto:53", False, None),
        ("", "auto:5300", True, None),
        ("", "auto:5300", False, "add --dns auto:53"),
        ("*:53", "auto:5300", False, None),
        ("*:5300", "auto:53", False, "add --dns auto:53"),
        ("*:5300", "192.0.2.1:53", True, "add --dns 192.0.2.1:53"),
    ],
)
def test_a_join_names_an_unexpected_port(
    monkeypatch: pytest.MonkeyPatch, variable: str, saved: str, is_given: bool, advice: str | None
) -> None:
    monkeypatch.setenv("TRUNKLINE_DNS", variable)
    note = note_on_port([saved], is_given=is_given)
    assert advice in str(note) if advice else note is None


@pytest.mark.parametrize(("command", "waits"), [("serve", True), ("agent", False), ("serve\0--state=/data", False)])
def test_a_command_waits_only_for_the_node_of_its_container(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, command: str, waits: bool
) -> None:
    (tmp_path / "cmdline").write_text(f"python3\0trunkline\0{command}\0")
    monkeypatch.setattr(image, "MAIN_COMMAND", tmp_path / "cmdline")
    monkeypatch.setenv("TRUNKLINE_IN_IMAGE", "1")
    monkeypatch.setenv("TRUNKLINE_STATE", str(tmp_path))
    while_starting = iter([None, None])
    monkeypatch.setattr(node_address, "running_node_url", lambda _: next(while_starting, "http://127.0.0.1:1"))
    assert node_address.find_node(Mock(), "", tmp_path).is_from_folder == waits


@pytest.fixture
def state(tmp_path: Path) -> Path:
    async def write() -> None:
        store = SqliteStore.open(tmp_path / "store.sqlite")
        await store.write([edit_of(given.monitor("web"))], by="ann", why="", at=0.0)
        await store.close()

    asyncio.run(write())
    return tmp_path


def test_a_backup_goes_through_standard_output_and_input(state: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("os.umask", Mock())  # the command would change that of this process
    backup = CliRunner().invoke(command_line(), ["backup", "-", "--state", str(state)]).stdout_bytes
    assert (state / LAST_BACKUP).exists()
    for content, message in ((b"", "has no backup"), (backup[:5000], "is damaged"), (backup, "revision 1 is restored")):
        result = CliRunner().invoke(command_line(), ["restore", "-", "--state", str(state / "new")], content)
        assert message in result.output


def test_a_redirected_backup_is_private(state: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    file = state / "redirected"
    with file.open("w") as output, monkeypatch.context() as patch:
        file.chmod(0o644)
        patch.setattr("os.umask", Mock())
        patch.setattr("sys.stdout", output)
        command_line()(["backup", "-", "--state", str(state)], standalone_mode=False)
    assert file.stat().st_mode & 0o777 == 0o600


def test_a_backup_that_has_not_arrived_does_not_count(state: Path) -> None:
    with Path("/dev/full").open("wb", buffering=0) as full, pytest.raises(OSError, match="No space"):
        send_backup(state, full)
    assert not (state / LAST_BACKUP).exists()
