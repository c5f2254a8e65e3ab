"""Renaming over HTTP: plan, one write with all references, history, roles and conditions."""

import httpx
import pytest

from tests.support.given import address, domain, override, pool, zone
from trunkline.client import Client
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.settings import Settings
from trunkline.errors import Conflict, DocumentError, Forbidden, NotFound

CHANGED = [
    ("address", "a", "deleted"),
    ("address", "b", "created"),
    ("override", "a", "deleted"),
    ("override", "b", "created"),
    ("pool", "P", "changed"),
]


@pytest.fixture(autouse=True)
def served(gtm: Client) -> None:
    """An access domain over one address that is set up by an override."""
    gtm.apply([zone(), address("a", "127.9.0.1"), pool("P", ["a"]), domain("x.example.com", ["P"])])
    gtm.put(override("a", "up"))


def test_renaming_is_one_write_and_changes_no_answer(gtm: Client) -> None:
    before = gtm.documents().revision
    former = gtm.get("override", "a").body
    planned = gtm.plan_rename("address", "a", "b")
    assert [(document.kind, document.key, document.what) for document in planned.documents] == CHANGED
    assert planned.answers == ()
    assert gtm.documents().revision == before
    done = gtm.rename("address", "a", "b")
    assert (done.revision, done.documents) == (before + 1, planned.documents)
    assert [address["address"] for address in gtm.get("pool", "P").body["addresses"]] == ["b"]
    assert gtm.get("override", "b").body == former | {"name": "b"}
    assert gtm.explain("x.example.com", "127.0.0.1").answer == ("127.9.0.1",)
    written = gtm.history(limit=1)[0]
    assert (written.revision, written.by, written.why) == (before + 1, "local", "rename address a to b")


def test_invalid_renamings_are_refused(gtm: Client) -> None:
    gtm.put(address("taken", "127.9.0.2"))
    for kind, key, new, error, message in [
        ("address", "none", "b", NotFound, "there is no address none"),
        ("address", "a", "taken", DocumentError, "the address taken already exists"),
        ("address", "a", "a", DocumentError, "the address a already exists"),
        ("address", "a", "b/c", DocumentError, "no slash"),
        ("zone", "example.com", "example.net", DocumentError, "a zone cannot be renamed"),
    ]:
        with pytest.raises(error, match=message):
            gtm.plan_rename(kind, key, new)
        with pytest.raises(error, match=message):
            gtm.rename(kind, key, new)


def test_a_conditional_renaming_checks_its_condition(gtm: Client) -> None:
    read = gtm.get("address", "a").revision
    planned = gtm.plan_rename("address", "a", "b")
    gtm.patch("address", "a", {"remark": "by another"})
    with pytest.raises(Conflict):
        gtm.rename("address", "a", "b", expected=read)
    with pytest.raises(Conflict):
        gtm.rename("address", "a", "b", store=planned.revision)
    assert gtm.rename("address", "a", "b", expected=gtm.get("address", "a").revision).published


def test_only_admins_rename_contact_groups(gtm: Client, http: httpx.Client) -> None:
    group = ContactGroup.model_validate({"name": "ops", "channels": [{"url": "json://127.0.0.1:9"}]})
    gtm.apply([group, Settings(alert_groups=("ops",))])
    secret = gtm.create_token("hand", role="operator").secret
    try:
        with Client(str(http.base_url), secret) as operator:
            assert operator.rename("address", "a", "b").documents
            with pytest.raises(Forbidden, match="contact_group"):
                operator.rename("contact_group", "ops", "people")
    finally:
        gtm.revoke_token("hand")
    gtm.rename("contact_group", "ops", "people")
    assert gtm.get("settings", "global").body["alert_groups"] == ["people"]
