"""A backup and `trunkline restore` bring imported lines to an empty machine."""

from pathlib import Path

from tests.support.forked import run
from tests.support.processes import UNICOM, environment, running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.reading.read import read_data

CLIENT = "8.8.8.8"


def test_a_restored_node_answers_from_the_imported_lines(tmp_path: Path) -> None:
    backup = str(tmp_path / "backup.sqlite")
    networks = tmp_path / "branches.txt"
    networks.write_text("8.8.8.0/24\n")
    with running_node(tmp_path / "lost") as node:
        eventually(node.is_ready)
        with node.client() as client:
            documents = client.set_up("multi_isp", {"enable": True}, dry_run=True).documents
            for address in documents["addresses"]:
                address["monitors"] = []
            client.apply(entry.document for entry in read_data(documents))
        assert node.ask(CLIENT) != {UNICOM}
        assert node.run("lines", "import", str(networks), "--line", "unicom").returncode == 0
        answers = node.answers()
        assert run(["backup", backup, "--state", str(node.state)], environment(), TIMEOUT).returncode == 0
        refused = run(["restore", backup, "--state", str(node.state)], environment(), TIMEOUT)
        assert (refused.returncode, "stop it first" in refused.stderr) == (9, True)

    state = tmp_path / "empty"
    assert "line table: branches" in run(["restore", backup, "--state", str(state)], environment(), TIMEOUT).stdout
    interrupted = state / "restoring" / "new"  # as if the command had been killed before its last step
    interrupted.mkdir(parents=True)
    (state / "store.sqlite").rename(interrupted / "store.sqlite")
    with running_node(state) as node:
        eventually(node.is_ready)
        assert node.ask(CLIENT) == {UNICOM}
        assert node.answers() == answers
