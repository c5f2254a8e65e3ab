"""Finds the document that a person names: by kind and key, or by its name alone. Completes both in the shell."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from difflib import get_close_matches
from pathlib import Path

import typer

from trunkline.cli.completion import offered
from trunkline.cli.node_address import DEFAULT_STATE, DEFAULT_URL, find_node, given_token, token_for
from trunkline.client import Client
from trunkline.client.http import PAGE
from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.dns_name import normalize_name
from trunkline.documents.kinds import SECTION_OF, SECTIONS
from trunkline.errors import NotFound, TrunklineError
from trunkline.reasons.shell import shell_word

CAN_BE_DISABLED = ("access_domain", "pool", "address")
"""The kinds that have the field `enabled`."""

WITH_NAMES_OF_THEIR_OWN = tuple(kind for kind in SECTION_OF if kind not in ("override", "maintenance", "settings"))
"""Overrides and maintenance have the name of their address, and there is only one document with settings."""

_SPELLINGS = {
    **{kind: kind for kind in SECTION_OF},
    **{section: model.kind for section, model in SECTIONS.items()},
    "domain": "access_domain",
    "domains": "access_domain",
    "location": "place",
    "locations": "place",
    "custom_line": "line",
    "custom_lines": "line",
}

_LIKE_ENDPOINT = re.compile("[.:]")
"""Every endpoint contains one of these, and few names do."""

_KINDS = "|".join([", ".join(CAN_BE_DISABLED[:-1]) + f" or {CAN_BE_DISABLED[-1]}", *SECTION_OF]).replace("_", "[_ ]")
_NOT_FOUND = re.compile(rf"there is no (object|{_KINDS}) ([^,;:]+)(, and never was)?")


def is_kind(text: str) -> bool:
    """Whether the text means a kind."""
    return _spelling(text) in _SPELLINGS


def read_kind(text: str) -> str:
    """The kind that `pool`, `pools`, `access-domain` or `domain` means; otherwise a usage error."""
    spelling = _spelling(text)
    if spelling in _SPELLINGS:
        return _SPELLINGS[spelling]
    similar = similar_kind(text)
    remedy = f"did you mean {similar}?" if similar else f"kinds are {', '.join(SECTION_OF)}"
    raise typer.BadParameter(f"there is no kind {text!r}: {remedy}")


def similar_kind(text: str) -> str | None:
    """The kind that may be meant by a misspelled one."""
    close = get_close_matches(_spelling(text), _SPELLINGS, n=1, cutoff=0.75)
    return _SPELLINGS[close[0]] if close else None


def _spelling(text: str) -> str:
    return text.lower().replace("-", "_")


def full_key(client: Client, kind: str, key: str) -> str:
    """The normal form of a key: domain names are normalized, and an access domain gets its type. An address can be
    given by its endpoint. Raises NotFound, or a usage error if several documents match."""
    if kind == "address":
        return next(_existing(client, kind, key), key) if _LIKE_ENDPOINT.search(key) else key
    if kind not in ("zone", "access_domain"):
        return key
    name, slash, type_ = key.rpartition("/")
    if kind == "zone" or type_.upper() not in ANSWERS_WITH:  # domain names can contain a slash (RFC 2317)
        name = key
        slash = ""
        type_ = ""
    with suppress(ValueError):
        key = f"{normalize_name(name)}{slash}{type_.upper()}"
    if kind == "zone" or slash:
        return key
    matches = list(_existing(client, kind, key))
    if not matches:
        raise NotFound(f"there is no access domain {key}")
    if len(matches) > 1:
        raise typer.BadParameter(f"there are two access domains {key}: write {' or '.join(map(shell_word, matches))}")
    return matches[0]


def find_by_name(client: Client, name: str, kinds: Sequence[str] = CAN_BE_DISABLED) -> tuple[str, str]:
    """Kind and key of the document of this name. Raises NotFound, or a usage error if several match."""
    matches = [(kind, key) for kind in kinds for key in _existing(client, kind, name)]
    if not matches:
        noun = "access domain, pool or address" if kinds == CAN_BE_DISABLED else "object"
        raise NotFound(f"there is no {noun} {name}")
    if len(matches) > 1:
        choices = " or ".join(f"{kind} {shell_word(key)}" for kind, key in matches)
        raise typer.BadParameter(f"several objects are named {name}: write {choices}")
    return matches[0]


def with_suggestion(client: Client, error: NotFound) -> NotFound:
    """The error with the most similar name, if it says that a document does not exist. Looks at the first thousand."""
    if not (match := _NOT_FOUND.fullmatch(str(error))):
        return error
    named = [kind.replace(" ", "_") for kind in re.split(", | or ", match[1])]
    kinds = WITH_NAMES_OF_THEIR_OWN if named == ["object"] else named
    pages = {kind: client.json("GET", f"/v1/{SECTION_OF[kind]}", {"limit": PAGE}) for kind in kinds}
    keys = [key_of(kind, body) for kind, page in pages.items() for body in page]
    by_name = {key if "/" in match[2] else key.partition("/")[0]: key for key in keys}
    close = get_close_matches(match[2], by_name, n=1)
    return NotFound(f"{error}: did you mean {by_name[close[0]]}?") if close else error


def _existing(client: Client, kind: str, key: str) -> Iterator[str]:
    is_complete = kind != "access_domain" or "/" in key
    for candidate in [key] if is_complete else [f"{key}/{type_}" for type_ in ANSWERS_WITH]:
        if kind != "access_domain" and "/" in candidate:
            continue
        with suppress(NotFound):
            yield key_of(kind, client.get(kind, candidate).body)


def key_of(kind: str, body: dict[str, str]) -> str:
    return f"{body['name']}/{body['type']}" if kind == "access_domain" else body["name"]


TIMEOUT = 0.5
"""Seconds for each request."""

MAX_NAMES = 100
"""Names of each kind."""

Complete = Callable[[typer.Context, str], list[str]]


def names_of(*kinds: str) -> Complete:
    """Completes names of documents of these kinds."""

    def complete(context: typer.Context, incomplete: str) -> list[str]:
        with suppress(TrunklineError, typer.BadParameter):
            return offered(dict.fromkeys(_names(context, kinds, incomplete)))
        return []

    return complete


def kind_or_name(context: typer.Context, incomplete: str) -> list[str]:
    """Completes [KIND] NAME: names of all kinds only after their first letter, because there may be many."""
    return [*kinds_only(incomplete), *(names_of(*WITH_NAMES_OF_THEIR_OWN)(context, incomplete) if incomplete else ())]


def kinds_only(incomplete: str) -> list[str]:
    """Completes a kind."""
    return [kind for kind in SECTION_OF if kind.startswith(incomplete)]


def name_after_kind(context: typer.Context, incomplete: str) -> list[str]:
    """Completes a name behind the kind in the parameter `kind`."""
    kind = str(context.params.get("kind") or "")
    return names_of(read_kind(kind))(context, incomplete) if is_kind(kind) else []


def switched(context: typer.Context, incomplete: str) -> list[str]:
    """Completes what can be enabled and disabled, as [KIND] NAME in the parameter `document`."""
    typed = context.params.get("document") or []
    if typed:
        return names_of(read_kind(typed[0]))(context, incomplete) if is_kind(typed[0]) else []
    kinds = [kind for kind in CAN_BE_DISABLED if kind.startswith(incomplete)]
    return [*kinds, *names_of(*CAN_BE_DISABLED)(context, incomplete)]


def _names(context: typer.Context, kinds: tuple[str, ...], incomplete: str) -> Iterator[str]:
    state = Path(context.params.get("state") or DEFAULT_STATE)
    node = find_node(context, context.params.get("url") or DEFAULT_URL, state)
    given = given_token(context, context.params.get("token"), context.params.get("token_file"))
    token = token_for(node, given, state)
    with Client(node.url, token, timeout=TIMEOUT, direct=node.is_from_folder, keeps_json=False) as client:
        for kind in kinds:
            query = {"after": _just_before(incomplete), "limit": MAX_NAMES}
            names = (body["name"] for body in client.json("GET", f"/v1/{SECTION_OF[kind]}", query))
            yield from (name for name in names if name.startswith(incomplete))


def _just_before(text: str) -> str:
    """Lists are in order of name: behind this one are those that begin with the text."""
    return f"{text[:-1]}{chr(ord(text[-1]) - 1)}\U0010ffff" if text else ""
