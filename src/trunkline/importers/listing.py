"""The messages about a conversion: differences for clients, and notes."""

from dataclasses import dataclass, field
from typing import NamedTuple


class Caveat(NamedTuple):
    """A difference and its remedy, kept until it is known which names it concerns."""

    difference: str
    remedy: str


@dataclass(slots=True)
class Listing:
    """Texts by their subject, which is a DNS name, or else the label of an object. Each text is kept once.

    `differences` say that clients get other answers than at the provider, or may get them. `notes` are about things
    that do not change answers.
    """

    differences: dict[str, list[str]] = field(default_factory=dict)
    notes: dict[str, list[str]] = field(default_factory=dict)
    remedies: dict[str, str] = field(default_factory=dict)
    """The remedy in each text of `differences`."""

    def differs(self, subject: str, difference: str, remedy: str) -> None:
        """Lists what differs for clients, and what to do about it."""
        text = f"{difference}; {remedy}"
        self.remedies[text] = remedy
        _add_once(self.differences.setdefault(subject, []), text)

    def note(self, subject: str, text: str) -> None:
        """Lists something that does not change answers, such as a disabled record that was left out."""
        _add_once(self.notes.setdefault(subject, []), text)


def _add_once(texts: list[str], text: str) -> None:
    if text not in texts:
        texts.append(text)
