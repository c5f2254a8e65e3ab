"""A database stays on its standby: the defaults, the refusal of a file without a mode, and the command fail-back."""

from pathlib import Path

import pytest

from tests.support.node_process import running_node
from tests.support.patience import patient_main
from tests.support.waiting import eventually
from trunkline.cli.commands.check import check_paths
from trunkline.errors import DocumentError

NAME = "db.example.com"
PAIR = ("--zone", "example.com", "--enable", "--primary", "127.0.71.1", "--standby", "127.0.71.2", "--protocol", "tcp")

FILE = """\
zones: [{{name: example.com, records: [{{name: '@', type: NS, data: [ns1.example.net.]}}]}}]
monitors: [{{name: db, protocol: tcp, port: {port}}}]
addresses:
  - {{name: db-a, endpoint: 127.0.71.1, monitors: [db], mode: manual, manual_status: available}}
  - {{name: db-b, endpoint: 127.0.71.2, monitors: [db], mode: manual, manual_status: available}}
pools: [{{name: {pool}, policy: sequence, addresses: [db-a, db-b]{mode}}}]
access_domains: [{{name: db.example.com, enabled: true, pools: [{pool}]}}]
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """Not the shared one: a node deletes an active member later than its list, which would be in another test."""
    with running_node(tmp_path_factory.mktemp("node"), entry=patient_main) as own_node:
        yield own_node


@pytest.fixture
def write(tmp_path):
    def write_file(mode="", port=5432, pool="db"):
        path = tmp_path / "db.yaml"
        path.write_text(FILE.format(mode=mode and f", sequence_mode: {mode}", port=port, pool=pool))
        return str(path)

    return write_file


def answer(gtm):
    return {endpoint for row in gtm.probe(NAME, "A") for endpoint in row.answer}


@pytest.mark.parametrize(
    ("options", "mode"),
    [
        ("--port 5432 --sequence-mode manual_failback", "manual_failback"),
        ("--port 5432 --sequence-mode preemptive", "preemptive"),
        ("--port 25", "preemptive"),
    ],
)
def test_a_scenario_lets_only_operators_fail_a_database_back(run, gtm, options, mode):
    done = run("scenario", "active-standby", NAME, *PAIR, *options.split())
    assert done.exit_code == 0, done.output
    assert gtm.get("access_domain", f"{NAME}/A").body["sequence_mode"] == mode
    assert (f"trunkline fail-back {NAME}" in " ".join(done.output.split())) == (mode == "manual_failback")


def test_the_scenario_that_always_fails_back_refuses_a_database(run):
    servers = "--primary-mobile 127.0.0.1 --standby-mobile 127.0.0.2 --protocol tcp --port 5432"
    done = run("scenario", "active-standby-multi-isp", NAME, *servers.split())
    assert done.exit_code
    assert "use active-standby" in " ".join(done.output.split())


@pytest.mark.parametrize("command", ["plan", "apply"])
def test_a_file_must_choose_a_mode_for_a_database(run, write, command):
    assert run("apply", write("preemptive")).exit_code == 0
    done = run(command, write())
    assert done.exit_code != 0
    assert all(word in done.output for word in ("db.yaml", "5432", "manual_failback", "preemptive")), done.output
    assert run(command, write(port=25)).exit_code == 0


@pytest.mark.parametrize(
    ("policy", "message"),
    [("sequence", "choose manual_failback"), ("weight, sequence_mode: manual_failback", "weight ignores it")],
)
def test_check_refuses_such_a_file_without_a_node(write, policy, message):
    path = Path(write())
    path.write_text(path.read_text().replace("policy: sequence", f"policy: {policy}"))
    with pytest.raises(DocumentError, match=message):
        check_paths([path], None, known_lines=(), warn_of_lines=lambda config: (), as_json=False)


def test_a_stored_database_without_a_mode_can_be_edited_and_exported(run, write, tmp_path):
    assert run("apply", write(port=25)).exit_code == 0
    assert run("set", "monitor", "db", "port=5432").exit_code == 0
    assert run("set", "pool", "db", "remark=orders").exit_code == 0
    (tmp_path / "export.yaml").write_text(run("export").stdout)
    assert run("apply", str(tmp_path / "export.yaml")).exit_code == 0


def test_an_export_has_the_standby(run, gtm, write, tmp_path):
    assert run("apply", write("manual_failback")).exit_code == 0
    assert run("fail-back", NAME, "--to", "db-b").exit_code == 0
    exported = tmp_path / "export.yaml"
    exported.write_text(run("export").stdout)
    assert "active: {member: db-b, is_ordered: true" in exported.read_text()
    assert run("plan", str(exported), "--detailed-exitcode").exit_code == 0
    assert run("fail-back", NAME).exit_code == 0
    assert run("apply", str(exported), "--with-overrides").exit_code == 0
    assert answer(gtm) == {"127.0.71.1"}


def test_a_name_stays_on_its_standby_through_a_rename_until_an_operator_fails_back(run, gtm, write):
    assert run("apply", write("manual_failback")).exit_code == 0
    eventually(lambda: gtm.statuses("pool")[0].on_duty == "db-a")
    assert "does not move back" in " ".join(run("drain", "db-a", "--reason", "disks").output.split())
    eventually(lambda: gtm.statuses("pool")[0].on_duty == "db-b")
    assert "db-a is not available" in run("fail-back", NAME).output
    assert run("undrain", "db-a").exit_code == 0
    assert run("apply", write("manual_failback", pool="orders"), "--prune", "--refuse-harm").exit_code == 0
    assert answer(gtm) == {"127.0.71.2"}
    assert f'trunkline_on_standby{{access_domain="{NAME}/A"}} 1' in gtm.request("GET", "/metrics").text

    refused = run("apply", write("preemptive", pool="orders"), "--refuse-harm")
    assert (refused.exit_code, answer(gtm)) == (14, {"127.0.71.2"})
    assert "will leave its active member" in refused.output

    assert "1 steered answer would change" in run("fail-back", NAME, "--dry-run").output
    done = run("fail-back", NAME, "--refuse-harm")
    assert (done.exit_code, answer(gtm)) == (0, {"127.0.71.1"})
    eventually(lambda: "standby" not in run("status").output)
