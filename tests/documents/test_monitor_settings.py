"""Bad expectations and TLS settings of monitors are refused with cause and remedy, and without secrets."""

from typing import Any

import pytest
import trustme
from cryptography.hazmat.primitives import serialization

from tests.support import given
from tests.support.certificates import client_fields
from trunkline.documents.reading.read import read_data
from trunkline.documents.secrets import with_stored_secrets, without_secrets, without_write_only
from trunkline.documents.validation.check import check
from trunkline.errors import DocumentError

AUTHORITY = trustme.CA()
CLIENT = client_fields(AUTHORITY)
CERTIFICATE = CLIENT["client_certificate"]
KEY = CLIENT["client_key"]


def with_password(key: str) -> str:
    encryption = serialization.BestAvailableEncryption(b"password")
    loaded = serialization.load_pem_private_key(key.encode(), None)
    return loaded.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption).decode()


def refusal(fields: dict[str, Any]) -> str:
    try:
        (parsed,) = read_data({"monitors": [{"name": "m", "protocol": "https", **fields}]})
    except DocumentError as error:
        return str(error)
    return "; ".join(map(str, check(given.config(parsed.document), given.KNOWN_LINES)))


REFUSED = {
    "status 99": ({"status_codes": [99]}, "99 is not a status code or a range of them (write 200, 200-299 or 2xx"),
    "a range backwards": ({"status_codes": ["399-200"]}, "'399-200' is not a status code"),
    "a boolean": ({"status_codes": [True]}, "True is not a status code"),
    "two rules": ({"status_codes": [200], "status_threshold": 400}, "status_codes replaces status_threshold"),
    "an open group": ({"pattern": "(a"}, "pattern: is not a valid pattern: 'missing ): (a'"),
    "lookahead": ({"absent_pattern": "a(?=b)"}, "no backreferences or lookaround"),
    "repetitions": ({"pattern": ".{0,1000}"}, "pattern: is too complex"),
    "many more": ({"pattern": r"\pL{1000}" * 100}, "pattern: is too complex"),
    "a long pattern": ({"pattern": "a" * 1001}, "at most 1000 characters"),
    "no body": ({"absent_text": "x", "method": "HEAD"}, "absent_text needs `method: GET`"),
    "odd digits": ({"protocol": "tcp", "quit": "hex: 0"}, "is not hexadecimal"),
    "a name with a port": ({"tls_name": "a.example:443"}, "is not a host name or IP address"),
    "an empty name": ({"tls_name": ""}, "is not a host name or IP address"),
    "a name without SNI": ({"tls_name": "a.example", "sni": False}, "tls_name needs `sni: true`"),
    "tcp without TLS": ({"protocol": "tcp", **CLIENT}, "client_certificate needs `tls: true`"),
    "grpc without TLS": ({"protocol": "grpc", "tls_name": "a.example"}, "tls_name needs `tls: true`"),
    "http": ({"protocol": "http", "client_key": KEY}, "https"),
    "an unused authority": ({"ca_certificate": CERTIFICATE}, "ca_certificate needs `verify: true`"),
    "a file name": ({"ca_certificate": "/etc/ca.pem", "verify": True}, "is not a certificate in PEM"),
    "a file name for the client": (CLIENT | {"client_certificate": "/etc/client.pem"}, "client_certificate: is not a"),
    "no key": ({"client_certificate": CERTIFICATE}, "client_certificate needs `client_key`"),
    "no certificate": ({"client_key": KEY}, "client_key needs `client_certificate`"),
    "both in one": (CLIENT | {"client_certificate": KEY + CERTIFICATE}, "contains a private key"),
    "a damaged key": (CLIENT | {"client_key": KEY[:-40]}, "is not a private key in PEM"),
    "a list": (CLIENT | {"client_key": KEY.split()}, "client_key"),
    "a password": (CLIENT | {"client_key": with_password(KEY)}, "is protected by a password"),
    "another key": (client_fields(AUTHORITY) | {"client_key": KEY}, "does not belong to the first certificate"),
}


@pytest.mark.parametrize(("fields", "message"), REFUSED.values(), ids=REFUSED)
def test_a_bad_setting_is_refused(fields: dict[str, Any], message: str) -> None:
    text = refusal(fields)
    assert message in text
    assert KEY.splitlines()[1][:12] not in text


def test_good_settings_are_accepted_and_normalized() -> None:
    fields = {"status_codes": ["200", "3XX", "400 - 404"], "pattern": "OK ", **CLIENT}
    assert refusal(fields) == ""
    assert refusal(CLIENT | {"client_key": "(hidden)"}) == ""
    stored = given.monitor(protocol="https", **fields).model_dump(mode="json")
    assert (stored["status_codes"], stored["pattern"]) == ([200, "300-399", "400-404"], "OK ")


def test_placeholders_stand_for_the_stored_key_and_payload() -> None:
    monitor = given.monitor(tls=True, send="AUTH s3cret\r\n", **CLIENT)
    shown = without_secrets(monitor)
    assert shown.model_dump(include={"send", "client_key"}) == {"send": "(hidden)", "client_key": "(hidden)"}
    assert with_stored_secrets([shown], given.config(monitor)) == [monitor]
    with pytest.raises(DocumentError) as refused:
        with_stored_secrets([shown], given.config())
    assert [problem.field for problem in refused.value.problems] == ["client_key", "send"]
    assert without_secrets(given.monitor(send="PING\r\n")) == given.monitor(send="PING\r\n")


def test_admins_see_the_payload_but_not_the_key() -> None:
    shown = without_write_only(given.monitor(tls=True, send="AUTH s3cret", **CLIENT))
    assert shown.model_dump(include={"send", "client_key"}) == {"send": "AUTH s3cret", "client_key": "(hidden)"}
