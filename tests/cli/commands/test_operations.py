"""The output of commands for operation: simulate, drain, brake, rollback, log, references."""

import re
import time
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from tests.support.given import address, domain, monitor, override, pool, records, zone
from tests.support.waiting import eventually
from trunkline.cli.commands import drain
from trunkline.cli.errors import TEST_FAILED
from trunkline.client import Client
from trunkline.documents.settings import Brake, Settings

pytestmark = pytest.mark.usefixtures("tutorial")

OUTPUT = {
    "simulate --address server-mobile": ["server-mobile: no monitor would notice", "0 steered answers would change"],
    "show address server-mobile --references": ["Mobile", "directly", "gtm.example.com/A", "THROUGH", "pool Global"],
    "show domain gtm.example.com --references": ["nothing refers to access domain gtm.example.com/A"],
    "show --summary": ["4 pools", "3 addresses", "health tasks", "probe tasks"],
    "brake": ["the brake holds nothing; there is no limit"],
    "show pools --contains MOB": ["Mobile", "available"],
    "show overrides": ["ADDRESS", "UNTIL"],
    "show contact_groups": ["CHANNELS"],
    "show settings": ["all settings have their defaults"],
    "rollback 1 --dry-run": ["- access domain gtm.example.com/A", "would change"],
}


@pytest.mark.parametrize(("typed", "expected"), OUTPUT.items(), ids=OUTPUT)
def test_an_operating_command_prints_its_result(run: Run, typed: str, expected: list[str]) -> None:
    ended = run(*typed.split())
    assert ended.exit_code == 0, ended.output
    assert [text for text in expected if text not in ended.stdout] == []


def test_a_list_can_be_filtered(run: Run) -> None:
    shown = run("show", "access-domains", "--zone", "example.com", "--pool", "Mobile").stdout
    assert "gtm.example.com/A" in shown
    assert "gtm.example.com/A" not in run("show", "access-domains", "--disabled").stdout


def test_a_simulation_lists_changed_answers_and_lost_lines(run: Run, gtm: Client) -> None:
    # Nothing answers there, but only a hundred failures would make the address down.
    gtm.put(monitor("far", port=1, interval=3600, evaluation_count=100))
    gtm.patch("address", "server-telecom", {"monitors": ["far"]})
    output = run("simulate", "--line", "telecom").stdout
    assert "server-telecom" in output
    assert "gtm.example.com/A: clients on telecom would lose their own line, and get 127.1.1.1 (" in output
    assert "1 steered answer would change" in output


def test_a_simulation_says_that_the_brake_may_let_the_first_answers_change(run: Run, gtm: Client) -> None:
    gtm.put(monitor("far", port=1, interval=3600, evaluation_count=100))
    gtm.patch("address", "server-telecom", {"monitors": ["far"]})
    assert "brake" not in run("simulate", "--line", "telecom").stdout
    gtm.put(Settings(brake=Brake(per_cent=1)))
    output = run("simulate", "--line", "telecom").stdout
    assert "would hold the changes until it is released" in output
    assert "the first answers may still change" in output


@pytest.fixture
def new_server(gtm: Client) -> None:
    """The shared node remembers the TTLs that other tests have given the tutorial's servers."""
    gtm.apply([address("server-new", "127.124.0.1"), pool("Telecom", ["server-telecom", "server-new"])])


@pytest.mark.usefixtures("new_server")
def test_a_drain_shows_when_caches_expire(run: Run) -> None:
    began = time.monotonic()
    output = run("drain", "server-new", "--reason", "new disks", "--for", "2h").stdout
    took = time.monotonic() - began
    (seconds,) = re.findall(r"server-new is no longer in any answer; it expires from caches in (\d+) s, at ", output)
    assert 59 - took <= int(seconds) <= 60
    assert (
        "; browsers may need 60 s more; some routers keep answers for 10 minutes or more\nthe drain ends at" in output
    )
    assert re.search(r"draining since .*expires from caches at ", run("show", "addresses").stdout)


def test_all_addresses_of_a_pool_are_drained_and_released_together(run: Run, gtm: Client) -> None:
    gtm.put(pool("Site", ["server-telecom", "server-unicom"]))
    before = gtm.history(limit=1)[0].revision
    output = run("drain", "--pool", "Site", "server-telecom", "--reason", "new racks").stdout
    assert "2 addresses are no longer in any answer; they expire from caches in" in output
    assert "to end the drain: trunkline undrain server-telecom server-unicom" in output
    assert gtm.history(limit=1)[0].revision == before + 1
    assert "Site is a pool: write --pool Site" in run("drain", "Site", "--reason", "x").stderr
    assert run("drain", "--reason", "x").exit_code == 2
    released = run("override", "--pool", "Site", "clear").stdout
    assert "- override server-telecom" in released
    assert "- override server-unicom" in released
    assert run("override", "--pool", "Site", "clear").exit_code == 4


@pytest.mark.parametrize(
    ("options", "seconds", "ending"),
    [((), 120, ", and so has the time for browsers"), (("--browser-cache", "0s"), 60, "")],
)
@pytest.mark.usefixtures("new_server")
def test_a_drain_can_wait_until_the_ttl_has_passed(
    run: Run, gtm: Client, monkeypatch: pytest.MonkeyPatch, options: tuple[str, ...], seconds: int, ending: str
) -> None:
    slept: list[float] = []
    monkeypatch.setattr(drain.time, "sleep", slept.append)
    began = time.time()
    monkeypatch.setattr(drain.time, "time", lambda: began + sum(slept))
    started = time.monotonic()
    ended = run("drain", "server-new", "--reason", "new disks", "--wait", *options)
    took = time.monotonic() - started  # the clock of the node is real
    output = ended.stdout.splitlines()[-1]
    routers = "some routers keep answers for 10 minutes or more"
    assert output == f"server-new is no longer in any answer; the TTL has passed{ending}; {routers}"
    assert ended.output.count("trunkline undrain server-new") == 1
    assert len(ended.stderr.splitlines()) == 1  # only a terminal gets the countdown
    assert sum(slept) == pytest.approx(seconds, abs=2 + took)


def test_a_drain_does_not_wait_if_the_address_is_still_answered(run: Run, gtm: Client) -> None:
    gtm.apply([override(name, "drain") for name in ("server-mobile", "server-telecom", "server-unicom")])
    ended = run("drain", "server-telecom", "--reason", "new disks", "--wait")
    assert ended.exit_code == 5
    assert "no longer in any answer" not in ended.stdout
    assert "to end the drain: trunkline undrain server-telecom" in ended.stderr
    assert "still answered for gtm.example.com/A: no other address is available" in ended.stderr


def test_an_override_ends_by_itself(run: Run, gtm: Client) -> None:
    before = time.time()
    run("override", "server-mobile", "down", "--reason", "disk swap", "--for", "30m")
    assert before + 1800 <= gtm.get("override", "server-mobile").body["expires"] <= time.time() + 1800
    assert run("override", "server-mobile", "down", "--reason", "x", "--for", "long").exit_code == 2


def test_a_rollback_restores_all_documents(run: Run, gtm: Client) -> None:
    then = gtm.documents()
    run("delete", "domain", "gtm.example.com")
    output = run("rollback", str(then.revision), "--reason", "too early").stdout
    assert "+ access domain gtm.example.com/A" in output
    assert gtm.documents().body == then.body
    assert "too early" in run("log", "history", "--since", "1h", "--by", "local").stdout


def test_a_past_answer_is_explained(run: Run, gtm: Client) -> None:
    explain = ("explain", "gtm.example.com", "--from", "202.96.128.86")
    while (before := time.time()) <= gtm.history(limit=1)[0].at:
        pass
    run("override", "server-telecom", "down", "--reason", "disk swap")
    then = time.strftime("%Y-%m-%dT%H:%M:%S", time.localtime(before)) + f"{before % 1:.6f}"[1:]
    result = run(*explain, "--at", then)
    assert "as it was at" in result.stdout, result.output
    assert "127.2.2.2" in result.stdout
    assert "127.2.2.2," not in run(*explain).stdout


def test_changed_answers_are_logged_with_their_reason(run: Run, gtm: Client) -> None:
    gtm.put(override("server-telecom", "down", "disk swap"))
    wanted = ("log", "answers", "--key", "gtm.example.com", "--contains", "TELECOM", "--since", "1m")
    output = eventually(lambda: run(*wanted).stdout, lambda output: "127.2.2.2" in output)
    assert "telecom" in output


def test_a_refused_deletion_lists_the_references(run: Run) -> None:
    refused = run("delete", "address", "server-telecom").stderr
    assert "is still needed by pool Global, pool Telecom" in refused
    assert "(and through them by access_domain gtm.example.com/A)" in refused


WARNED = "pools: [{name: Odd, policy: weight, addresses: [{address: server-mobile, lines: [telecom]}]}]"


@pytest.mark.parametrize("command", ["plan", "apply"])
def test_a_warning_has_its_line(run: Run, command: str) -> None:
    Path("gtm.yaml").write_text(WARNED)
    output = run(command, "gtm.yaml")
    assert output.exit_code == 0
    assert "warning: gtm.yaml:1: pool Odd: addresses.0.lines: weight ignores lines" in output.stdout


def test_an_invalid_channel_is_refused(run: Run) -> None:
    Path("gtm.yaml").write_text("contact_groups: [{name: ops, channels: [{url: 'mialto://x'}]}]")
    refused = run("apply", "gtm.yaml")
    assert refused.exit_code == 3
    assert "contact_group ops: channels.0.url" in refused.stderr
    assert "mailto" in refused.stderr


@pytest.mark.parametrize(
    ("code", "typed", "expected"),
    [
        (2, "show --contains x", "contains can only filter a list"),
        (2, "explain gtm.example.com --from 192.0.2.1 --at soon", "is not a time"),
        (2, "log history --since soon", "is not a time"),
        (3, "explain gtm.example.com --from 192.0.2.1 --at 2999-01-01", "is in the future"),
        (3, "show zones --health ok", "query: health: unknown parameter"),
        (3, "show pools --health bad", "health"),
        (2, "brake --reason x", "--reason needs an action: trunkline brake release"),
        (2, "cookies --reason x", "--reason needs an action: trunkline cookies rotate"),
        (3, "simulate", "nothing to simulate"),
        (3, "simulate --line nowhere", "`trunkline lines tree` lists them"),
        (3, "simulate --pool Mobil", "did you mean Mobile?"),
        (4, "brake release", "the brake holds nothing"),
        (4, "alerts test nobody", "there is no contact_group nobody"),
        (4, "zone check exmple.com", "there is no zone exmple.com: did you mean example.com?"),
        (4, "zone check nowhere.example", "there is no zone nowhere.example"),
        (4, "rollback 999999", "there is no revision 999999 yet"),
        (4, "show pool None --references", "there is no pool None"),
        (5, "rollback 1 --if-revision 1", "the store is at revision"),
    ],
)
def test_a_failed_command_has_a_code_and_a_message(run: Run, code: int, typed: str, expected: str) -> None:
    ended = run(*typed.split())
    assert ended.exit_code == code, ended.output
    assert expected in re.sub(r"[\s│]+", " ", ended.output)


def test_an_address_with_a_similar_name_is_not_affected(run: Run, gtm: Client) -> None:
    gtm.apply([address("server-telecom-2", "127.124.0.2"), zone("example.net"), domain("x.example.net")])
    output = run("drain", "server-telecom-2", "--reason", "x").stdout
    assert "\nserver-telecom-2 is no longer in any answer; the TTL has passed; " in output


def test_forgotten_records_of_dynamic_updates_can_be_deleted(run: Run, gtm: Client) -> None:
    forgotten = [records("_acme-challenge.www", type_, "x") for type_ in ("TXT", "SPF")]
    gtm.apply([zone("example.net", dynamic_records=forgotten)])
    deleted = run("zone", "delete-dynamic", "_acme-challenge.WWW.example.net", "txt", "--reason", "forgotten")
    assert "- _acme-challenge.www.example.net TXT" in deleted.stdout
    assert [record["type"] for record in gtm.get("zone", "example.net").body["dynamic_records"]] == ["SPF"]
    assert run("zone", "delete-dynamic", "_acme-challenge.www.example.net").exit_code == 0
    again = run("zone", "delete-dynamic", "_acme-challenge.www.example.net", "TXT")
    assert again.exit_code == 4
    assert "there are no TXT records of _acme-challenge.www.example.net" in again.stderr
    assert gtm.get("zone", "example.net").body["dynamic_records"] == []


def test_a_wrong_delegation_has_its_own_exit_code(run: Run, refusing_port: str) -> None:
    servers = ["--parent", "127.0.0.1", "--resolver", "127.0.0.1", "--port", refusing_port]
    ended = run("zone", "check", "example.com", *servers)
    assert ended.exit_code == TEST_FAILED
    assert "not ok" in ended.stdout
    assert "ns1.example.com" in ended.stdout


def test_a_channel_that_fails_has_its_own_exit_code(run: Run) -> None:
    groups = "contact_groups: [{name: ops, channels: [{url: 'json://127.0.0.1:1'}]}]"
    Path("gtm.yaml").write_text(f"{groups}\nsettings: [{{alert_groups: []}}]")
    assert run("apply", "gtm.yaml").exit_code == 0
    ended = run("alerts", "test", "ops")
    assert ended.exit_code == TEST_FAILED, ended.output
    assert re.search(r"json +no +connection refused", ended.stdout)
    assert "warning: ops gets only tests" in ended.stderr
    expected = "alerts do not reach the contact group ops: connection refused"
    eventually(lambda: run("status", "--all").stdout, lambda output: expected in output)


def test_the_log_of_a_deleted_access_domain_is_found_by_its_name(run: Run) -> None:
    run("delete", "domain", "gtm.example.com")
    ended = run("log", "answers", "--key", "gtm.example.com")
    assert (ended.exit_code, ended.stderr) == (0, "")
