"""The two steps of a sign-in in a browser: the authorization code flow with PKCE (RFC 7636).

The browser keeps one secret between the steps, the verifier. The challenge, `state` and `nonce` are digests of it, so a
code or an ID token is of no use in another browser.
"""

import base64
import hashlib
import secrets
import time
from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

import httpx

from trunkline.control.sign_in.id_token import (
    VERIFICATIONS,
    claim_value,
    groups_in,
    has_too_many_groups,
    is_unverified,
    name_in,
    user_of,
    verify,
    with_user_info,
)
from trunkline.control.sign_in.provider import JsonObject, Provider, quoted
from trunkline.documents.config import Config
from trunkline.documents.sign_in import Rights, SignIn, rights_of
from trunkline.documents.token import User
from trunkline.errors import BadRequest, Forbidden, NotFound, NotReady, Unauthorized
from trunkline.reasons.reason import Reason
from trunkline.results.sign_in import RETURN_PATH, SignInStart

VERIFIER_BYTES = 48

MAX_NAMED_GROUPS = 10
"""The maximum number of a user's groups that an error message lists."""


class Identified(NamedTuple):
    """A user whom the provider vouches for. `groups` is None if the provider has sent no readable groups."""

    user: User
    groups: Sequence[str] | None
    claims: JsonObject


def settings_of(config: Config) -> SignIn:
    """The settings for sign-in. Raises NotFound if it is off."""
    if not config.settings.sign_in.issuer:
        raise NotFound(Reason("sign_in_off"))
    return config.settings.sign_in


def return_url(settings: SignIn, console_url: str) -> str:
    """Where the provider sends the browser back to. Raises BadRequest unless the settings list that console."""
    if console_url not in settings.console_urls:
        raise BadRequest(Reason("console_not_listed", url=quoted(console_url), listed=settings.console_urls[0]))
    return console_url + RETURN_PATH


async def start(provider: Provider, redirect_uri: str) -> SignInStart:
    """The request that the browser takes to the provider."""
    settings = provider.settings
    description = await provider.describe()
    verifier = secrets.token_urlsafe(VERIFIER_BYTES)
    state = _digest(f"state {verifier}")
    query = {
        "response_type": "code",
        "client_id": settings.client_id,
        "redirect_uri": redirect_uri,
        "scope": " ".join(dict.fromkeys(["openid", *settings.scopes])),
        "state": state,
        "nonce": _nonce(verifier),
        "code_challenge": _digest(verifier),
        "code_challenge_method": "S256",
    }
    url = httpx.URL(description["authorization_endpoint"]).copy_merge_params(query)
    return SignInStart(str(url), state, verifier)


async def identify(provider: Provider, code: str, verifier: str, redirect_uri: str) -> Identified:
    """The user for whom the provider has issued this code. Raises Unauthorized and NotReady."""
    settings = provider.settings
    description = await provider.describe()
    tokens = await provider.exchange(description, code, verifier, redirect_uri)
    keys = await provider.keys(description)
    claims = verify(tokens["id_token"], keys, settings, _nonce(verifier), time.time())
    if _lacks_groups(claims, settings.groups_claim):
        claims = with_user_info(claims, await provider.user_info(description, tokens))
    elif name_in(claims) is None:
        with suppress(NotReady, Unauthorized):  # the subject can serve as the name
            claims = with_user_info(claims, await provider.user_info(description, tokens))
    return Identified(user_of(claims), groups_in(claims, settings.groups_claim), claims)


def _lacks_groups(claims: JsonObject, claim: str) -> bool:
    """Whether the user's rights depend on claims that only the UserInfo endpoint may have."""
    if claim_value(claims, claim) is None:
        return not has_too_many_groups(claims, claim)
    return claim in VERIFICATIONS and VERIFICATIONS[claim] not in claims


def require_rights(identified: Identified, settings: SignIn) -> Rights:
    """The rights of the user's groups. Raises Forbidden if they give none."""
    user, groups, claims = identified
    claim = settings.groups_claim
    if groups is None and claim_value(claims, claim) is not None:
        raise Forbidden(Reason("groups_unreadable", user=user.name, claim=claim))
    if groups is None:
        code = "groups_too_many" if has_too_many_groups(claims, claim) else "groups_missing"
        raise Forbidden(Reason(code, user=user.name, claim=claim))
    if is_unverified(claims, claim):
        raise Forbidden(Reason("claim_unverified", user=user.name, claim=claim, verification=VERIFICATIONS[claim]))
    rights = rights_of(frozenset(groups), settings.groups)
    if rights is None:
        named_groups = tuple(map(quoted, groups[:MAX_NAMED_GROUPS]))
        raise Forbidden(Reason("groups_without_access", user=user.name, groups=named_groups or None))
    return rights


def _nonce(verifier: str) -> str:
    return _digest(f"nonce {verifier}")


def _digest(text: str) -> str:
    return base64.urlsafe_b64encode(hashlib.sha256(text.encode()).digest(), padded=False).decode()
