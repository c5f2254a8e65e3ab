"""Reasons about sign-in by OpenID Connect, in English."""

from __future__ import annotations

from collections.abc import Mapping

SIGN_IN: Mapping[str, str] = {
    "not_an_issuer": "this is not the URL of an issuer | write one with https, and without /.well-known/, such as "
    "https://login.example.com/realms/company",
    "sign_in_needs": "sign-in cannot work without {field} | set it, or remove the issuer",
    "admin_rule_with_team": "an admin cannot be limited to a team | give the role operator, or remove the team",
    "sign_in_off": "sign-in is not set up | use a token, or ask an admin to set `sign_in` in the settings",
    "sign_in_fails": "users cannot sign in, but tokens still work: {cause}",
    "sign_ins_too_many": "there are too many attempts to sign in | try again in a minute, or use a token",
    "console_not_listed": "sign-in is not set up for the console at {url} | open {listed}, or ask an admin to add "
    "this URL to `sign_in.console_urls`",
    "sign_in_not_started": "this browser has not begun that sign-in, or began it too long ago | log in again, and "
    "allow cookies",
    "provider_unreachable": "the node cannot reach the identity provider at {url}: {error} | try again later, or use "
    "a token; an admin can check the provider and `sign_in.issuer`",
    "provider_silent": "the identity provider at {url} does not respond within {seconds} s | try again later, or use "
    "a token; an admin can check the provider and the firewall",
    "provider_not_trusted": "the certificate of the identity provider at {url} is not trusted: {error} | an admin can "
    "set its authority as `sign_in.ca_certificate`",
    "provider_denied": "the identity provider {host} is in {network}, to which this node may not connect | start the "
    "node with --allow-destination for its address",
    "provider_bad_response": "the identity provider does not return what OpenID Connect requires at {url} (HTTP "
    "{status}) | try again later, or use a token; an admin can check the provider and `sign_in.issuer`",
    "provider_other_issuer": "the identity provider calls itself {other}, not {issuer} | an admin can correct "
    "`sign_in.issuer`; a slash at the end counts",
    "provider_bad_endpoint": "{url} lists no https URL in {field} | correct the public URL in the settings of the "
    "identity provider",
    "provider_without_keys": "the identity provider lists no keys at {url} | give it a key for RS256 or ES256",
    "provider_refuses_client": "the identity provider refuses the client {client} | an admin can correct "
    "`sign_in.client_id` and `sign_in.client_secret`",
    "user_refused": "the identity provider has not signed you in[: {error}] | try again, or ask its admin for access",
    "code_refused": "the identity provider refuses the code of this sign-in: {error} | log in again",
    "id_token_algorithm": "the ID token is not signed with a supported private key, but with {algorithm} | have the "
    "identity provider sign with RS256 or ES256, and not encrypt",
    "id_token_signature": "no key of the identity provider fits the signature of the ID token | log in again; if it "
    "fails again, check the keys of the provider",
    "id_token_issuer": "the ID token comes from {other}, not from {issuer} | an admin can correct `sign_in.issuer`, "
    "or the public URL of the provider",
    "id_token_audience": "the ID token was not issued to the client {client} | an admin can check "
    "`sign_in.client_id`, and the audience at the provider",
    "id_token_nonce": "the ID token belongs to another sign-in | log in again",
    "id_token_incomplete": "the ID token has no valid claim {claim} | correct the client at the identity provider",
    "id_token_expired": "by this node's clock, the new ID token expired {seconds:,} s ago | synchronise the clocks "
    "of the node and the identity provider",
    "id_token_early": "by this node's clock, the ID token is valid only in {seconds:,} s | synchronise the clocks of "
    "the node and the identity provider",
    "groups_missing": "the identity provider has sent no claim {claim} for {user} | ask to be added to a group; if "
    "you are in one, an admin can check `sign_in.groups_claim`, `sign_in.scopes` and the provider's claims",
    "groups_too_many": "{user} is in so many groups that the identity provider has left out the claim {claim} | in "
    "Microsoft Entra, send only the groups assigned to the application, or use app roles with `groups_claim: roles`",
    "groups_without_access": "{user} is in no group that has access[; the user's groups include {groups:, }] | ask to "
    "be added to a group in `sign_in.groups`",
    "sign_in_expired": "the sign-in of {name} expired on {at} | log in again; in a terminal: `trunkline login`",
    "sign_in_ended": "your sign-in was revoked, or has expired | log in again; in a terminal: `trunkline login`",
    "sign_out_not_stored": "this browser is logged out, but its token stays valid until it expires: {cause}",
    "not_signed_in": "the token {name} does not come from a sign-in | log in through the identity provider",
    "user_name_incomplete": "there is no token {name} | for all tokens of a user, give the whole name: {users:, }",
    "ticket_invalid": "this link is incomplete, or is for other nodes | copy the whole link, or run `trunkline login` "
    "again",
    "ticket_expired": "the code was not confirmed within {minutes} minutes | run `trunkline login` again",
    "terminal_code_wrong": "this is not the code of that terminal | type the code that `trunkline login` shows",
    "terminal_confirmed": "this code is already confirmed | run `trunkline login` in each terminal",
}
