"""Finds warnings of harm in the output of a command."""

import re

from trunkline.reasons.texts.harm import TEXTS

HARMLESS = ("wildcard_lost", "wildcard_takes_name", "failover_lasts", "more_lost_settings")
"""Plain warnings, and the line that ends a long list."""

VARYING = re.compile(r"(?:\[[^]]*]|\{[^}]*})+")
"""The optional parts and the parameters of a template."""


def _pattern(template: str) -> re.Pattern[str]:
    message = template.partition(" | ")[0]
    return re.compile(".*".join(re.escape(part) for part in VARYING.split(message) if part))


PATTERNS = [_pattern(text.en) for code, text in TEXTS.items() if code not in HARMLESS]


def unshown_harm(output: str, shown: str) -> list[str]:
    """The lines of the output that warn of a kind of harm which is not in the shown output."""
    unshown = [pattern for pattern in PATTERNS if not pattern.search(shown)]
    return [line for line in output.splitlines() if any(pattern.search(line) for pattern in unshown)]
