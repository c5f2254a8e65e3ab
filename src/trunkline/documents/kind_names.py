"""The names of the kinds of documents and of their sections, without the models, which are slow to import."""

from collections.abc import Mapping

SECTION_OF: Mapping[str, str] = {
    "zone": "zones",
    "monitor": "monitors",
    "address": "addresses",
    "pool": "pools",
    "access_domain": "access_domains",
    "line": "lines",
    "override": "overrides",
    "maintenance": "maintenance",
    "silence": "silences",
    "place": "places",
    "contact_group": "contact_groups",
    "team": "teams",
    "settings": "settings",
}
"""Kind → the name of its section in files and API paths, in the order of exported files."""

OPERATIONS = ("override", "maintenance", "silence")
"""The kinds with which operators act on the address of the same name for a time. They are not configuration: a rollback
and `apply --prune` leave them alone, and they do not wait for a staged rollout."""

KINDS_WITH_TEAM = ("monitor", "address", "pool", "contact_group")
"""The kinds that have the field `team`."""

ACCESS_DOMAIN_TYPES = ("A", "AAAA", "CNAME")
"""The record types that the key of an access domain can end with, as in `www.example.com/A`."""

_PLURALS = {"place": "locations", "contact_group": "contacts"}
"""The kinds that sentences do not call by the name of their section."""


def plural_of(kind: str) -> str:
    """What several objects of a kind are called in a sentence: `access domains`."""
    return _PLURALS.get(kind) or SECTION_OF.get(kind, kind).replace("_", " ")


KINDS_WITH_SECRETS = ("monitor", "zone", "settings", "contact_group")
