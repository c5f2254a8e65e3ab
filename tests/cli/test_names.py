"""A name is one thing: what users type is enough in every command, for A and AAAA together."""

import json
from unittest.mock import ANY
from urllib.parse import urlsplit

import pytest

from tests.support import given
from tests.support.waiting import eventually
from trunkline.cli import harm
from trunkline.cli.consent import Consent
from trunkline.documents.team import Team
from trunkline.errors import DocumentError
from trunkline.impact.gaps.aliases import find_aliases

ZONE = given.zone("gtm.example.com")
NAME = "www.gtm.example.com"
KEYS = [f"{NAME}/A", f"{NAME}/AAAA"]
PUBLIC_NAMES = ["www.example.org", "中国.example.org", "*.example.net"]


def site(public_names=PUBLIC_NAMES, monitors=()):
    yield ZONE
    for record_type, version, endpoint in (("A", "IPv4", "127.0.0.4"), ("AAAA", "IPv6", "::1")):
        yield given.address(f"server {version}", endpoint, monitors=monitors)
        yield given.pool(version, [f"server {version}"], type=version)
        yield given.domain(NAME, [version], type=record_type, public_names=public_names)


def succeed(run, command, **options):
    done = run(*command.split(), **options)
    assert done.exit_code == 0, done.output
    return done.output


def last_written(gtm):
    return sorted(change.key for change in gtm.history(limit=1)[0].changes)


READS = {
    "show {}": ["127.0.0.4", "::1"],
    "show domain {} --json": ["127.0.0.4", "::1"],
    "show {} --references": [f"{NAME}/A or {NAME}/AAAA"],
    "explain {} --from 192.0.2.1": ["127.0.0.4", "::1"],
    "probe {} --line default": ["127.0.0.4", "::1"],
    "set domain {} ttl=7 --dry-run": ["127.0.0.4", "::1"],
    "log history domain {} -n 1 --json": [f'"{key}"' for key in KEYS],
    "log answers --key {}": ["127.0.0.4", "::1"],
    "log answers --contains {}": ["127.0.0.4", "::1"],
    "log events --contains {}": ["127.0.0.4", "::1"],
    "log incidents --name {}": [NAME],
}
WRITES = ("disable {}", "disable domain {}", "set domain {} ttl=7", "delete domain {}")


@pytest.mark.slow_cases
@pytest.mark.parametrize("typed", [NAME, "WWW.Example.org.", "中国.example.org", "*.example.net"])
def test_every_command_takes_a_name_for_both_types(run, gtm, typed):
    gtm.apply(list(site()))
    before = gtm.documents().body
    for command in WRITES:
        succeed(run, command.format(typed))
        assert last_written(gtm) == KEYS, command
        gtm.undo(gtm.history(limit=1)[0].revision)
        assert gtm.documents().body == before, command
    eventually(lambda: all(gtm.log("switches", key=key) for key in KEYS))
    for command, expected in READS.items():
        output = succeed(run, command.format(typed))
        assert all(text in output for text in expected), (command, output)


def test_without_public_names_the_checked_host_is_enough(run, gtm, node):
    monitor = given.monitor(protocol="http", host="www.example.com", port=urlsplit(node.url).port)
    gtm.apply([monitor, *site(public_names=(), monitors=["web"])])
    for command in ("disable", "enable"):
        succeed(run, f"{command} www.example.com")
        assert last_written(gtm) == KEYS


def test_a_type_selects_one_access_domain(run, gtm):
    gtm.apply(list(site()))
    succeed(run, "disable www.example.org/aaaa")
    assert last_written(gtm) == KEYS[1:]
    assert json.loads(succeed(run, "show www.example.org/A --json"))["document"]["enabled"]


def test_a_change_that_fits_only_one_type_changes_neither(run, gtm):
    revision = gtm.apply(list(site())).revision
    assert run("set", "domain", NAME, "pools=[IPv4]", "ttl=7").exit_code == 3
    assert run("disable", NAME, "--refuse-harm").exit_code == 14
    with pytest.raises(DocumentError, match="may mean"):
        gtm.delete("access_domain", NAME, expected=revision)
    assert gtm.history(limit=1)[0].revision == revision


def test_a_wildcard_covers_other_names_in_queries_but_not_in_writes(run, gtm):
    gtm.apply(list(site()))
    assert "127.0.0.4" in succeed(run, "probe blog.example.net --line default")
    assert run("delete", "domain", "blog.example.net").exit_code == 4


@pytest.mark.slow_cases
@pytest.mark.parametrize("keeper", ["another name", "all teams"])
def test_a_deletion_takes_only_what_is_its_own(run, gtm, keeper):
    gtm.apply([*site(), given.override("server IPv6", "drain")])
    if keeper == "all teams":
        owned = (document for document in site() if document.name.endswith("IPv6"))
        gtm.apply(
            [Team(name="shop", names=(NAME,)), *(document.model_copy(update={"team": "shop"}) for document in owned)]
        )
    else:
        gtm.put(given.domain("shop.gtm.example.com", ["IPv4"], enabled=False))
    before = gtm.documents().body
    succeed(run, "delete domain www.example.org --with-unused")
    assert last_written(gtm) == ["IPv6", "server IPv6", "server IPv6", *KEYS]
    gtm.undo(gtm.history(limit=1)[0].revision)
    before["overrides"][0]["since"] = ANY  # caches count from the new write
    assert gtm.documents().body == before


@pytest.mark.parametrize(("answer", "remaining"), [("y\n", 0), ("\n", 2)])
def test_a_terminal_offers_to_delete_what_only_the_name_uses(run, gtm, monkeypatch, answer, remaining):
    gtm.apply(list(site()))
    monkeypatch.setattr(Consent, "asks", True)
    monkeypatch.setattr(harm, "_ask", lambda harm: None)
    output = succeed(run, f"delete domain {NAME}", typed=answer)
    assert "uses 2 pools, 2 addresses. Delete them too?" in output
    assert len(gtm.list("address").body) == remaining
    assert ("--with-unused" in output) == bool(remaining)


def test_a_leftover_pool_takes_its_addresses_along(run, gtm):
    gtm.apply(list(site()))
    assert run("delete", "pool", "IPv4", "--with-unused").exit_code == 5
    succeed(run, f"delete domain {NAME}")
    succeed(run, "delete --with-unused pool IPv4")
    assert last_written(gtm) == ["IPv4", "server IPv4"]


def test_the_store_and_an_export_keep_the_public_names(run, gtm):
    gtm.apply(list(site(["www.example.org"])))
    assert gtm.history("access_domain", KEYS[0])[0].changes[0].after["public_names"] == ["www.example.org"]
    assert succeed(run, "export").count("public_names: [www.example.org]") == 2


def test_doctor_follows_the_stated_names_and_guesses_no_others():
    aliases = find_aliases(given.config(site()))
    assert [alias.name for alias in aliases] == ["any.example.net", "www.example.org", "xn--fiqs8s.example.org"]
    assert not any(alias.is_guessed for alias in aliases)
