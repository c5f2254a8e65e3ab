"""A drain of many addresses is written before its plan is made, unless it does harm."""

import pytest

from tests.support import given
from trunkline.cli.commands import drain
from trunkline.client import Client


@pytest.fixture
def plans(gtm, monkeypatch):
    """The plans that were requested. Two addresses are many."""
    monkeypatch.setattr(drain, "MAX_PREVIEWED_FIRST", 1)
    for name in ("shop", "www"):
        servers = [given.address(f"{name}-{number}", f"192.0.2.{number}", server=f"web-{number}") for number in (1, 2)]
        pool = given.pool(name, [server.name for server in servers], policy="sequence")
        gtm.apply([given.zone(), *servers, pool, given.domain(f"{name}.example.com", [name])])
    requested = []
    plan = Client.plan
    monkeypatch.setattr(Client, "plan", lambda *arguments: requested.append(arguments) or plan(*arguments))
    return requested


@pytest.mark.parametrize("options", [(), ("--yes",)])
def test_it_says_where_users_have_gone(run, gtm, plans, options):
    preview, _, _ = run("drain", "web-1", "--dry-run").stdout.partition("dry run:")
    plans.clear()
    done = run("drain", "web-1", "--reason", "disks", *options)
    assert (done.exit_code, plans) == (0, [])
    assert "web-1 → web-2 for 2 names" in done.stdout
    assert done.stdout.startswith(preview)
    assert gtm.server("web-1").state == "drained"


def test_harm_is_previewed_and_refused(run, gtm, plans):
    done = run("drain", "web-1", "web-2", "--reason", "disks")
    assert (done.exit_code, len(plans)) == (14, 1)
    assert "no working server" in done.stderr
    assert not gtm.list("override").body
