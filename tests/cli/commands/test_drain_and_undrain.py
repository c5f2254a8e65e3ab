"""Taking servers out and putting them back on the command line: the preview, the way back, series and silences."""

import json
import shlex
import time
from datetime import datetime
from zoneinfo import ZoneInfo

import pytest

from tests.cli.conftest import Run
from tests.support.given import address, domain, override
from tests.support.waiting import eventually
from trunkline.cli.options import read_later_time
from trunkline.client import Client
from trunkline.client.drains import planned_maintenance
from trunkline.documents.maintenance import Maintenance
from trunkline.results.traffic import Load, Loads

BOTH = ("server-telecom", "server-unicom")
DAY = 86_400


def names_of(gtm: Client, kind: str) -> list[str]:
    return [body["name"] for body in gtm.list(kind).body]


def command_after(words: str, output: str) -> list[str]:
    """The arguments of the command that the output suggests after these words."""
    (line,) = [line for line in output.splitlines() if line.startswith(words)]
    return shlex.split(line.partition(": trunkline ")[2])


@pytest.mark.usefixtures("tutorial")
class TestWithNode:
    def test_an_ip_address_stands_for_all_addresses_of_that_server(self, run: Run, gtm: Client) -> None:
        gtm.apply([address("second-service", "127.3.3.3")])
        run("drain", "127.3.3.3", "--reason", "disks")
        assert sorted(names_of(gtm, "override")) == ["second-service", "server-unicom"]
        run("undrain", "127.3.3.3")
        assert names_of(gtm, "override") == []

    def test_a_dry_run_names_the_servers_and_the_names_left_without_one(self, run: Run, gtm: Client) -> None:
        revision = gtm.apply([domain(f"{name}.example.com", ["Unicom"]) for name in "ab"]).revision
        output = run("drain", "server-unicom", "--dry-run").stdout
        assert "server-unicom → server-mobile for gtm.example.com (line unicom)" in output
        assert "2 names will have no available address: a.example.com" in output
        plan = json.loads(run("drain", "server-unicom", "--dry-run", "--json").stdout)
        assert (plan["revision"], plan["servers"]["127.1.1.1"]) == (revision, "server-mobile")
        drained = run("drain", "server-unicom", "--reason", "disks", "--json", "--yes")
        assert json.loads(drained.stdout)["address"] == "server-unicom"
        assert "warning: 2 names will have no available address" in drained.stderr

    @pytest.mark.slow_cases
    @pytest.mark.parametrize("options", [(), ("--for", "1h"), ("--at", "3h", "--for", "1h")])
    def test_the_printed_way_back_ends_it_for_all_servers(
        self, run: Run, gtm: Client, options: tuple[str, ...]
    ) -> None:
        gtm.put(domain("only.example.com", ["Unicom"]))  # so that server-unicom stays in an answer
        drained = run("drain", *BOTH, "--reason", "racks", "--yes", *options)
        assert "→ server-mobile for " in drained.stdout
        revision = gtm.documents().revision
        way_back = command_after("to ", drained.stdout)
        assert "would end" in run(*way_back, "--dry-run").stdout
        assert f"revision {revision + 1}: in effect" in run(*way_back).stdout
        assert names_of(gtm, "override") == names_of(gtm, "maintenance") == []
        assert run(*way_back).exit_code == 4

    def test_undrain_ends_a_forced_state_and_leaves_planned_work(self, run: Run, gtm: Client) -> None:
        run("drain", *BOTH, "--reason", "racks", "--at", "3h", "--for", "1h")
        gtm.put(override("server-telecom", "down"))
        output = run("undrain", *BOTH).stdout
        assert "server-mobile → server-telecom for " in output
        assert "server-unicom will be drained from" in output
        gtm.put(override("server-telecom", "drain"))
        run("undrain", "--planned", "server-telecom")
        assert (names_of(gtm, "override"), names_of(gtm, "maintenance")) == (["server-telecom"], ["server-unicom"])

    def test_undrain_after_the_end_of_a_drain_does_not_cancel_the_next_maintenance(self, run: Run, gtm: Client) -> None:
        run("drain", "server-unicom", "--reason", "backup", "--at", "3h", "--for", "1h")
        late = run("undrain", "server-unicom")
        assert (late.exit_code, names_of(gtm, "maintenance")) == (4, ["server-unicom"])
        assert "trunkline undrain --planned server-unicom" in " ".join(late.stderr.split())

    def test_an_earlier_export_does_not_restart_an_ended_occurrence(self, run: Run, gtm: Client) -> None:
        fields = {"name": "server-unicom", "reason": "backup", "starts": time.time() - 60, "ends": time.time() + 3600}
        exported = Maintenance(repeat="daily", time_zone="UTC", next_start=fields["starts"], **fields)
        gtm.apply([exported])
        eventually(lambda: names_of(gtm, "override"))
        run("undrain", "server-unicom")
        assert not gtm.apply([exported]).documents

    def test_a_line_break_in_a_reason_does_not_begin_a_row_of_status(self, run: Run) -> None:
        run("drain", "server-unicom", "--reason", "disks\ncritical  no row")
        assert "(disks critical no row)" in run("status").stdout

    def test_a_silence_cannot_last_for_years(self, run: Run, gtm: Client) -> None:
        assert "at most 90 days" in run("silence", "server-unicom", "--reason", "known", "--for", "91d").stderr
        assert run("silence", "server-unicom", "--reason", "known", "--for", "90d").exit_code == 0

    def test_enable_and_undrain_each_say_what_still_keeps_a_server_out(self, run: Run, gtm: Client) -> None:
        run("drain", "server-unicom", "--reason", "disks")
        for arguments in (("address", "server-unicom"), ("pool", "Unicom")):
            enabled = run("enable", *arguments)
            assert (enabled.exit_code, "server-unicom is still drained: disks" in enabled.stdout) == (0, True)
        run("disable", "address", "server-unicom")
        assert "still not available: disabled" in run(*command_after("to put it back", enabled.stdout)).stdout
        assert "trunkline enable address server-unicom" in run("undrain", "server-unicom").stderr

    def test_one_occurrence_of_a_series_is_skipped_and_the_skip_is_undone(self, run: Run, gtm: Client) -> None:
        times = ("--at", "sun 02:00", "--for", "2h", "--repeat", "weekly", "--time-zone", "Asia/Shanghai")
        output = run("drain", *BOTH, "--reason", "backup", *times).stdout
        assert "and every Sunday at 02:00 (Asia/Shanghai)" in output
        first = planned_maintenance(gtm)[0].upcoming.starts
        assert f"{datetime.fromtimestamp(first, ZoneInfo('Asia/Shanghai')):%a %H:%M}" == "Sun 02:00"
        run(*command_after("to skip", output))
        assert [planned.upcoming.starts for planned in planned_maintenance(gtm)] == [first + 7 * DAY] * 2
        assert "weekly, Asia/Shanghai" in run("show", "maintenance").stdout
        run("undo", str(gtm.documents().revision))
        assert [planned.upcoming.starts for planned in planned_maintenance(gtm)] == [first] * 2
        run(*command_after("to end the series", output))
        assert planned_maintenance(gtm) == []

    def test_the_end_of_a_series_ends_its_own_drain_only(self, run: Run, gtm: Client) -> None:
        gtm.put(override("server-telecom", "drain", "broken"))
        fields = {"reason": "backup", "starts": time.time() - 60, "ends": time.time() + 3600}
        gtm.apply(Maintenance(name=name, repeat="daily", time_zone="UTC", **fields) for name in BOTH)
        eventually(lambda: "server-unicom" in names_of(gtm, "override"))
        run("undrain", "--series", *BOTH)
        assert (names_of(gtm, "override"), names_of(gtm, "maintenance")) == (["server-telecom"], [])

    @pytest.mark.parametrize(("start", "overlaps"), [("51h", True), ("55h", False)])
    def test_a_preview_counts_other_work_at_the_same_time(self, run: Run, start: str, overlaps: bool) -> None:
        daily = ("--at", "2h", "--for", "3h", "--repeat", "daily", "--time-zone", "UTC")
        run("drain", "server-mobile", "server-telecom", "--reason", "backup", *daily)
        output = run("drain", "server-unicom", "--at", start, "--for", "1h", "--dry-run").stdout
        assert ("also drained at that time: server-mobile, server-telecom" in output) == overlaps
        assert ("will have no available address" in output) == overlaps

    @pytest.mark.parametrize(
        ("options", "message"),
        [
            ("--for 1h --repeat daily", "need a start"),
            ("--at 02:00 --for 1h --time-zone Mars/Olympus", "there is no time zone Mars/Olympus"),
            ("--at 02:00 --for 1d --repeat daily --time-zone UTC", "would never end"),
            ("--at 'someday 02:00' --for 1h", "is not a time"),
        ],
    )
    def test_an_impossible_schedule_is_refused(self, run: Run, options: str, message: str) -> None:
        assert message in run("drain", "server-mobile", "--reason", "x", *shlex.split(options)).stderr

    @pytest.mark.parametrize(("setting", "zone"), [("Europe/Berlin", "Europe/Berlin"), ("/missing/localtime", "UTC")])
    def test_a_series_is_in_the_local_time_zone_by_default(
        self, run: Run, gtm: Client, monkeypatch: pytest.MonkeyPatch, setting: str, zone: str
    ) -> None:
        monkeypatch.setenv("TZ", setting)
        run("drain", "server-mobile", "--reason", "x", "--at", "04:00", "--for", "1h", "--repeat", "daily")
        (planned,) = planned_maintenance(gtm)
        assert (planned.time_zone, planned.starts.astimezone(planned.zone).hour) == (zone, 4)

    def test_a_silence_is_listed_renamed_exported_and_ended(self, run: Run, gtm: Client) -> None:
        assert run("silence", "server-mobile", "--reason", "known").exit_code == 2  # it needs an end
        output = run("silence", *BOTH, "--reason", "cable cut", "--for", "4h").stdout
        assert "cable cut" in run("show", "silences").stdout
        assert "silences:" in run("export").stdout
        run("rename", "address", "server-unicom", "spare")
        assert names_of(gtm, "silence") == ["server-telecom", "spare"]
        run("rename", "address", "spare", "server-unicom")
        assert run(*command_after("to end", output)).exit_code == 0
        assert gtm.documents().body["silences"] == []


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("04:00", "2030-03-31T04:00+02:00"),
        ("sat 13:00", "2030-03-30T13:00+01:00"),
        ("Saturday 11:00", "2030-04-06T11:00+02:00"),
        ("2030-05-01T02:00", "2030-05-01T02:00+02:00"),
        ("2030-05-01T02:00Z", "2030-05-01T02:00+00:00"),
    ],
)
def test_a_start_is_read_in_its_time_zone(text: str, expected: str) -> None:
    saturday_noon = datetime.fromisoformat("2030-03-30T12:00+01:00").timestamp()
    starts = read_later_time(text, saturday_noon, ZoneInfo("Europe/Berlin"))
    assert starts == datetime.fromisoformat(expected).timestamp()


def test_a_pool_is_listed_only_if_it_does_not_repeat_an_address() -> None:
    addresses = Load("a", 6, 0), Load("b", 3, 6), Load("c", 3, 6), Load("d", 1, 0), Load("e", 5, 6.001)
    pools = Load("of a", 6, 0), Load("of b and c", 6, 12), Load("also has e", 0, 1)
    assert [pool.name for pool in Loads(60, addresses, pools).distinct_pools] == ["of b and c"]
