"""Files in a repository are applied again and again, while operators drain servers by hand."""

from pathlib import Path

import pytest

from tests.cli.conftest import Run
from trunkline.client import Client
from trunkline.documents.kind_names import OPERATIONS

SERVERS = "addresses: [{name: a, endpoint: 127.0.0.2}, {name: b, endpoint: 127.0.0.3}]\n"
WEEKLY = "drain a --reason backup --at 3h --for 1h --repeat weekly"
ORDERS = [
    ("override a up --reason x", "undrain a"),
    ("drain a --reason x --for 1h", "undrain a"),
    ("drain a --reason x --tag ci", "undrain a"),
    ("drain a --reason x --at 3h --for 1h", "undrain a --planned"),
    ("silence a --reason x --for 1h", "delete silence a"),
]
ENDED = [
    "overrides: [{name: a, state: drain, reason: x, since: 1000, expires: 2000, by: alice}]",
    "silences: [{name: a, reason: x, since: 1000, expires: 2000, by: alice}]",
    "maintenance: [{name: a, reason: x, starts: '2001-01-01T00:00:00Z', ends: '2001-01-02T00:00:00Z', by: alice}]",
]


def succeed(run: Run, command: str, typed: str = "") -> str:
    result = run(*command.split(), typed=typed, COLUMNS="500", TZ="UTC")
    assert result.exit_code == 0, result.output
    return result.stdout


def operations(gtm: Client) -> list[dict]:
    return [body for kind in OPERATIONS for body in gtm.list(kind).body]


@pytest.fixture(autouse=True)
def servers(run: Run) -> None:
    Path("gtm.yaml").write_text(SERVERS)
    succeed(run, "apply gtm.yaml")


@pytest.mark.slow_cases
@pytest.mark.parametrize(("order", "end"), ORDERS)
def test_an_export_revives_an_operation_only_on_request(run: Run, gtm: Client, order: str, end: str) -> None:
    succeed(run, order)
    export = succeed(run, "export")
    export_of_api = gtm.documents().body
    assert "warning" not in succeed(run, "apply - --prune", export)
    succeed(run, end)
    assert "--with-overrides" in succeed(run, "plan - --detailed-exitcode", export)
    assert "--with-overrides" in succeed(run, "apply -", export)
    gtm.apply(export_of_api)
    assert operations(gtm) == []
    assert "1 created" in succeed(run, "apply - --with-overrides", export)
    assert len(operations(gtm)) == 1


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("earlier", "later"),
    [
        ("override a up --reason x", "drain a --reason dead"),
        ("drain a --reason x --for 1h", "drain a --reason x --for 9h"),
        (WEEKLY, "undrain a --planned"),
    ],
)
def test_an_export_does_not_replace_a_later_order(run: Run, gtm: Client, earlier: str, later: str) -> None:
    succeed(run, earlier)
    export = succeed(run, "export")
    succeed(run, later)
    before = operations(gtm)
    succeed(run, "apply - --prune --refuse-harm", export)
    assert operations(gtm) == before


def test_an_empty_node_takes_the_drains_of_an_export(run: Run, gtm: Client) -> None:
    succeed(run, "drain a --reason x")
    export = succeed(run, "export")
    succeed(run, "delete address a")
    succeed(run, "delete address b")
    succeed(run, "apply - --yes", export)
    assert len(operations(gtm)) == 1


@pytest.mark.slow_cases
@pytest.mark.parametrize(("order", "end"), ORDERS)
def test_only_an_address_that_an_export_creates_gets_its_operation(run: Run, gtm: Client, order: str, end: str) -> None:
    succeed(run, order)
    succeed(run, "drain b --reason x")
    export = succeed(run, "export")
    for command in (end, "undrain b", "delete address a"):
        succeed(run, command)
    succeed(run, "apply - --yes", export)
    assert [body["name"] for body in operations(gtm)] == ["a"]


def test_declared_drains_edited_series_and_drains_that_are_written_back_are_applied(run: Run, gtm: Client) -> None:
    succeed(run, WEEKLY)
    export = succeed(run, "export").replace("backup", "disks")
    succeed(run, "apply -", export + "overrides: [{name: b, state: drain, reason: x, by: alice}]")
    gtm.apply({"overrides": [gtm.get("override", "b").body | {"reason": "fans"}]})
    assert [body["reason"] for body in operations(gtm)] == ["fans", "disks"]


@pytest.mark.slow_cases
@pytest.mark.parametrize("ended", ENDED)
def test_what_has_ended_is_refused_only_as_a_new_order(run: Run, gtm: Client, ended: str) -> None:
    declared = ended.replace(", by: alice", "")
    for text in (ended, SERVERS + ended, SERVERS + declared):
        for command in ("plan -", "apply -", "apply - --with-overrides"):
            assert "has ended" in succeed(run, command, text)
    assert run("apply", "-", typed=declared).exit_code != 0
    assert operations(gtm) == []


@pytest.mark.slow_cases
@pytest.mark.parametrize("order", [WEEKLY, "override a down --reason x", "silence a --reason x --for 1h"])
def test_a_prune_names_what_stays_and_how_to_end_it(run: Run, gtm: Client, order: str) -> None:
    succeed(run, order)
    assert "warning" not in succeed(run, "apply gtm.yaml")
    remedy = succeed(run, "apply gtm.yaml --prune").split("`")[1]
    assert len(operations(gtm)) == 1
    succeed(run, remedy.removeprefix("trunkline ").replace("NAME", "a"))
    assert operations(gtm) == []


def test_a_plan_shows_times_as_dates(run: Run) -> None:
    succeed(run, "drain a --reason x")
    plan = succeed(run, "plan -", "overrides: [{name: a, state: drain, reason: x, expires: 4102444800}]")
    assert "expires none → 2100-01-01 00:00:00 UTC" in plan
