"""The fields of secondary zones: valid values, errors, and secrets."""

from typing import Any

import pytest

from tests.support import given
from trunkline.control.transfers.follow import MAX_REFRESH, MIN_REFRESH, next_check
from trunkline.documents.editing.differences import field_changes
from trunkline.documents.reading.read import read_data
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.secrets import body_without_secrets, with_stored_secrets, without_secrets
from trunkline.documents.zones.serial import is_newer
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError

KEY = {"name": "transfer", "secret": "c2VjcmV0"}


def secondary(**fields: Any) -> Zone:
    return Zone.model_validate({"name": "example.com", "primaries": ["192.0.2.1"], **fields})


@pytest.mark.parametrize(
    ("written", "read"),
    [
        ("192.0.2.1", "192.0.2.1"),
        ("192.0.2.1:53", "192.0.2.1"),
        ("192.0.2.1:5353", "192.0.2.1:5353"),
        ("2001:DB8::1", "2001:db8::1"),
        ("[2001:db8::1]", "2001:db8::1"),
        ("[2001:db8::1]:5353", "[2001:db8::1]:5353"),
    ],
)
def test_primary_is_an_address_with_an_optional_port(written: str, read: str) -> None:
    assert secondary(primaries=written).primaries == (read,)


@pytest.mark.parametrize(
    ("fields", "field", "message"),
    [
        ({"primaries": ["ns1.example.net"]}, "primaries.0", "is not an IP address"),
        ({"primaries": ["192.0.2.1:0"]}, "primaries.0", "has no valid port"),
        ({"primaries": ["192.0.2.1:http"]}, "primaries.0", "has no valid port"),
        ({"primaries": ["0.0.0.0"]}, "primaries.0", "is not the address of a single host"),
        ({"tsig": {"name": "transfer"}}, "tsig.secret", "is missing"),
        ({"tsig": {**KEY, "secret": "no base64!"}}, "tsig.secret", "should be a secret in Base64"),
        ({"tsig": {**KEY, "algorithm": "sha256"}}, "tsig.algorithm", "did you mean hmac-sha256?"),
    ],
)
def test_invalid_field_is_reported(fields: dict[str, Any], field: str, message: str) -> None:
    with pytest.raises(DocumentError) as refused:
        read_data({"zones": [{"name": "example.com", "primaries": ["192.0.2.1"], **fields}]})
    (problem,) = refused.value.problems
    assert (problem.field, message in str(problem)) == (field, True), problem


@pytest.mark.parametrize(
    ("zone", "expected"),
    [
        (secondary(), []),
        (secondary(primaries=["192.0.2.1", "192.0.2.1:53"]), ["primaries.1: primary server 192.0.2.1 is listed twice"]),
        (given.zone(tsig=KEY), ["tsig: a TSIG key signs transfers, and this zone has neither primaries"]),
        (given.zone(tsig=KEY, secondaries=["192.0.2.53", "[2001:db8::53]:5353"]), []),
        (given.zone(secondaries=["192.0.2.53"] * 2), ["secondaries.1: secondary server 192.0.2.53 is listed twice"]),
        (given.zone(secondaries=["192.0.2.53"], dnssec=True), ["secondaries: the zone is signed, and copies"]),
        (secondary(records=[given.records("www", "A", "192.0.2.2")]), ["records: example.com has no NS records"]),
    ],
)
def test_combinations_are_checked(zone: Zone, expected: list[str]) -> None:
    found = given.problems(zone)
    assert len(found) == len(expected)
    assert all(text in one for text, one in zip(expected, found, strict=True)), found


def test_secret_is_hidden_and_restored() -> None:
    zone = secondary(tsig=KEY)
    other = secondary(tsig={**KEY, "secret": "b3RoZXI="})
    hidden = without_secrets(zone)
    assert isinstance(hidden, Zone)
    assert hidden.tsig
    assert hidden.tsig.secret == HIDDEN
    assert body_without_secrets("zone", zone.model_dump()) == hidden.model_dump()
    assert with_stored_secrets([hidden], given.config(zone)) == [zone]
    with pytest.raises(DocumentError, match=r"tsig\.secret"):
        with_stored_secrets([hidden], given.config(secondary()))
    shown = [str(field_changes(*sides)) for sides in ((zone, other), (secondary(), zone), (zone, secondary()))]
    assert all("tsig" in one and "c2VjcmV0" not in one for one in shown), shown


@pytest.mark.parametrize(
    ("refresh", "retry", "normal", "after_failure"),
    [(7200, 900, MAX_REFRESH, MAX_REFRESH), (30, 10, 30, 10), (1, 1, MIN_REFRESH, MIN_REFRESH)],
)
def test_times_of_the_soa_record_are_limited(refresh: int, retry: int, normal: int, after_failure: int) -> None:
    zone = given.zone("example.com", given.records("@", "SOA", f"ns1 admin 1 {refresh} {retry} 3600 60"))
    assert (next_check(zone, failed=False), next_check(zone, failed=True)) == (normal, after_failure)


@pytest.mark.parametrize(
    ("serial", "present", "newer"),
    [(2, 1, True), (1, 1, False), (1, 2, False), (0, 2**32 - 1, True), (2**32 - 1, 0, False)],
)
def test_serials_begin_again_after_the_highest(serial: int, present: int, newer: bool) -> None:
    assert is_newer(serial, present) is newer
