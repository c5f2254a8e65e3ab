"""Finds the document that a user names, by kind and key or by name alone. Completes kinds and names in the shell."""

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from difflib import get_close_matches
from pathlib import Path

import typer

from trunkline.cli.completion import offered
from trunkline.cli.node_address import DEFAULT_STATE, DEFAULT_URL, find_node, given_token, token_for
from trunkline.cli.saved_logins import saved_login
from trunkline.client import Client, Json
from trunkline.client.http import PAGE
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES, KINDS_WITH_SECRETS, OPERATIONS, SECTION_OF
from trunkline.errors import NotFound, TrunklineError
from trunkline.reasons.reason import Reason, reason_of
from trunkline.reasons.shell import shell_word
lazy from trunkline.documents.secrets import body_without_secrets
lazy from trunkline.documents.values.dns_name import normalize_name

CAN_BE_DISABLED = ("access_domain", "pool", "address")
"""The kinds that have the field `enabled`."""

NAMED_KINDS = tuple(kind for kind in SECTION_OF if kind not in (*OPERATIONS, "settings", "team"))
"""The kinds that are searched if the user gives a name without a kind. The others are left out: overrides and the like
have the name of their address, settings have no name, and a team is often named like its pools."""

_SPELLINGS = {
    **{kind: kind for kind in SECTION_OF},
    **{section: kind for kind, section in SECTION_OF.items()},
    "domain": "access_domain",
    "domains": "access_domain",
    "location": "place",
    "locations": "place",
    "custom_line": "line",
    "custom_lines": "line",
}
"""The kind for each word that users may type, such as `pool`, `pools` or `domain`."""

_WORD_OF = {kind: kind for kind in SECTION_OF} | {"place": "location"}
"""The spelling of each kind that messages and completions use."""

SERVERS = "server", "servers"
"""These words are typed like a kind, although a server is not an object."""

LIKE_ENDPOINT = re.compile("[.:]")
"""Matches text that may be an endpoint instead of an address's name. Every endpoint contains a dot or a colon."""

_ANY_THAT_CAN_BE_DISABLED = "access_domain, pool or address"
_KINDS = "|".join([_ANY_THAT_CAN_BE_DISABLED, *SECTION_OF, "location"]).replace("_", "[_ ]")
_NOT_FOUND = re.compile(rf"there is no (?P<kinds>object|{_KINDS}) (?P<name>[^,;:]+)(, and never was)?")
"""The message of a NotFound error, such as "there is no pool mobile"."""


def is_kind(text: str) -> bool:
    """Whether the text is a spelling of a kind, such as `pools`."""
    return _spelling(text) in _SPELLINGS


def read_kind(text: str) -> str:
    """The kind that a word such as `pool`, `pools`, `access-domain` or `domain` means, or else a usage error."""
    spelling = _spelling(text)
    if spelling in _SPELLINGS:
        return _SPELLINGS[spelling]
    if spelling in SERVERS:
        raise typer.BadParameter("servers have their own commands: trunkline server list, add, set and remove")
    similar = similar_kind(text)
    remedy = f"did you mean {similar}?" if similar else f"kinds are {', '.join(_WORD_OF.values())}"
    raise typer.BadParameter(f"there is no kind {text!r}: {remedy}")


def similar_kind(text: str) -> str | None:
    """The kind that is most similar to a misspelled word; None if no kind is similar."""
    close_matches = get_close_matches(_spelling(text), _SPELLINGS, n=1, cutoff=0.75)
    return _WORD_OF[_SPELLINGS[close_matches[0]]] if close_matches else None


def _spelling(text: str) -> str:
    return text.lower().replace("-", "_")


def full_key(client: Client, kind: str, key: str) -> str:
    """The one of `full_keys`. For several access domains it is their name, which means all of them in a write."""
    return _common_key(full_keys(client, kind, key))


def _common_key(keys: Sequence[str]) -> str:
    return keys[0] if len(keys) == 1 else keys[0].rpartition("/")[0]


def full_keys(client: Client, kind: str, key: str) -> list[str]:
    """The keys that a user's text means, in their normal form. Raises NotFound.

    The name of an access domain, or a name that its users type, means all its record types: `WWW.example.com` becomes
    `www.example.com/A` and `www.example.com/AAAA`. The endpoint or the server of an address becomes its name.
    """
    if kind == "address":
        return [next(_existing_keys(client, kind, key), key)]
    if kind == "zone":
        return [_normalized(key)]
    if kind != "access_domain":
        return [key]
    keys = list(_existing_keys(client, kind, key)) or keys_behind(client, key)
    if not keys:
        raise NotFound(Reason("not_found", kind="access domain", name=_common_key(possible_domain_keys(key))))
    return keys


def keys_sharing_pools(client: Client, name: str) -> list[str]:
    """The keys of a name's access domains, and of all others with one of their pools."""
    keys = full_keys(client, "access_domain", name)
    pools = {ref["pool"] for key in keys for ref in client.get("access_domain", key).body["pools"]}
    bodies = (body for pool in pools for body in client.list("access_domain", pool=pool).body)
    return sorted({*keys, *(key_of("access_domain", body) for body in bodies)})


def possible_domain_keys(text: str) -> list[str]:
    """The key for NAME/TYPE, or the keys of all record types for a name alone."""
    name, types = _name_and_types(text)
    return [f"{name}/{type_}" for type_ in types]


def _name_and_types(text: str) -> tuple[str, Sequence[str]]:
    name, slash, type_ = text.rpartition("/")
    if slash and type_.upper() in ACCESS_DOMAIN_TYPES:  # domain names can contain a slash too (RFC 2317)
        return _normalized(name), [type_.upper()]
    return _normalized(text), ACCESS_DOMAIN_TYPES


def keys_behind(client: Client, text: str) -> list[str]:
    """The keys of the access domains for a name that users type, which may be followed by /TYPE."""
    name, types = _name_and_types(text)
    if not name:
        return []
    bodies = client.list("access_domain", name=name).body
    return [key_of("access_domain", body) for body in bodies if body["type"] in types]


def _normalized(name: str) -> str:
    """A domain name in its normal form; an invalid one stays as it is."""
    with suppress(ValueError):
        return normalize_name(name)
    return name


def find_by_name(client: Client, name: str, kinds: Sequence[str] = CAN_BE_DISABLED) -> tuple[str, str]:
    """Kind and `full_key` of the document of this name. Raises NotFound, or a usage error if several kinds match."""
    keys_by_kind = {kind: list(_existing_keys(client, kind, name)) for kind in _readable(client, kinds)}
    if "access_domain" in kinds and not any(keys_by_kind.values()):
        keys_by_kind["access_domain"] = keys_behind(client, name)
    matches = [(kind, _common_key(keys)) for kind, keys in keys_by_kind.items() if keys]
    if not matches:
        raise NotFound(Reason("no_steered_object" if kinds == CAN_BE_DISABLED else "no_object", name=name))
    if len(matches) > 1:
        choices = " or ".join(f"{_WORD_OF[kind]} {shell_word(key)}" for kind, key in matches)
        raise typer.BadParameter(f"several objects are named {name}: write {choices}")
    return matches[0]


def _readable(client: Client, kinds: Sequence[str]) -> Sequence[str]:
    """The kinds that the user may search. The node would log and count each refused request."""
    if "contact_group" not in kinds:
        return kinds
    user = client.me()
    return kinds if user.role == "admin" or user.teams else [kind for kind in kinds if kind != "contact_group"]


def with_suggestion(client: Client, error: NotFound) -> NotFound:
    """Adds the most similar name to an error about a missing document. Only the first page of names is compared."""
    match = _NOT_FOUND.fullmatch(str(error))
    if not match:
        return error
    name = match["name"]
    mentioned_kinds = [kind.replace(" ", "_") for kind in re.split(", | or ", match["kinds"])]
    kinds = NAMED_KINDS if mentioned_kinds == ["object"] else [_SPELLINGS[word] for word in mentioned_kinds]
    pages = {kind: client.json("GET", f"/v1/{SECTION_OF[kind]}", {"limit": PAGE}) for kind in _readable(client, kinds)}
    keys = [key_of(kind, body) for kind, page in pages.items() for body in page]
    keys += [typed for body in pages.get("access_domain", ()) for typed in body.get("public_names", ())]
    keys += [body["server"] for body in pages.get("address", ()) if body.get("server") not in (None, "", name)]
    has_type = "/" in name
    # If the user left out the type of an access domain, the keys are compared without their types too.
    similar_names = get_close_matches(name, {key if has_type else key.partition("/")[0] for key in keys}, n=1)
    if not similar_names:
        return error
    return NotFound(Reason("not_found_but_similar", cause=reason_of(error), close=similar_names[0]))


def _existing_keys(client: Client, kind: str, key: str) -> Iterator[str]:
    """Yields the keys of the node's documents that `key` may mean.

    The name of an access domain without a type may mean two of them: the one of type A and the one of type AAAA.
    """
    candidates = possible_domain_keys(key) if kind == "access_domain" else [key]
    for candidate in candidates:
        if kind != "access_domain" and "/" in candidate:
            continue
        with suppress(NotFound):
            yield key_of(kind, client.get(kind, candidate).body)


def key_of(kind: str, body: dict[str, str]) -> str:
    """The key of a document in JSON: its name, and for an access domain also its type."""
    return f"{body['name']}/{body['type']}" if kind == "access_domain" else body["name"]


COMPLETION_TIMEOUT = 0.5
"""Seconds that each request for completions may take."""

MAX_COMPLETIONS = 100
"""The most names of each kind that are offered."""

Complete = Callable[[typer.Context, str], list[str]]
"""A completion function for Typer: it gets the incomplete word, and returns the words to offer."""


def names_of(*kinds: str) -> Complete:
    """A function that completes the names of documents of these kinds."""

    def complete(context: typer.Context, incomplete: str) -> list[str]:  # Typer reads these annotations
        return _complete_names(context, kinds, incomplete)

    return complete


def _complete_names(context: typer.Context, kinds: Sequence[str], incomplete: str) -> list[str]:
    with suppress(TrunklineError, typer.BadParameter):
        unique_names = dict.fromkeys(_fetch_names(context, kinds, incomplete))
        return offered(unique_names)
    return []


def kind_or_name(context: typer.Context, incomplete: str) -> list[str]:
    """Completes [KIND] NAME. Names are offered only after their first letter, because there may be many."""
    kinds = kinds_only(incomplete)
    if not incomplete:
        return kinds
    return kinds + _complete_names(context, NAMED_KINDS, incomplete)


def kinds_only(incomplete: str) -> list[str]:
    """Completes a kind."""
    return [word for word in _WORD_OF.values() if word.startswith(incomplete)]


def name_after_kind(context: typer.Context, incomplete: str) -> list[str]:
    """Completes a name. The kind is taken from the command's parameter `kind`, which the user has already typed."""
    kind = str(context.params.get("kind") or "")
    return _complete_names(context, [read_kind(kind)], incomplete) if is_kind(kind) else []


def enable_arguments(context: typer.Context, incomplete: str) -> list[str]:
    """Completes the arguments `[KIND] NAME` of enable and disable. Their parameter is called `document`."""
    typed_words = context.params.get("document") or []
    if typed_words:
        kind = typed_words[0]
        return _complete_names(context, [read_kind(kind)], incomplete) if is_kind(kind) else []
    kinds = [kind for kind in CAN_BE_DISABLED if kind.startswith(incomplete)]
    return kinds + _complete_names(context, CAN_BE_DISABLED, incomplete)


def _fetch_names(context: typer.Context, kinds: Sequence[str], incomplete: str) -> Iterator[str]:
    state = Path(context.params.get("state") or DEFAULT_STATE)
    node = find_node(context, context.params.get("url") or DEFAULT_URL, state)
    explicit_token = given_token(context, context.params.get("token"), context.params.get("token_file"))
    token = token_for(node, explicit_token or saved_login(node.url), state)
    with Client(node.url, token, timeout=COMPLETION_TIMEOUT, direct=node.is_from_folder, keeps_json=False) as client:
        for kind in _readable(client, kinds):
            query = {"after": _just_before(incomplete), "limit": MAX_COMPLETIONS}
            names = (body["name"] for body in client.json("GET", f"/v1/{SECTION_OF[kind]}", query))
            yield from (name for name in names if name.startswith(incomplete))
        if "access_domain" in kinds:
            with suppress(TrunklineError):
                yield from _typed_names(client, incomplete)


def _typed_names(client: Client, incomplete: str) -> Iterator[str]:
    """The names that users type. A guessed one has only its first label in common with its access domain."""
    first_label, dot, _ = incomplete.partition(".")
    query = {"contains": first_label + dot or None, "limit": MAX_COMPLETIONS}
    for row in client.json("GET", "/v1/status/access_domains", query):
        yield from (name for name in row.get("typed_names", ()) if name.startswith(incomplete))


def _just_before(text: str) -> str:
    """A name that sorts just before all names that begin with the text."""
    if not text:
        return ""
    previous_letter = chr(ord(text[-1]) - 1)
    highest_character = "\U0010ffff"
    return f"{text[:-1]}{previous_letter}{highest_character}"


def hide_secrets(kind: str, body: Json) -> Json:
    """An object with placeholders for its secrets. The output of commands ends up in tickets and logs."""
    if kind not in KINDS_WITH_SECRETS or not body:
        return body
    return body_without_secrets(kind, body)
