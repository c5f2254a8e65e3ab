"""Verifies an ID token (OpenID Connect Core 1.0 section 3.1.3.7), and reads the user and the groups from its claims."""

import base64
import hashlib
import json
import re
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

lazy from joserfc import jwk, jws
lazy from joserfc.errors import JoseError

from trunkline.control.sign_in.provider import MAX_RESPONSE, JsonObject, json_object, quoted
from trunkline.documents.sign_in import SignIn
from trunkline.documents.token import MAX_SUBJECT_LENGTH, User
from trunkline.errors import Unauthorized
from trunkline.reasons.reason import Reason

ALGORITHMS = ("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512")
"""Only algorithms with a private key are accepted. With `none` or HS256, others than the provider could sign tokens."""

CLOCK_TOLERANCE = 120
"""Seconds by which the clocks of provider and node may differ."""

MAX_TIME = 2**40
"""The latest time that a claim may state, in seconds since the epoch."""

NAME_CLAIMS = ("preferred_username", "email", "name", "upn", "unique_name")
"""The first of these claims that a user has gives the name. Without any, the subject does."""

VERIFICATIONS = {"email": "email_verified", "phone_number": "phone_number_verified"}
"""Claims that users can set themselves, each with the claim that says whether the provider has checked the value."""

MAX_NAME_LENGTH = 64


def verify(id_token: str, keys: Sequence[JsonObject], settings: SignIn, nonce: str, now: float) -> JsonObject:
    """The claims of an ID token that the provider has made for this sign-in. Raises Unauthorized for any other."""
    claims = _signed_claims(id_token, keys)
    if claims.get("iss") != settings.issuer:
        raise Unauthorized(Reason("id_token_issuer", issuer=settings.issuer, other=quoted(claims.get("iss"))))
    audience = claims.get("aud")
    audiences = audience if isinstance(audience, list) else [audience]
    only_audience = audiences[0] if len(audiences) == 1 else None
    recipient = claims.get("azp", only_audience)  # the "authorized party"
    if settings.client_id not in audiences or recipient != settings.client_id:
        raise Unauthorized(Reason("id_token_audience", client=settings.client_id))
    if claims.get("nonce") != nonce:
        raise Unauthorized(Reason("id_token_nonce"))
    subject = claims.get("sub")
    if not (isinstance(subject, str) and subject.isprintable() and 0 < len(subject) <= MAX_SUBJECT_LENGTH):
        raise Unauthorized(Reason("id_token_incomplete", claim="sub"))
    _require_current(claims, now)
    return claims


def _signed_claims(id_token: str, keys: Sequence[JsonObject]) -> JsonObject:
    header = _header(id_token)
    if header.get("alg") not in ALGORITHMS:
        raise Unauthorized(Reason("id_token_algorithm", algorithm=quoted(header.get("alg"))))
    registry = jws.JWSRegistry(algorithms=list(ALGORITHMS), strict_check_header=False)
    # The library's limits are too low for a header with certificates (`x5c`), many groups, or a large key.
    registry.max_header_length = MAX_RESPONSE
    registry.max_payload_length = MAX_RESPONSE
    registry.max_signature_length = MAX_RESPONSE
    for key in keys:
        if header.get("kid") not in (None, key.get("kid")):
            continue
        with suppress(JoseError, ValueError, TypeError, KeyError):  # a key of another type, or an invalid key
            signed = jws.deserialize_compact(id_token, jwk.import_key(dict(key)), registry=registry)
            return json_object(signed.payload)
    raise Unauthorized(Reason("id_token_signature"))


def _header(id_token: str) -> JsonObject:
    encoded, _, _ = id_token.partition(".")
    try:
        return json_object(base64.urlsafe_b64decode(encoded))
    except ValueError:
        return {}


def _require_current(claims: JsonObject, now: float) -> None:
    expires = _time(claims, "exp")
    valid_from = _time(claims, "iat")
    if "nbf" in claims:
        valid_from = max(valid_from, _time(claims, "nbf"))
    if now > expires + CLOCK_TOLERANCE:
        raise Unauthorized(Reason("id_token_expired", seconds=round(now - expires)))
    if now < valid_from - CLOCK_TOLERANCE:
        raise Unauthorized(Reason("id_token_early", seconds=round(valid_from - now)))


def _time(claims: JsonObject, name: str) -> float:
    value = claims.get(name)
    if not (isinstance(value, int | float) and 0 <= value <= MAX_TIME):
        raise Unauthorized(Reason("id_token_incomplete", claim=name))
    return value


def user_of(claims: JsonObject) -> User:
    """The user that these verified claims describe.

    Users can often choose their own name at the provider. So a digest of issuer and subject is appended to the name.
    That keeps the name distinct from the names of other users and of other tokens.
    """
    identity = json.dumps([claims["iss"], claims["sub"]])
    digest = hashlib.sha256(identity.encode()).hexdigest()[:8]
    name = name_in(claims) or claims["sub"]
    plain_name = re.sub(r"[^\w.@+-]|^-", "_", name[:MAX_NAME_LENGTH])
    return User(issuer=claims["iss"], subject=claims["sub"], name=f"{plain_name}#{digest}")


def name_in(claims: JsonObject) -> str | None:
    """The user's name at the provider; None if the claims have none."""
    names = [claims.get(claim) for claim in NAME_CLAIMS]
    return next((name for name in names if name and isinstance(name, str)), None)


def with_user_info(claims: JsonObject, user_info: JsonObject) -> JsonObject:
    """The claims of an ID token, and those that only the UserInfo endpoint has.

    A verification counts only for the value that it came with.
    """
    if user_info.get("sub") != claims["sub"]:
        return claims
    merged = {**user_info, **claims}
    for claim, verification in VERIFICATIONS.items():
        sources = [source for source in (claims, user_info) if source.get(claim) == merged.get(claim)]
        merged[verification] = next((source[verification] for source in sources if verification in source), None)
    return merged


def claim_value(claims: JsonObject, claim: str) -> object:
    """The value of a claim; None if it is missing. A name with dots, such as `realm_access.roles`, is a nested one."""
    value: Any = claims
    path = [claim] if claim in claims else claim.split(".")
    for step in path:
        value = value.get(step) if isinstance(value, dict) else None
    return value


def groups_in(claims: JsonObject, claim: str) -> tuple[str, ...] | None:
    """The groups in a claim: a text, a list of texts, or the keys of an object. None if it is missing or unreadable."""
    value = claim_value(claims, claim)
    if isinstance(value, dict):
        return tuple(group for group, details in value.items() if details not in (None, False, "false"))
    if isinstance(value, list):
        groups = tuple(group for group in value if isinstance(group, str))
        return groups if groups or not value else None
    return (value,) if isinstance(value, str) else None


def is_unverified(claims: JsonObject, claim: str) -> bool:
    """Whether users can set this claim themselves, and the provider does not say that it has checked the value."""
    if claim not in VERIFICATIONS:
        return False
    verification = claims.get(VERIFICATIONS[claim])
    return verification is not True and verification != "true"  # Amazon Cognito sends a text


def has_too_many_groups(claims: JsonObject, claim: str) -> bool:
    """Whether the provider has left the groups out because of their number, as Microsoft Entra does above 200."""
    claims_elsewhere = claims.get("_claim_names")
    return "hasgroups" in claims or (isinstance(claims_elsewhere, dict) and claim in claims_elsewhere)
