"""Requests to the identity provider: its description, its keys, and the exchange of a code for an ID token.

Nothing is cached, so a key that the provider adds or withdraws counts from the next sign-in on.
"""

import asyncio
import json
import ssl
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, NamedTuple
from urllib.parse import quote_plus

import httpx

from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.sign_in import SignIn, is_provider_url
from trunkline.errors import NotReady, Unauthorized, Unreachable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.destinations import Destinations, shown_url
from trunkline.runtime.limited_body import limit_body
from trunkline.runtime.proxies import proxy_for
from trunkline.runtime.trust import trusting_context

TIMEOUT = 5.0
"""Seconds that one request to the provider may take."""

MAX_RESPONSE = 1 << 20
"""The maximum bytes of a response."""

MAX_QUOTED = 200
"""The most characters of a provider's text that a message repeats."""

DISCOVERY_PATH = "/.well-known/openid-configuration"

REQUIRED_ENDPOINTS = ("authorization_endpoint", "token_endpoint", "jwks_uri")

CLIENT_ERRORS = ("invalid_client", "unauthorized_client")
"""The errors with which providers refuse the client's ID or secret (RFC 6749 section 5.2)."""

JsonObject = Mapping[str, Any]


def quoted(value: object) -> str:
    """A value from the provider as a short line of printable characters, for messages and the log."""
    return "".join(character if character.isprintable() else " " for character in str(value)[:MAX_QUOTED])


@dataclass(frozen=True)
class Provider:
    """A connection to the provider. Its methods raise NotReady if the provider is down or does not fit the settings."""

    settings: SignIn
    tls: ssl.SSLContext
    destinations: Destinations

    async def describe(self) -> JsonObject:
        """The provider's description (OpenID Connect Discovery 1.0), with valid URLs for REQUIRED_ENDPOINTS."""
        issuer = self.settings.issuer
        url = issuer.rstrip("/") + DISCOVERY_PATH
        description = await self._read(url)
        if description.get("issuer") != issuer:
            raise NotReady(Reason("provider_other_issuer", issuer=issuer, other=quoted(description.get("issuer"))))
        for field in REQUIRED_ENDPOINTS:
            if not is_provider_url(str(description.get(field))):
                raise NotReady(Reason("provider_bad_endpoint", url=url, field=field))
        return description

    async def keys(self, description: JsonObject) -> Sequence[JsonObject]:
        """The public keys that the provider signs with (RFC 7517)."""
        url = description["jwks_uri"]
        keys = (await self._read(url)).get("keys")
        if not (keys and isinstance(keys, list)):
            raise NotReady(Reason("provider_without_keys", url=shown_url(url)))
        return [key for key in keys if isinstance(key, dict)]

    async def exchange(self, description: JsonObject, code: str, verifier: str, redirect_uri: str) -> JsonObject:
        """The tokens for an authorization code. Raises Unauthorized if the provider refuses the code."""
        url = description["token_endpoint"]
        form = {
            "grant_type": "authorization_code",
            "code": code,
            "code_verifier": verifier,
            "redirect_uri": redirect_uri,
        }
        explanations = []
        for credentials in _credentials(self.settings, description):
            status, body = await self._request("POST", url, data=form | credentials.form, auth=credentials.basic)
            if status == httpx.codes.OK and isinstance(body.get("id_token"), str):
                return body
            if _refuses_client(status, body):
                explanations.append(self._explanation(body))
            elif body.get("error") and httpx.codes.is_client_error(status):
                raise Unauthorized(Reason("code_refused", error=self._explanation(body)))
            else:
                raise NotReady(Reason("provider_bad_response", url=shown_url(url), status=status))
        errors = tuple(dict.fromkeys(filter(None, explanations)))
        raise NotReady(Reason("provider_refuses_client", client=self.settings.client_id, errors=errors or None))

    async def user_info(self, description: JsonObject, tokens: JsonObject) -> JsonObject:
        """The claims from the provider's UserInfo endpoint; empty if it has none.

        Raises Unauthorized if the endpoint refuses this sign-in.
        """
        url = str(description.get("userinfo_endpoint"))
        access_token = str(tokens.get("access_token", ""))
        fits_in_header = access_token and access_token.isascii() and access_token.isprintable()
        if not (is_provider_url(url) and fits_in_header):
            return {}
        status, claims = await self._request("GET", url, headers={"Authorization": f"Bearer {access_token.strip()}"})
        if status == httpx.codes.OK and claims:
            return claims
        if httpx.codes.is_client_error(status) and status != httpx.codes.TOO_MANY_REQUESTS:
            raise Unauthorized(Reason("user_info_refused", url=shown_url(url), status=status))
        raise NotReady(Reason("provider_user_info_fails", url=shown_url(url), status=status))

    def _explanation(self, body: JsonObject) -> str:
        """What the provider says about an error. Anybody can see this text, so it must not repeat the secret."""
        text = str(body.get("error_description") or body.get("error") or "")
        if secret := self.settings.client_secret:
            text = text.replace(secret, HIDDEN).replace(quote_plus(secret), HIDDEN)
        return quoted(text)

    async def _read(self, url: str) -> JsonObject:
        status, body = await self._request("GET", url)
        if status != httpx.codes.OK or not body:
            raise NotReady(Reason("provider_bad_response", url=shown_url(url), status=status))
        return body

    async def _request(self, method: str, url: str, **options: Any) -> tuple[int, JsonObject]:
        """The status and the body of the response. The body is empty unless it is a JSON object."""
        try:
            async with asyncio.timeout(TIMEOUT):
                await self._require_permitted(httpx.URL(url).host)
                async with self._client_for(url) as http, http.stream(method, url, **options) as response:
                    limit_body(response, MAX_RESPONSE)
                    try:
                        content = await response.aread()
                    except httpx.DecodingError:
                        content = b""
        except TimeoutError:
            raise NotReady(Reason("provider_silent", url=shown_url(url), seconds=int(TIMEOUT))) from None
        except (httpx.HTTPError, httpx.InvalidURL) as error:
            code = "provider_not_trusted" if "CERTIFICATE_VERIFY_FAILED" in str(error) else "provider_unreachable"
            raise NotReady(Reason(code, url=shown_url(url), error=quoted(str(error) or repr(error)))) from None
        return response.status_code, json_object(content)

    def _client_for(self, url: str) -> httpx.AsyncClient:
        """A client for one request. The provider's endpoints can be on several hosts, with different proxies."""
        try:
            proxy = proxy_for(url)
        except Unreachable as error:
            raise NotReady(reason_of(error)) from None
        headers = {"Accept": "application/json", "Accept-Encoding": "identity"}
        return httpx.AsyncClient(verify=self.tls, proxy=proxy, trust_env=False, timeout=None, headers=headers)

    async def _require_permitted(self, host: str) -> None:
        """Raises NotReady if the start options of the node forbid an address of the host."""
        with suppress(OSError, UnicodeError):  # if the name is unknown, the request fails or a proxy resolves it
            address_infos = await asyncio.get_running_loop().getaddrinfo(host, None)
            for *_, socket_address in address_infos:
                address = str(socket_address[0])
                if network := self.destinations.network_that_denies(address):
                    raise NotReady(Reason("provider_denied", host=host, network=str(network)))


class _Credentials(NamedTuple):
    """One way in which a client identifies itself: by fields of the form, or by HTTP Basic."""

    form: dict[str, str]
    basic: tuple[str, str] | None = None


def _credentials(settings: SignIn, description: JsonObject) -> Sequence[_Credentials]:
    """The ways to try, the most likely first.

    The description lists the methods of all clients, and this one may be registered for only one of them. Some
    providers do not undo the encoding that RFC 6749 section 2.3.1 requires for HTTP Basic.
    """
    client_id = settings.client_id
    secret = settings.client_secret
    if not secret:
        return [_Credentials({"client_id": client_id})]
    in_form = _Credentials({"client_id": client_id, "client_secret": secret})
    encoded = _Credentials({}, (quote_plus(client_id), quote_plus(secret)))
    unencoded = _Credentials({}, (client_id, secret))
    methods = description.get("token_endpoint_auth_methods_supported")
    prefers_form = isinstance(methods, list) and "client_secret_basic" not in methods
    ways = [in_form, encoded] if prefers_form else [encoded, in_form]
    return ways if unencoded == encoded else [*ways, unencoded]


def _refuses_client(status: int, body: JsonObject) -> bool:
    error = body.get("error")
    return error in CLIENT_ERRORS or (status == httpx.codes.UNAUTHORIZED and error != "invalid_grant")


def json_object(content: bytes) -> JsonObject:
    """The JSON object in these bytes; empty if they contain anything else."""
    with suppress(ValueError, RecursionError):
        if isinstance(value := json.loads(content), dict):
            return value
    return {}


@asynccontextmanager
async def connect(settings: SignIn, destinations: Destinations) -> AsyncIterator[Provider]:
    """Connects to the provider of these settings. Redirects are not followed."""
    context = await asyncio.to_thread(_tls_context, settings.ca_certificate)
    yield Provider(settings, context, destinations)


_tls_context = lru_cache(1)(trusting_context)
