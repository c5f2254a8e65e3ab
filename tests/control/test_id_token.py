"""Which ID tokens are accepted, and what is read from them."""

import base64
import hmac
import json
from typing import Any

import pytest
from joserfc import jws
from joserfc.jwk import ECKey, RSAKey

from trunkline.control.sign_in.browser import Identified, require_rights
from trunkline.control.sign_in.id_token import groups_in, user_of, verify
from trunkline.documents.sign_in import SignIn
from trunkline.errors import Forbidden, Unauthorized
from trunkline.reasons.reason import reason_of

NOW = 1_800_000_000
SETTINGS = SignIn.model_validate(
    {"issuer": "https://id.example.com", "client_id": "trunkline", "groups": [{"group": "dns", "role": "admin"}]}
)
CLAIMS = {"iss": SETTINGS.issuer, "aud": "trunkline", "sub": "u1", "nonce": "n", "iat": NOW, "exp": NOW + 300}

RSA = RSAKey.generate_key(2048, {"kid": "rsa"})
EC = ECKey.generate_key("P-256", {"kid": "ec"})
FOREIGN = ECKey.generate_key("P-256", {"kid": "ec"})
KEYS = [{"kty": "unknown"}, {"kty": "RSA", "n": "!"}, RSA.as_dict(private=False), EC.as_dict(private=False)]


def signed(key: Any = EC, header: dict[str, Any] | None = None, **changes: Any) -> str:
    claims = {name: value for name, value in (CLAIMS | changes).items() if value is not None}
    return jws.serialize_compact(header or {"alg": "ES256", "kid": "ec"}, json.dumps(claims), key)


def encoded(content: bytes) -> str:
    return base64.urlsafe_b64encode(content).decode().rstrip("=")


def unsigned(algorithm: Any) -> str:
    return ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": algorithm, "kid": "rsa"}, CLAIMS))


def with_public_key_as_secret() -> str:
    content = unsigned("HS256")
    return f"{content}.{encoded(hmac.digest(RSA.as_pem(private=False), content.encode(), 'sha256'))}"


def with_other_claims() -> str:
    header, _, signature = signed().split(".")
    return ".".join([header, signed(sub="u2").split(".")[1], signature])


ACCEPTED = {
    "ES256": signed(),
    "RS256": signed(RSA, {"alg": "RS256", "kid": "rsa"}),
    "without a key ID": signed(header={"alg": "ES256"}),
    "with certificates in the header": signed(header={"alg": "ES256", "kid": "ec", "x5c": ["A" * 2000] * 3}),
    "with thousands of groups": signed(groups=[f"{number:040}" for number in range(4000)]),
    "one audience in a list": signed(aud=["trunkline"]),
    "several audiences, issued to this client": signed(aud=["account", "trunkline"], azp="trunkline"),
    "from a clock that is a minute ahead": signed(iat=NOW + 60),
}

REFUSED = {
    "another issuer": (signed(iss="https://id.example.net"), "id_token_issuer"),
    "an issuer with a slash": (signed(iss=SETTINGS.issuer + "/"), "id_token_issuer"),
    "another audience": (signed(aud="wiki"), "id_token_audience"),
    "an audience that contains the client's name": (signed(aud="trunkline-test"), "id_token_audience"),
    "no audience": (signed(aud=[]), "id_token_audience"),
    "issued to another of its audiences": (signed(aud=["wiki", "trunkline"], azp="wiki"), "id_token_audience"),
    "another nonce": (signed(nonce="m"), "id_token_nonce"),
    "no nonce": (signed(nonce=None), "id_token_nonce"),
    "algorithm none": (unsigned("none") + ".", "id_token_algorithm"),
    "HS256 with the public key": (with_public_key_as_secret(), "id_token_algorithm"),
    "a list as algorithm": (unsigned(["RS256"]) + ".", "id_token_algorithm"),
    "no token": ("é", "id_token_algorithm"),
    "no signature": (unsigned("RS256") + ".", "id_token_signature"),
    "another key": (signed(FOREIGN), "id_token_signature"),
    "its own key in the header": (
        signed(FOREIGN, {"alg": "ES256", "jwk": FOREIGN.as_dict(private=False)}),
        "id_token_signature",
    ),
    "changed claims": (with_other_claims(), "id_token_signature"),
    "expired": (signed(iat=NOW - 900, exp=NOW - 600), "id_token_expired"),
    "from the future": (signed(iat=NOW + 600, exp=NOW + 900), "id_token_early"),
    "not valid yet": (signed(nbf=NOW + 600), "id_token_early"),
    "no expiry": (signed(exp=None), "id_token_incomplete"),
    "an expiry that is not a number": (signed(exp=float("nan")), "id_token_incomplete"),
    "no subject": (signed(sub=None), "id_token_incomplete"),
}


@pytest.mark.parametrize("case", ACCEPTED)
def test_a_token_of_the_provider_is_accepted(case: str) -> None:
    assert verify(ACCEPTED[case], KEYS, SETTINGS, "n", NOW)["sub"] == "u1"


@pytest.mark.parametrize("case", REFUSED)
def test_any_other_token_is_refused_with_its_cause(case: str) -> None:
    token, code = REFUSED[case]
    with pytest.raises(Unauthorized) as refusal:
        verify(token, KEYS, SETTINGS, "n", NOW)
    assert reason_of(refusal.value).code == code


@pytest.mark.parametrize(
    ("claims", "name"),
    [
        ({"preferred_username": "张伟", "email": "zhang@example.com"}, "张伟"),
        ({"preferred_username": 7, "email": "zhang@example.com"}, "zhang@example.com"),
        ({"name": "-a/b #1\n"}, "_a_b__1_"),
        ({"upn": "zhang@example.com", "unique_name": "CORP\\zhang"}, "zhang@example.com"),
        ({"unique_name": "CORP\\zhang"}, "CORP_zhang"),
        ({}, "u1"),
    ],
)
def test_a_user_has_a_plain_name_that_ends_with_the_identity(claims: dict[str, Any], name: str) -> None:
    _, _, digest = user_of(CLAIMS).name.partition("#")
    assert user_of(CLAIMS | claims).name == f"{name}#{digest}"
    assert not user_of(CLAIMS | claims | {"iss": "https://id.example.net"}).name.endswith(digest)


@pytest.mark.parametrize(
    ("claims", "claim", "groups"),
    [
        ({"groups": ["a", 1, "b"]}, "groups", ("a", "b")),
        ({"groups": "a"}, "groups", ("a",)),
        ({"roles": {"a": {"1": "example.com"}, "b": False, "c": None, "d": True}}, "roles", ("a", "d")),
        ({"realm_access": {"roles": ["a"]}}, "realm_access.roles", ("a",)),
        ({"https://example.com/groups": ["a"]}, "https://example.com/groups", ("a",)),
        ({"realm_access": "a"}, "realm_access.roles", None),
    ],
)
def test_groups_are_read_from_the_named_claim(claims: dict[str, Any], claim: str, groups: object) -> None:
    assert groups_in(claims, claim) == groups


@pytest.mark.parametrize(
    ("claims", "code"),
    [
        ({}, "groups_missing"),
        ({"_claim_names": {"groups": "src1"}}, "groups_too_many"),
        ({"hasgroups": True}, "groups_too_many"),
        ({"groups": 7}, "groups_unreadable"),
        ({"groups": [{"name": "dns"}]}, "groups_unreadable"),
        ({"groups": []}, "groups_without_access"),
        ({"groups": ["DNS", "dns-readers"]}, "groups_without_access"),
    ],
)
def test_a_user_without_a_matching_group_is_refused(claims: dict[str, Any], code: str) -> None:
    with pytest.raises(Forbidden) as refusal:
        require_rights(Identified(user_of(CLAIMS), groups_in(claims, "groups"), claims), SETTINGS)
    assert reason_of(refusal.value).code == code
