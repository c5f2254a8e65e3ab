"""Losing a colleague's drain, a site's plan or a series is harm. Changing an own order is not."""

import shlex

import pytest

from tests.support import given
from trunkline.client import refusing_harm
from trunkline.client.drains import apply_orders, preview_drain
from trunkline.documents.maintenance import Maintenance
from trunkline.errors import HarmRefused

SITE = "drain --site virginia --reason power"
SITE_PLAN = "drain --site virginia --reason power --at 9h --for 2h"
PLAN = "drain virginia-1 --reason disk --at 20h --for 1h"
SERIES = "drain virginia-1 --reason patches --at 30h --for 1h --repeat weekly --time-zone UTC"
OF_ALICE = "a drain of virginia-1, virginia-2, ordered by alice (power)"
OF_SITE = "the next maintenance of virginia-1, planned for the whole site Virginia"


@pytest.fixture
def do(run, gtm):
    """Runs a command as alice or bob."""
    servers = "virginia-1", "virginia-2", "frankfurt-1"
    addresses = [given.address(name, f"192.0.2.{number}", server=name) for number, name in enumerate(servers, 1)]
    pools = given.pool("us", servers[:2], site="Virginia"), given.pool("eu", servers[2:], site="Frankfurt")
    gtm.apply([given.zone(), *addresses, *pools, given.domain("www.example.com", ["us", "eu"], policy="proximity")])
    tokens = {name: run("token", "create", name, "--role", "operator").stdout.strip() for name in ("alice", "bob")}

    def execute(person, command, exit_code=0):
        done = run(*shlex.split(command), COLUMNS="400", TRUNKLINE_TOKEN=tokens[person])
        assert done.exit_code == exit_code, done.output
        return done.output

    yield execute
    for name in tokens:
        run("token", "revoke", name)


def orders(gtm):
    return [*gtm.list("override").body, *gtm.list("maintenance").body]


@pytest.mark.parametrize(
    ("first", "person", "second", "loss"),
    [
        (SITE, "bob", "drain --site virginia --reason test --for 8s", OF_ALICE),
        (SITE, "bob", "drain --site virginia --reason power --for 8s", OF_ALICE),
        (SITE, "bob", SITE, OF_ALICE),
        (SITE, "bob", "undrain --site virginia", OF_ALICE),
        (SITE, "bob", "undrain virginia-1", "a drain of virginia-1, ordered by alice (power)"),
        (SITE, "bob", "override virginia-1 up --reason test", "a drain of virginia-1, ordered by alice (power)"),
        (SITE_PLAN, "alice", PLAN, OF_SITE),
        (SITE_PLAN, "bob", "undrain virginia-1 --planned", OF_SITE),
        (SERIES, "alice", SITE_PLAN, "the repeated maintenance of virginia-1, ordered by alice (patches)"),
        (SERIES, "alice", PLAN, "the repeated maintenance of virginia-1"),
        (SERIES, "bob", "undrain virginia-1 --planned", "the next maintenance of virginia-1"),
    ],
)
def test_a_lost_order_is_refused_and_with_yes_said_once(do, gtm, first, person, second, loss):
    do("alice", first)
    before = orders(gtm)
    assert loss in do(person, second, 14)
    assert orders(gtm) == before
    assert do(person, f"{second} --yes").count(f"this ends {loss}") == 1
    assert orders(gtm) != before


@pytest.mark.parametrize(
    ("first", "person", "second"),
    [
        (SITE, "alice", "drain --site virginia --reason longer --for 2h"),
        (SITE, "alice", "undrain --site virginia"),
        (SITE, "alice", SITE),
        (SITE, "bob", "drain --site virginia --reason release --tag ci"),
        (SITE, "bob", "server remove virginia-2"),
        ("drain virginia-1 --reason fan", "bob", "drain virginia-1 --reason release --tag ci"),
        ("drain virginia-1 --reason fan", "bob", SITE),
        ("drain virginia-1 --reason fan", "bob", PLAN),
        (SITE_PLAN, "alice", SITE_PLAN.replace("9h", "12h")),
        (PLAN, "alice", SITE_PLAN),
        (SERIES, "alice", SERIES.replace("30h", "40h")),
        (SERIES, "alice", "undrain virginia-1 --series"),
    ],
)
def test_own_orders_and_orders_beside_others_lose_nothing(do, first, person, second):
    do("alice", first)
    assert "this ends" not in do(person, f"{second} --refuse-harm")


def test_a_series_that_is_ordered_again_has_the_occurrence_that_was_skipped(do, gtm):
    series = SERIES.replace("30h", "2090-01-01T02:00:00Z")
    do("alice", series)
    before = orders(gtm)
    do("alice", "undrain virginia-1 --planned")
    assert "will be drained from 2090-01-01" in do("alice", series)
    assert orders(gtm) == before


def test_a_preview_without_an_order_replaces_no_drain(do, gtm):
    do("alice", "drain virginia-1 --reason fan")
    assert gtm.plan({"overrides": [{"name": "virginia-1", "state": "drain", "reason": "…"}]}).harm is None


def test_a_drain_that_an_undo_brings_back_is_still_its_authors(do, gtm):
    do("alice", SITE)
    do("bob", "drain --site virginia --reason test --yes")
    do("bob", f"undo {gtm.list('override').revision} --refuse-harm")
    assert OF_ALICE in do("bob", "undrain --site virginia --refuse-harm", 14)


def test_one_confirmation_covers_the_later_outage_and_the_lost_plan(do, gtm):
    do("alice", PLAN)
    names = "virginia-1", "virginia-2", "frankfurt-1"
    plan = Maintenance(name="any", reason="move", starts="2090-01-01T02:00:00Z", ends="2090-01-01T04:00:00Z")
    harm = preview_drain(gtm, names, plan).plan.harm
    assert [group.effect for group in harm.groups] == ["no_server", "no_order"]
    plans = [plan.model_copy(update={"name": name}) for name in names]
    with refusing_harm(), pytest.raises(HarmRefused):
        apply_orders(gtm, plans, why="")
    with refusing_harm(harm):
        apply_orders(gtm, plans, why="")


@pytest.mark.parametrize("is_drained_first", [False, True])
def test_a_rollback_brings_a_removed_server_back_with_its_last_drain(do, gtm, is_drained_first):
    if is_drained_first:
        do("alice", "drain virginia-2 --reason reboot --tag hw")
    revision = gtm.list("override").revision
    do("alice", "drain virginia-2 --reason 'hardware fault' --tag hw")
    do("alice", "server remove virginia-2")
    do("bob", f"rollback {revision} --refuse-harm")
    assert [(body["name"], body["reason"], body["by"]) for body in orders(gtm)] == [
        ("virginia-2", "hardware fault", "alice")
    ]
