"""`trunkline set`, and the settings whose loss is harm."""

from typing import Any

import pytest
import typer

from tests.cli.conftest import Run
from trunkline.cli.commands.set_fields import read_assignments
from trunkline.client import Client
from trunkline.documents.config import Config
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.impact.changes.safeguards import lost_safeguards

GROUP: dict[str, Any] = {"name": "ops", "channels": [{"url": "json://127.0.0.1:9/secret-path"}]}
SIGN_IN = {"issuer": "https://login.example.com"}


@pytest.mark.parametrize(
    ("assignments", "patch"),
    [
        (["ttl=30", "enabled=true", "tie=null"], {"ttl": 30, "enabled": True, "tie": None}),
        (["dns.nsid=true", "dns.version='1.0'"], {"dns": {"nsid": True, "version": "1.0"}}),
        (["alert_groups=[ops, night watch]"], {"alert_groups": ["ops", "night watch"]}),
        (["remark=rack #3: a=b"], {"remark": "rack #3: a=b"}),
        (["headers={X.Y: no}"], {"headers": {"X.Y": "no"}}),
    ],
)
def test_assignments_become_a_patch(assignments: list[str], patch: dict[str, Any]) -> None:
    assert read_assignments(assignments) == patch


@pytest.mark.parametrize(
    ("assignments", "message"),
    [
        (["ttl=1", "hunter2"], "change 2 is not FIELD=VALUE"),
        (["dns..nsid=hunter2"], "change 1 is not FIELD=VALUE"),
        (["ttl="], "write ttl=null"),
        (["dns=1", "dns.nsid=true"], "dns is set twice"),
        (["dns.nsid=true", "dns=1"], "dns is set twice"),
        (["secret=[hunter2"], "not valid YAML"),
        (["ttl=1e999"], "too large"),
        (["remark=\udcff"], "not valid UTF-8"),
    ],
)
def test_bad_assignments_are_refused_without_their_values(assignments: list[str], message: str) -> None:
    with pytest.raises(typer.BadParameter, match=message) as refusal:
        read_assignments(assignments)
    assert "hunter2" not in str(refusal.value)


@pytest.mark.parametrize(
    ("before", "after", "effects"),
    [
        ({"alert_groups": ["a"]}, {}, []),
        ({}, {"alert_groups": []}, ["no_alerts"]),
        ({"alert_groups": ["a"]}, {"alert_groups": ["a"], "alert_events": []}, ["no_alerts"]),
        ({"alert_groups": ["a"]}, {"alert_groups": ["b"]}, []),
        ({"sign_in": SIGN_IN}, {"by_line": False}, ["no_sign_in", "no_by_line"]),
        ({"sign_in": SIGN_IN}, {"sign_in": {"issuer": "https://other.example.com"}}, ["no_sign_in"]),
        ({"rate_limit": {"responses_per_second": 5}}, {"rate_limit": {"all_per_second": 5}}, ["no_rate_limit"]),
        ({"rate_limit": {"all_per_second": 5}}, {"rate_limit": {"all_per_second": 9}}, []),
        ({"by_line": False}, {"sign_in": SIGN_IN}, []),
        ({"brake": {"per_cent": 60}}, {}, ["no_brake"]),
        ({"brake": {"per_cent": 60}}, {"brake": {"per_cent": 80}}, []),
        ({}, {"retention": {"alert_days": 89, "log_megabytes": 499}}, ["no_history", "no_history"]),
        ({}, {"retention": {"history_days": 366, "node_days": 1}}, []),
    ],
)
def test_lost_settings_are_harm(before: dict[str, Any], after: dict[str, Any], effects: list[str]) -> None:
    others = Location(name="agent", lines=("mobile",)), ContactGroup.model_validate(GROUP | {"name": "a"})
    lost = lost_safeguards(*(Config.of([Settings.model_validate(fields), *others]) for fields in (before, after)))
    assert [safeguard.effect for safeguard in lost] == effects


def test_settings_are_set_undone_and_reset_one_by_one(run: Run, gtm: Client) -> None:
    def set_settings(*arguments: str) -> str:
        result = run("set", "settings", "global", *arguments)
        assert result.exit_code == 0, result.output
        return result.output

    assert "+ settings global" in set_settings("dns.nsid=true", "--dry-run")
    assert gtm.list("settings").body == []
    set_settings("rate_limit.responses_per_second=100")
    set_settings("dns.nsid=true")
    revision = gtm.documents().revision
    set_settings("dns.query_log=10", "rate_limit.all_per_second=2000", "stale_seconds=5")
    gtm.undo(revision)
    set_settings("stale_seconds=null")
    assert "by_lien: the object has no such field" in set_settings("by_lien=null")

    expected = {"dns": {"query_log": 10}, "rate_limit": {"responses_per_second": 100, "all_per_second": 2000}}
    assert gtm.get("settings", "global").body == Settings.model_validate(expected).model_dump(mode="json")


def test_a_file_must_confirm_a_shorter_history_and_the_end_of_the_brake(run: Run, gtm: Client) -> None:
    gtm.apply({"settings": [{"retention": {"history_days": 3650, "switch_days": 730}, "brake": {"per_cent": 60}}]})
    stored = gtm.get("settings", "global").body
    file = "settings: [{alerts: {time_zone: Asia/Shanghai}}]"
    refused = run("apply", "-", typed=file)
    assert (refused.exit_code, gtm.get("settings", "global").body) == (14, stored)
    for loss in ("history_days falls from 3,650 to 365", "switch_days falls from 730 to 90", "the brake will be off"):
        assert loss in refused.output

    confirmation = "--accept-harm", refused.output.split()[-1]
    assert run("apply", "-", *confirmation, typed="settings: [{retention: {history_days: 1}}]").exit_code == 14
    assert run("apply", "-", *confirmation, typed=file).exit_code == 0
    assert gtm.get("settings", "global").body["retention"]["history_days"] == 365


def test_a_secret_stays_and_is_not_printed(run: Run, gtm: Client) -> None:
    gtm.apply({"contact_groups": [GROUP]})
    for options in (["--dry-run"], []):
        result = run("set", "contact-group", "ops", "remark=on call", *options)
        assert (result.exit_code, "secret-path" in result.output) == (0, False)
    group = gtm.get("contact_group", "ops").body
    assert (group["remark"], group["channels"][0]["url"]) == ("on call", GROUP["channels"][0]["url"])


def test_a_script_can_refuse_every_way_to_lose_a_setting(run: Run, gtm: Client) -> None:
    earlier = gtm.apply({"contact_groups": [GROUP], "settings": [{"alert_groups": []}]}).revision
    revision = gtm.patch("settings", "global", {"alert_groups": ["ops"]}).revision
    warning = "warning: the settings will send no more alerts to ops"
    for command in (
        "set settings global alert_groups=[]",
        "apply -",
        f"undo {revision}",
        f"rollback {earlier}",
    ):
        result = run(*command.split(), "--refuse-harm", "--yes", typed="settings: [{alert_groups: []}]")
        assert (result.exit_code, warning in result.stderr, gtm.documents().revision) == (14, True, revision), command

    assert run("set", "settings", "global", "by_line=true", "--refuse-harm").exit_code == 0
    result = run("apply", "-", "--yes", typed="settings: [{alert_groups: []}]")
    assert (result.exit_code, warning in result.stderr) == (0, True)


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("before", "protocol", "after", "lost"),
    [
        ({"protocol": "https"}, "tcp", {"port": 443, "tls": None}, ""),
        ({"protocol": "https", "verify": True}, "tcp", {"tls": True, "verify": True}, ""),
        ({"protocol": "https", "path": "/up", "port": 443}, "http", {"path": "/up", "port": None}, "port"),
        ({"protocol": "http", "port": 8080}, "https", {"port": 8080}, ""),
        ({"protocol": "http", "path": "/up", "pattern": "ok"}, "tcp", {"pattern": None}, "pattern, path"),
        ({"protocol": "tcp", "port": 22, "interval": 7}, "ping", {"interval": 7}, "port"),
        ({"protocol": "ping"}, "http", {"path": "/"}, ""),
    ],
)
def test_the_protocol_of_a_monitor_changes_with_one_field(
    run: Run, gtm: Client, before: dict[str, Any], protocol: str, after: dict[str, Any], lost: str
) -> None:
    gtm.apply({"monitors": [{"name": "other", **before}]})
    for options in (["--dry-run"], []):
        done = run("set", "monitor", "other", f"protocol={protocol}", *options, COLUMNS="300")
        assert done.exit_code == 0, done.output
        assert (f"are removed: {lost}" in done.output) == bool(lost), done.output
    body = gtm.get("monitor", "other").body
    assert {field: body.get(field) for field in ("protocol", *after)} == {"protocol": protocol, **after}


def test_a_pattern_changes_monitors_in_one_write_and_keeps_their_secrets(run: Run, gtm: Client) -> None:
    secret = {"protocol": "http", "headers": {"Authorization": "Bearer hunter2"}}
    gtm.apply({"monitors": [{"name": name, **secret} for name in ("xa", "Xb", "x?", "y")]})
    before = gtm.list("monitor")

    def slowed() -> set[str]:
        return {monitor["name"] for monitor in gtm.list("monitor").body if monitor["interval"] == 77}

    assert run("set", "monitor", "x?", "interval=77").exit_code == 0
    assert slowed() == {"x?"}  # a name is no pattern
    assert run("set", "monitor", "x*", "interval=77").exit_code == 0
    assert slowed() == {"xa", "Xb", "x?"}
    assert gtm.list("monitor").revision == before.revision + 2
    assert run("export", "--with-secrets").stdout.count("hunter2") == 4

    assert run("set", "monitor", "zz*", "interval=9").exit_code == 4
    for assignment, code in {"name=a": 2, "protocol=tcp": 2, "place=null": 2, "places=[nowhere]": 3}.items():
        assert run("set", "monitor", "x*", assignment).exit_code == code
    assert gtm.list("monitor").revision == before.revision + 2
