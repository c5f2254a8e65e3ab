"""Tells the loss of the names that a plan deletes from all other harm."""

from collections.abc import Sequence
from typing import Any

from octodns.record import Delete

from octodns_trunkline.node import Body

SERVER_EFFECTS = ("no_server", "dead_server", "no_host", "other_member")
"""The effects that come from a name's servers, and not from the deletion of one of its records."""


def name_of(change: Any) -> str:
    """The name of a changed record, as the node writes it."""
    return str(change.record.fqdn).removesuffix(".")


def deleted_names(changes: Sequence[Any]) -> set[str]:
    """The names that lose a record. One that gets a CNAME record in its place is meant to resolve as before."""
    aliases = {name_of(change) for change in changes if change.new and change.record._type == "CNAME"}
    return {name_of(change) for change in changes if isinstance(change, Delete)} - aliases


def unwanted(harm: Body, deleted: set[str]) -> list[str]:
    """Sentences about all harm, except that deleted names stop resolving."""
    if not harm:
        return []
    sentences = [group["because"] for group in harm["groups"] if group["effect"] != "no_answer"]
    lost_count = sum(group["count"] for group in harm["groups"] if group["effect"] == "no_answer")
    examples = {*group["examples"] for group in harm["groups"] if group["effect"] == "no_answer"}
    names = {key.rpartition("/")[0] for key in examples}
    if not sentences:  # then all names of the harm are lost ones
        names.update(harm["names"])
    if others := sorted(names - deleted):
        sentences.append(
            f"these names will stop resolving, although the plan does not delete them: {', '.join(others)}"
        )
    elif lost_count > len(deleted):  # the node lists only the first names
        sentences.append(f"{lost_count:,} names will stop resolving, but the plan deletes only {len(deleted):,}")
    return sentences


def of_servers(harm: Body) -> list[str]:
    """Sentences about the harm that servers do."""
    return [group["because"] for group in harm.get("groups", ()) if group["effect"] in SERVER_EFFECTS]
