"""Keys of signed zones: their records, and what is due when."""

import dns.dnssec
import dns.name
import dns.rdata
import pytest

from tests.support.given import config, domain, records, zone
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.zones import signing_schedule
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.public_key import ds_text
from trunkline.documents.zones.signing_schedule import KEY_RETENTION_SECONDS, schedule

SIGNED = zone("example.com", records("ns1", "A", "192.0.2.53", ttl=3600), ttl=60, dnssec=True)
PRIVATE = "5e" * 32
UNSIGNED = zone("example.com")


def key(number: int = 1, made: float = 0.0, **fields: object) -> SigningKey:
    """A key pair that does not sign, but has all records."""
    return SigningKey.model_validate({"private": PRIVATE, "public": f"{number:0128x}", "made": made, **fields})


def keys(*signing_key: SigningKey, **fields: object) -> ZoneKeys:
    return ZoneKeys.model_validate({"name": "example.com", "keys": signing_key or (key(),), "since": 0.0, **fields})


def written(document: Document, present: ZoneKeys, now: float) -> ZoneKeys | None:
    """The keys after what is due at that time; None if they are deleted."""
    due = schedule(config(document, present), now)
    if due.deleted:
        return None
    return next((document for document in due.put if isinstance(document, ZoneKeys)), present)


@pytest.mark.parametrize(("digest_type", "name"), [(1, "SHA1"), (2, "SHA256"), (4, "SHA384")])
def test_tag_and_ds_record_are_those_of_another_implementation(digest_type: int, name: str) -> None:
    origin = dns.name.from_text("example.com")
    signing_key = key(0xFFFF_1234_0001 << 400)
    dnskey = dns.rdata.from_text("IN", "DNSKEY", signing_key.dnskey_text)
    assert (dnskey.to_wire(), dns.dnssec.key_id(dnskey)) == (signing_key.dnskey, signing_key.tag)
    ds = dns.dnssec.make_ds(origin, dnskey, name, validating=True)
    assert ds_text(signing_key.ds(origin.to_wire() or b"", digest_type) or b"") == ds.to_text().upper()


def test_private_keys_are_not_in_texts_about_the_document() -> None:
    assert PRIVATE not in repr(keys()) + repr(key())
    with pytest.raises(ValueError, match="private") as refused:
        SigningKey.model_validate({"private": "secret-Xq42", "public": f"{1:0128x}", "made": 0})
    assert "Xq42" not in str(refused.value)


def test_a_signed_zone_without_keys_needs_one() -> None:
    assert schedule(config(SIGNED), 5.0)[:4] == (("example.com",), (), (), None)
    assert schedule(config(UNSIGNED), 5.0)[:4] == ((), (), (), None)


@pytest.mark.parametrize(
    ("found", "at"),
    [
        (config(SIGNED, keys()), 3600.0),
        (config(SIGNED, keys(), domain("www.example.com", ttl=7200)), 7200.0),
        (config(SIGNED, keys(), zone("sub.example.com", ttl=9000), domain("www.sub.example.com", ttl=9000)), 3600.0),
        (config(SIGNED, keys(key(1, announced=True), key(2, made=5000.0))), 5060.0),
        (config(SIGNED.model_copy(update={"ttl": 2_000_000_000}), keys()), 604_800.0),
    ],
    ids=["records", "an access domain", "not those of another zone", "a second key", "at most a week"],
)
def test_a_key_is_announced_when_caches_have_no_older_answers(found: Config, at: float) -> None:
    early = schedule(found, at - 1)
    assert (early.put, early.next) == ((), at)
    (announced,) = schedule(found, at).put
    assert isinstance(announced, ZoneKeys)
    assert announced.announced is announced.newest


def test_a_retired_key_is_deleted_when_its_time_has_come() -> None:
    both = keys(key(1, announced=True), key(2, announced=True)).retired(9000.0)
    assert schedule(config(SIGNED, both), 8999.0).next == 9000.0
    after = written(SIGNED, both, 9000.0)
    assert after
    assert [key.tag for key in after.keys] == [key(2).tag]


def test_keys_stay_for_some_time_after_signing_ended_and_are_used_again() -> None:
    ended = written(UNSIGNED, keys(key(announced=True)), 100.0)
    assert ended
    assert ended.ended == 100.0
    assert written(UNSIGNED, ended, 100.0 + KEY_RETENTION_SECONDS - 1) == ended
    assert written(UNSIGNED, ended, 100.0 + KEY_RETENTION_SECONDS) is None
    again = written(SIGNED, ended, 200.0)
    assert again == keys(since=200.0)
    assert not again.newest.announced


def test_an_internal_error_in_one_zone_delays_no_other(monkeypatch: pytest.MonkeyPatch) -> None:
    def updated(keys: ZoneKeys, usable: float, now: float) -> ZoneKeys:
        if keys.name == "example.com":
            raise KeyError("a bug")
        return original(keys, usable, now)

    original = signing_schedule._keys_while_signed
    monkeypatch.setattr(signing_schedule, "_keys_while_signed", updated)
    zones = [
        zone(name, records("ns1", "A", "192.0.2.53"), ttl=60, dnssec=True) for name in ("example.com", "example.net")
    ]
    due = schedule(config(*zones, keys(), keys().model_copy(update={"name": "example.net"})), 1e6)
    assert [document.key for document in due.put] == ["example.net"]
    assert "KeyError at" in str(due.failures["example.com"])
