"""Finds names with spaces that were typed without quotes, as in `trunkline drain www Telecom 1`."""

from collections.abc import Collection, Sequence

import typer

from trunkline.client import Client
from trunkline.errors import DocumentError, NotFound
from trunkline.reasons.shell import shell_arguments


def address_names(client: Client, words: Sequence[str], known: Collection[str]) -> Sequence[str]:
    """The words, where those that form the name of an address are joined. If each word means an address by itself,
    nothing is joined. The node is not asked about the `known` names."""
    if len(words) < 2:
        return words
    unknown_words = {word for word in words if word not in known and not _means_address(client, word)}
    if not unknown_words:
        return words
    names = set(words) - unknown_words
    for word in unknown_words:
        for body in client.list("address", contains=word).body:
            names.update(filter(None, (body["name"], body.get("server"))))
    return join_words(words, names)


def _means_address(client: Client, word: str) -> bool:
    try:
        client.get("address", word)
    except NotFound:
        return False
    except DocumentError:  # the endpoint of several addresses
        return True
    return True


def join_words(words: Sequence[str], names: Collection[str]) -> Sequence[str]:
    """Reads the words as a series of these names, and raises a usage error if that is possible in several ways.

    If it is not possible, the result ends with an unknown name, which the caller reports.
    """
    readings: dict[int, list[list[str]]] = {0: [[]]}  # up to two ways to read the first words, by their number
    max_words = max((name.count(" ") + 1 for name in names), default=1)
    for end in range(1, len(words) + 1):
        extended = []
        for start in range(max(0, end - max_words), end):
            name = " ".join(words[start:end])
            if name in names:
                extended += [[*earlier, name] for earlier in readings.get(start, ())]
        if extended:
            readings[end] = extended[:2]
    words_read = max(readings)
    first, *others = readings[words_read]
    if words_read < len(words):
        return [*first, *_unknown_names(words[words_read:], names)]
    if others:
        choices = f"{shell_arguments(*first)}, or {shell_arguments(*others[0])}"
        raise typer.BadParameter(f"these words can mean different addresses: write {choices}")
    return first


def _unknown_names(words: Sequence[str], names: Collection[str]) -> Sequence[str]:
    """One name if a known name begins with the first word, so that the error can suggest it. Otherwise the words."""
    is_one_name = any(name.startswith(f"{words[0]} ") for name in names)
    return [" ".join(words)] if is_one_name else words
