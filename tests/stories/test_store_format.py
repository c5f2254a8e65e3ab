"""A node keeps answering when its store cannot be converted, or a failed upgrade has converted it."""

import lzma
import os
import signal
import sys
from pathlib import Path

import yaml

from tests.store import format_2
from tests.stories.one_name import DOCUMENTS, NAME, SERVER
from tests.stories.programs import Program, running_program
from tests.stories.streams import Stream
from tests.support.waiting import eventually

PROGRAM = "from trunkline.__main__ import main\nmain()\n"

KILLED_AFTER_CONVERSION = """
import os, signal
from trunkline.store import migration
from trunkline.store.sqlite import file as sqlite_file

def convert_and_die(connection, path):
    migration.migrate(connection, path)
    os.kill(os.getpid(), signal.SIGKILL)

migration.FORMAT = sqlite_file.FORMAT = 4
migration._convert = lambda connection: connection.execute("PRAGMA user_version = 4")
sqlite_file.OLDER_FORMATS = (3,)
sqlite_file.migrate = convert_and_die
"""
"""Makes the program a later release with another format."""

WITHOUT_SPACE = "from trunkline.store import migration\nmigration.FREE_SPACE_FACTOR = 10**12\n"


def apply(node: Program, folder: Path) -> None:
    (folder / "gtm.yaml").write_text(yaml.safe_dump(DOCUMENTS))
    eventually(node.is_ready)
    assert node.run("apply", str(folder / "gtm.yaml")).returncode == 0


def problems(node: Program) -> str:
    with node.client() as client:
        return " ".join(problem["message"] for problem in client.json("GET", "/v1/status")["problems"])


def test_after_a_failed_upgrade_the_old_process_answers_and_accepts_the_copy(tmp_path: Path) -> None:
    script = tmp_path / "program.py"
    script.write_text(PROGRAM)
    state = tmp_path / "state"
    with running_program(state, command=[sys.executable, str(script)]) as node:
        apply(node, tmp_path)
        with Stream(node, NAME) as stream:
            script.write_text(KILLED_AFTER_CONVERSION + PROGRAM)
            os.kill(node.pid, signal.SIGHUP)
            eventually(lambda: "has tables of version 4" in problems(node))
            (state / "store.sqlite-wal").unlink(missing_ok=True)
            (state / "store.sqlite-shm").unlink(missing_ok=True)
            (state / "store.sqlite.format-3").rename(state / "store.sqlite")
            eventually(lambda: "the store cannot be used" not in problems(node))
        assert (stream.lost, stream.answers) == (0, [{SERVER}])
        assert node.run("disable", NAME).returncode == 0


def test_a_node_whose_store_cannot_be_converted_answers_from_its_saved_configuration(tmp_path: Path) -> None:
    state = tmp_path / "state"
    with running_program(state) as node:
        apply(node, tmp_path)
        eventually(lambda: NAME in (state / "documents.jsonl").read_text())
        node.end()
    (state / "store.sqlite").write_bytes(lzma.decompress(format_2.FILE.read_bytes()))
    with running_program(state, command=[sys.executable, "-c", WITHOUT_SPACE + PROGRAM]) as node:
        eventually(node.is_ready)
        eventually(lambda: "cannot be converted from format 2 to 3" in problems(node))
        assert "make room on the disk" in problems(node)
        assert node.ask("192.0.2.53", NAME) == {SERVER}
