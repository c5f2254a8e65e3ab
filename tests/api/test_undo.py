"""Undo takes back one revision, keeps later ones, and refuses what conflicts with them."""

import time

import pytest

from tests.support.given import address, override, pool, records, zone
from trunkline.client import Client
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.errors import DocumentError, Forbidden, NotFound


def refusal(gtm: Client, revision: int) -> str:
    before = gtm.documents()
    with pytest.raises(DocumentError) as planned:
        gtm.plan_undo(revision)
    with pytest.raises(DocumentError) as written:
        gtm.undo(revision)
    assert (str(planned.value), gtm.documents()) == (str(written.value), before)
    return str(written.value)


def test_creations_changes_deletions_and_drains_are_taken_back(gtm: Client) -> None:
    gtm.apply([address("a"), address("b", "192.0.2.2")])
    before = gtm.documents().body
    revision = gtm.apply(
        [address("a", "192.0.2.9"), address("c", "192.0.2.3"), override("a", "drain")], prune=True
    ).revision
    assert len(gtm.plan_undo(revision).documents) == 4
    gtm.undo(revision)
    assert gtm.documents().body == before
    assert "already undone" in refusal(gtm, revision)


@pytest.mark.slow
def test_later_changes_of_other_fields_stay_and_those_of_the_same_field_are_named(gtm: Client) -> None:
    gtm.put(address("a"))
    disabled = gtm.patch("address", "a", {"enabled": False}).revision
    moved, again = (
        gtm.patch("address", "a", {"endpoint": endpoint}).revision for endpoint in ("192.0.2.8", "192.0.2.9")
    )
    assert f"endpoint: it was changed again later, last in revision {again}" in refusal(gtm, moved)
    gtm.undo(disabled)
    body = gtm.get("address", "a").body
    assert (body["enabled"], body["endpoint"]) == (True, "192.0.2.9")
    gtm.delete("address", "a")
    assert "deleted later" in refusal(gtm, again)


def test_what_a_later_change_needs_is_not_deleted(gtm: Client) -> None:
    created = gtm.put(address("a")).revision
    gtm.put(pool("P", ["a"]))
    assert "pool P" in refusal(gtm, created)
    with pytest.raises(NotFound, match="the history has no revision"):
        gtm.undo(created + 1000)


def test_later_changes_of_other_records_stay(gtm: Client) -> None:
    def write(**hosts: int) -> int:
        return gtm.put(zone("example.com", *(records(name, "A", f"192.0.2.{n}") for name, n in hosts.items()))).revision

    write(www=1, old=5)
    first = write(www=2, new=6)
    second = write(www=2, new=6, mail=3)
    write(www=2, new=6, mail=4)
    assert "mail.example.com A: it was changed again later" in refusal(gtm, second)
    gtm.undo(first)
    documents = {
        record["name"]: record["data"]
        for record in gtm.get("zone", "example.com").body["records"]
        if record["type"] == "A"
    }
    assert (documents["www"], documents["old"], documents["mail"]) == (["192.0.2.1"], ["192.0.2.5"], ["192.0.2.4"])
    assert "new" not in documents


def test_an_operator_cannot_undo_what_only_admins_change(gtm: Client) -> None:
    revision = gtm.put(Settings(tie="keep")).revision
    with Client(gtm.url, gtm.create_token("undoer", role="operator").secret) as operator, pytest.raises(Forbidden):
        operator.undo(revision)
    gtm.revoke_token("undoer")


def test_settings_are_undone_also_if_they_had_only_defaults(gtm: Client) -> None:
    created = gtm.put(Settings(tie="keep")).revision
    gtm.put(Settings(tie="keep", by_line=False))
    gtm.undo(created)
    gtm.undo(gtm.put(Settings()).revision)
    assert Settings.model_validate(gtm.get("settings", "global").body) == Settings(by_line=False)


def test_a_drain_that_comes_back_begins_anew_and_keeps_its_end(gtm: Client) -> None:
    now = time.time()
    gtm.put(address("a"))
    drained = gtm.put(override("a", "drain", since=now - 7000, expires=now + 200)).revision
    cleared = gtm.delete("override", "a").revision
    gtm.undo(cleared)
    body = gtm.get("override", "a").body
    assert (body["since"] >= now, body["expires"]) == (True, now + 200)
    assert "already undone" in refusal(gtm, cleared)
    gtm.undo(drained)
    assert gtm.list("override").body == []


def test_the_token_of_a_location_gets_its_former_name_back(gtm: Client) -> None:
    gtm.put(Location(name="old"))
    gtm.create_token("its agent", role="agent", location="old")
    gtm.undo(gtm.rename("place", "old", "new").revision)
    places = [token.place for token in gtm.tokens() if token.name == "its agent"]
    gtm.revoke_token("its agent")
    assert places == ["old"]
