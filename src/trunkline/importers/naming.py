"""Names for the objects that an import generates.

A name has two parts: a readable label, and a hash of the object and of the imported zones. So a later import never
changes an object of an earlier import, and importing the same export again gives the same names.
"""

import json
import re
from collections.abc import Sequence
from hashlib import sha256

MAX_LABEL_LENGTH = 110
"""Names may have 128 characters. This limit leaves room for the hash."""

MAX_LINE_LABEL_LENGTH = 40
"""The codes of lines may have 64 characters."""

HASH_LENGTH = 8
"""Hexadecimal digits. Only objects with the same label can collide, with a chance of one in four billion."""


def generated_name(label: str, content: object) -> str:
    """The name for an object, such as 192.0.2.1-3fa9c1d2. `content` is everything that distinguishes it from others."""
    return f"{usable_name(label)}-{_hash(content)}"


def line_code(label: str, networks: Sequence[str]) -> str:
    """The code for a custom line.

    The code depends neither on the zones nor on the names that use the line: lines are shared by the whole node.
    """
    words = re.findall("[a-z0-9]+", label.lower())
    if not words or words[0][0].isdigit():  # a code begins with a letter
        words.insert(0, "line")
    beginning = "-".join(words)[:MAX_LINE_LABEL_LENGTH]
    return f"{beginning}-{_hash(networks)}"


def usable_name(name: str) -> str:
    """A name that objects can have: without slashes and invisible characters, and not too long."""
    visible = "".join(character if character.isprintable() else " " for character in name)
    words = visible.replace("/", "-").split()
    return " ".join(words)[:MAX_LABEL_LENGTH].strip() or "unnamed"


def _hash(content: object) -> str:
    return sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()[:HASH_LENGTH]
