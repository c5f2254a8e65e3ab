"""The field `move` of a zone: pasted keys, errors, warnings, and what the zone publishes."""

from base64 import b64encode
from typing import Any

import dns.dnssec
import dns.rdata
import pytest
from dns.rdatatype import RdataType
from hypothesis import given
from hypothesis import strategies as st

from tests.support.given import config, records, zone
from trunkline.documents.reading.read import read_document
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.move import MoveProgress
from trunkline.documents.zones.pasted_keys import read_keys
from trunkline.documents.zones.public_key import PublicKey
from trunkline.documents.zones.secondary_zone import zone_problems
from trunkline.documents.zones.signing_schedule import MAX_MOVE_DAYS, schedule
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError
from trunkline.reasons.reason import Reason
from trunkline.snapshot.zone import compile_zone

ORIGIN = b"\7example\3com\0"
BASE64 = b64encode(bytes(range(64))).decode()
HEAD = BASE64[:56]
TAIL = BASE64[56:]
KSK = f"257 3 13 {BASE64}"
ZSK = f"256 3 13 {BASE64}"
SECRET = b64encode(bytes(range(100, 132))).decode()
SIGNATURE = f"DNSKEY 13 2 3600 20270101000000 20261201000000 12345 example.com. {HEAD} {TAIL}"

OWN = SigningKey(private="01" * 32, public="02" * 64, made=0, announced=True)
KEYS = ZoneKeys(name="example.com", keys=(OWN,), since=0)


def rsa_key(number: int) -> str:
    return PublicKey.of(256, 8, b"\3\1\0\1" + bytes([number]) * 256).text


def read(**move: Any) -> Zone:
    written = {"name": "example.com", "move": {"nameservers": "ns.old.example", **move}}
    return read_document(Zone, written, lambda path: "")


def signed(*record_sets: Any, **fields: Any) -> Zone:
    return zone("example.com", records("ns1", "A", "192.0.2.53"), *record_sets, dnssec=True, **fields)


def moving(*record_sets: Any, **move: Any) -> Zone:
    return signed(*record_sets, move={"nameservers": "ns.old.example", **move})


@pytest.mark.parametrize(
    "pasted",
    [
        [KSK, ZSK],
        [KSK, ZSK, "", KSK],
        f"257 3 13 {HEAD} {TAIL}\n256 3 13 {HEAD} {TAIL}\n{SIGNATURE}\n",
        f"DNSKEY {KSK}\r\nIN DNSKEY {ZSK}",
        f"@ 1h IN dnskey {KSK}\n\tIN 3600 CDNSKEY 256 3 ECDSAP256SHA256 {BASE64}",
        f"Example.COM DNSKEY 257 3 13\n{HEAD}\n{TAIL}\n256 3 13 {HEAD}\n{TAIL}",
        f"; This is a key-signing key, keyid 1.\n; Created: 20260101 (Thu)\nexample.com. IN DNSKEY {KSK}\n"
        f"; This is a zone-signing key\nexample.com. 3600 IN DNSKEY {ZSK}\n",
        ";; QUESTION SECTION:\n;example.com.\t\tIN DNSKEY\n\n;; ANSWER SECTION:\n"
        f"example.com.\t3600 IN\tDNSKEY 257 3 13 (\n\t\t{HEAD}\n\t\t{TAIL}\n\t\t) ; KSK; alg = ECDSAP256SHA256\n"
        f"example.com.\t3600 IN\tDNSKEY 256 3 13 (\n\t\t{HEAD}\n\t\t{TAIL}\n\t\t) ; ZSK\n"
        "example.com.\t3600 IN\tRRSIG DNSKEY 13 2 3600 (\n\t\t20270101000000 20261201000000 12345 example.com.\n"
        f"\t\t{HEAD}\n\t\t{TAIL} )\n\n;; Query time: 0 msec\n",
    ],
    ids=["data", "repeated", "dig +short", "no owner", "zone file", "wrapped", "key files", "dig +multiline"],
)
def test_keys_are_read_in_every_usual_form(pasted: str | list[str]) -> None:
    move = read(keys=pasted).move
    assert move
    assert move.keys == (KSK, ZSK)


@pytest.mark.parametrize(
    ("pasted", "code"),
    [
        (f"Private-key-format: v1.3\nAlgorithm: 13 (ECDSAP256SHA256)\nPrivateKey: {SECRET}\n", "private_key_pasted"),
        (f"-----BEGIN PRIVATE KEY-----\n{SECRET}\n-----END PRIVATE KEY-----", "private_key_pasted"),
        (SECRET, "not_a_dnskey"),
        (f"257 3 13 {SECRET}", "key_damaged"),
        (f"example.com. IN DS 12345 13 2 {'AB' * 32}", "ds_pasted"),
        (f"12345 13 2 {'AB' * 28} {'AB' * 4}", "ds_pasted"),
        ("; only a comment", "not_a_dnskey"),
        ("www.example.com. 60 IN A 192.0.2.1", "not_a_dnskey"),
        (f"257 3 13 {HEAD}", "key_damaged"),
        (f"257 3 13 ( {BASE64}", "key_damaged"),
        (f"{KSK} {ZSK}", "key_damaged"),
        ("256 3 8 AwEAAQ==", "key_damaged"),
        ("256 3 8 no-base64", "key_damaged"),
        (f"example.com. example.net. DNSKEY {KSK}", "not_a_dnskey"),
        (257, "list_type"),
        (f"0 3 13 {BASE64}", "not_a_zone_key"),
        (f"257 2 13 {BASE64}", "not_a_zone_key"),
        (f"257 3 99 {BASE64}", "key_algorithm_unknown"),
        (f"example.net. IN DNSKEY {KSK}", "key_of_other_zone"),
        ([rsa_key(number) for number in range(1, 18)], "too_many_keys"),
        ("A" * 70_000, "value_too_long"),
    ],
    ids=lambda value: value[:30] if isinstance(value, str) else "list",
)
def test_other_text_is_refused_and_never_quoted(pasted: object, code: str) -> None:
    with pytest.raises(DocumentError) as refusal:
        read(keys=pasted)
    assert [problem.reason.code for problem in refusal.value.problems] == [code]
    assert SECRET[:12] not in str(refusal.value)


@given(
    st.lists(st.sampled_from(["257", "3", "13", "8", "DNSKEY", "IN", "(", ")", ";", "\n", "a..b", "é", "٣", BASE64]))
)
def test_any_text_gives_keys_or_a_reason(words: list[str]) -> None:
    try:
        outcome = read_keys(" ".join(words))[0].key
    except ValueError as error:
        outcome = error.args[0]
    assert isinstance(outcome, PublicKey | Reason)


@given(st.binary(min_size=1, max_size=600), st.sampled_from([8, 13, 15]))
def test_tag_and_ds_record_are_those_of_dnspython(data: bytes, algorithm: int) -> None:
    key = PublicKey.of(257, algorithm, data)
    rdata: Any = dns.rdata.from_text("IN", "DNSKEY", key.text)
    assert key.tag == dns.dnssec.key_id(rdata)
    assert key.ds(ORIGIN, 4) == dns.dnssec.make_ds("example.com.", rdata, "SHA384").to_wire()


def test_only_a_signed_zone_moves() -> None:
    unsigned = moving().model_copy(update={"dnssec": False})
    assert [problem.reason.code for problem in zone_problems(unsigned)] == ["move_unsigned"]


def test_pasted_and_imported_keys_have_one_limit() -> None:
    crowded = moving(records("@", "DNSKEY", KSK), keys=[rsa_key(number) for number in range(1, 17)])
    assert [problem.reason.code for problem in zone_problems(crowded)] == ["too_many_keys"]


def apex_of(document: Zone) -> dict[int, tuple[bytes, ...]]:
    return {record_set.type: record_set.rdatas for record_set in compile_zone(document, 1, KEYS).names[ORIGIN]}


def test_a_moving_zone_publishes_each_key_once_and_no_cds() -> None:
    imported = records("@", "DNSKEY", ZSK, KSK, OWN.dnskey_text)
    cds = records("@", "CDS", f"12345 13 2 {'AB' * 32}")
    apex = apex_of(moving(imported, cds, keys=KSK))
    assert [PublicKey(data).text for data in apex[RdataType.DNSKEY]] == [OWN.dnskey_text, KSK, ZSK]
    assert apex.keys().isdisjoint({RdataType.CDS, RdataType.CDNSKEY})

    after_move = apex_of(signed(imported))
    assert after_move[RdataType.DNSKEY] == after_move[RdataType.CDNSKEY] == (OWN.dnskey,)


def with_progress(**fields: Any) -> ZoneKeys:
    return KEYS.model_copy(update={"move": MoveProgress(began=0, direction="in", **fields)})


@pytest.mark.parametrize(
    ("changed", "keys", "codes"),
    [
        (moving(keys=KSK), KEYS, ["move_under_way"]),
        (moving(records("@", "DNSKEY", KSK)), KEYS, ["move_under_way"]),
        (moving(keys=rsa_key(1)), KEYS, ["move_under_way", "move_other_algorithm"]),
        (
            moving(keys=[rsa_key(number) for number in range(1, 5)]),
            KEYS,
            ["move_under_way", "move_other_algorithm", "dnskey_response_large"],
        ),
        (moving(nameservers="ns1.example.com"), KEYS, ["move_under_way", "move_old_nameservers"]),
        (signed(), with_progress(), ["move_abandoned"]),
        (signed(), with_progress(finished=True), []),
    ],
)
def test_warnings(changed: Zone, keys: ZoneKeys, codes: list[str]) -> None:
    assert [warning.reason.code for warning in warn(config(changed, keys))] == codes


def test_the_warning_about_imported_keys_names_the_move() -> None:
    (warning,) = warn(config(signed(records("@", "DNSKEY", KSK))))
    assert "set move" in str(warning.reason)


def test_progress_begins_and_ends_with_the_move_and_a_long_move_is_overdue() -> None:
    deadline = MAX_MOVE_DAYS * 86_400
    assert schedule(config(moving(), KEYS), 0).put == (with_progress(),)
    in_time = schedule(config(moving(), with_progress()), deadline - 1)
    assert (in_time.put, in_time.overdue, in_time.next) == ((), (), deadline)
    assert schedule(config(moving(), with_progress()), deadline).overdue == ("example.com",)
    ended = schedule(config(signed(), with_progress()), deadline)
    assert (ended.put, ended.overdue) == ((KEYS,), ())
