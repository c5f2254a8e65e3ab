"""The commands silence and unsilence: stop and resume the alerts about a known failure, or about planned work."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Annotated

import typer

from trunkline.cli.addresses import OverrideReason, Pools, Selection, select_addresses
from trunkline.cli.change_output import print_change, print_warnings
from trunkline.cli.hints import hint
from trunkline.cli.kinds import full_keys, keys_sharing_pools, names_of
from trunkline.cli.options import DURATION_EXAMPLES, Reason, read_duration
from trunkline.cli.output import first_names, format_time
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.errors import NotFound
from trunkline.reasons.shell import shell_arguments
lazy from trunkline.documents.reading.read import read_document
lazy from trunkline.documents.silence import Silence

MAX_NAMED = 5

Subjects = Annotated[
    list[str] | None,
    typer.Argument(
        metavar="ADDRESS…",
        help="Names of the addresses, or domain names. An IP address or a server means all addresses that have it.",
        autocompletion=names_of("address"),
    ),
]
WithShared = Annotated[bool, typer.Option("--with-shared", help="Also all names that share a pool with these names.")]


def silence(
    session: Session,
    addresses: Subjects = None,
    *,
    reason: OverrideReason,
    duration: Annotated[str, typer.Option("--for", help=f"End after {DURATION_EXAMPLES}.")],
    pools: Pools = None,
    with_shared: WithShared = False,
) -> None:
    """Stop the alerts about addresses or names for a time. Answers do not change.

    For an address, an outage or a failing server that is in answers still causes an alert. A name pages nobody, and its
    time without service counts as planned. A failure that outlasts the silence is alerted. `trunkline unsilence` ends
    it early.

    For example: trunkline silence server-mobile --reason 'the carrier is on it' --for 4h
    """
    client = session.client
    seconds = read_duration(duration)
    selection, domains = _select(client, addresses or (), pools, with_shared=with_shared)
    expires = client.node_time() + seconds
    bodies: list[dict[str, object]] = [{"name": name} for name in selection.names] if selection else []
    bodies += [{"name": name, "of_name": True} for name in domains]
    fields = {"reason": reason, "expires": expires}
    silences = [read_document(Silence, {**body, **fields}, lambda path: Silence.kind) for body in bodies]
    result = client.apply(silences, why=reason)
    print_warnings(result)
    changed = [change.key for change in result.documents if change.what == "changed"]
    lines = []
    if selection:
        replaced = selection.grouped((name, None) for name in changed if name not in domains)
        lines += [
            f"no alerts about {selection.title(selection.names)} until {format_time(expires)}, except critical ones",
            *(f"this replaces the earlier silence of {title}" for title, _ in replaced),
            selection.hint("to end the silence", "trunkline unsilence"),
        ]
    if domains:
        lines.append(f"no alerts about {first_names(domains, MAX_NAMED)} until {format_time(expires)}")
        if earlier := [name for name in changed if name in domains]:
            lines.append(f"this replaces the earlier silence of {first_names(earlier, MAX_NAMED)}")
        words = shell_arguments(*addresses or ()) + " --with-shared" * with_shared
        lines.append("to end the silence: " + hint(f"trunkline unsilence {words}"))
    session.print(result, lines)


def unsilence(
    session: Session,
    addresses: Subjects = None,
    *,
    pools: Pools = None,
    with_shared: WithShared = False,
    reason: Reason = "",
) -> None:
    """End the silence of addresses or names. What still fails causes an alert.

    For example: trunkline unsilence server-mobile
    """
    client = session.client
    selection, domains = _select(client, addresses or (), pools, with_shared=with_shared, must_exist=False)
    result = client.unsilence([*(selection.names if selection else ()), *domains], why=reason)
    print_change(session, result, wait=False)


def _select(
    client: Client, words: Sequence[str], pools: Sequence[str] | None, *, with_shared: bool, must_exist: bool = True
) -> tuple[Selection | None, list[str]]:
    """The addresses, and the names of the access domains. A word that could be both means an address."""
    keys: list[str] = []
    others = []
    for word in words:
        if of_word := _keys_of_name(client, word):
            keys += keys_sharing_pools(client, word) if with_shared else of_word
        else:
            others.append(word)
    if with_shared and not keys:
        raise typer.BadParameter("--with-shared needs a domain name: trunkline silence www.example.com --with-shared")
    selection = select_addresses(client, others, pools, must_exist=must_exist) if others or pools or not keys else None
    return selection, list(dict.fromkeys(key.rpartition("/")[0] for key in keys))


def _keys_of_name(client: Client, word: str) -> list[str]:
    """Empty unless the word is a domain name, and no address."""
    with suppress(NotFound):
        keys = full_keys(client, "access_domain", word) if "." in word else []
        with suppress(NotFound):
            if keys and select_addresses(client, [word], None):
                return []
        return keys
    return []
