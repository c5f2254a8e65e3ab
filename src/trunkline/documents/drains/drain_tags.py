"""The tags with which a node keeps several drains of one address apart; see `overlapping_drains.py`."""

import re

SITE_TAG = "site"
"""The default tag for the drain of a site, so that it neither replaces nor ends the drains of its servers."""

SITE_MAINTENANCE_TAG = "site-maintenance"
"""The same for the running maintenance of a site."""

NO_REASON_YET = "…"
"""The reason of an order that is only previewed."""


def earlier_tag(number: int) -> str:
    """The tag for a drain that was ordered without one, and continues beside a later one."""
    return f"earlier-{number}"


def given_tag(tag: str | None) -> str | None:
    """The tag with which a drain was ordered."""
    return None if tag is None or re.fullmatch(r"earlier-\d+", tag) else tag
