"""Warnings about settings with which a failure goes unnoticed."""

from datetime import datetime
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding

from tests.support import given
from trunkline.control.writes.warnings import find_warnings
from trunkline.documents.document import Document
from trunkline.results.documents import DocumentChange

CODES = {
    "refused_certificate_passes",
    "only_checked_host_name",
    "certificate_not_for_clients",
}
OTHERS = [
    given.monitor("web", protocol="http"),
    given.monitor("port", protocol="tcp"),
    given.addresses("x", "y", "z"),
    [given.pool(name.upper(), [name]) for name in "xyz"],
]


def codes(changed: Document, *others: Document, fields: tuple[str, ...] = ()) -> list[str]:
    config = given.config(changed, *others, *OTHERS)
    change = DocumentChange(changed.kind, changed.key, "changed" if fields else "created", fields)
    warnings = find_warnings(config, given.carriers(), [change])
    return [warning.reason.code for warning in warnings if warning.reason.code in CODES]


def with_certificate(**fields: Any) -> Document:
    monitor = given.monitor("m", protocol="tcp", tls=True, **fields)
    return monitor.model_copy(update={"client_certificate": "a certificate"})


@pytest.mark.parametrize(
    ("document", "expected"),
    [
        (with_certificate(), ["refused_certificate_passes"]),
        (with_certificate(expect="220"), []),
        (given.address("a", "a.example.net", monitors=["web"]), ["only_checked_host_name"]),
        (given.address("a", "a.example.net", monitors=["web"], flatten=True), []),
        (given.address("a", "a.example.net"), []),
        (given.address("a", "a.example.net", monitors=["web"], mode="manual"), []),
    ],
)
def test_a_new_object_with_weak_failover_gets_a_warning(document: Document, expected: list[str]) -> None:
    assert codes(document) == expected


def test_a_second_host_name_tests_the_resolver() -> None:
    second = given.address("b", "b.example.org", monitors=["web"])
    assert codes(given.address("a", "a.example.net", monitors=["web"]), second) == []


def test_the_warning_is_not_repeated_for_other_changes() -> None:
    address = given.address("a", "a.example.net", monitors=["web"])
    assert codes(address, fields=("monitors",)) == ["only_checked_host_name"]
    assert codes(address, fields=("remark",)) == []
    assert codes(given.pool("P", ["a"]), address) == []


@pytest.mark.parametrize(
    ("purposes", "expected"),
    [
        ([x509.OID_SERVER_AUTH], ["certificate_not_for_clients"]),
        ([x509.OID_SERVER_AUTH, x509.OID_CLIENT_AUTH], []),
        ([], []),
    ],
)
def test_a_client_certificate_must_be_meant_for_clients(purposes, expected) -> None:
    key = Ed25519PrivateKey.generate()
    name = x509.Name.from_rfc4514_string("CN=checks")
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, datetime(2020, 1, 1), datetime(2120, 1, 1))
    if purposes:
        builder = builder.add_extension(x509.ExtendedKeyUsage(purposes), critical=False)
    pem = builder.sign(key, None).public_bytes(Encoding.PEM).decode()
    monitor = given.monitor("m", protocol="https").model_copy(update={"client_certificate": pem})
    assert codes(monitor, fields=("client_certificate",)) == expected
