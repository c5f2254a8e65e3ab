"""What an absent field means in the store, in the history and in what nodes send, if its default has changed.

A stored body may lack a field that has the value in this table, even if a user has chosen it. So only what a user
writes gets today's defaults. A value in this table never changes, and a field gets a row before its default changes.
"""

from collections.abc import Mapping
from functools import cache
from typing import Any

FORMER_DEFAULTS: Mapping[str, Mapping[str, Any]] = {
    "Monitor": {"interval": 60, "evaluation_count": 2, "retry_interval": None, "avoid_unsteady": False},
    "WebMonitor": {"follow_redirects": False, "same_host_only": False},
    "HttpsMonitor": {"verify": False},
    "TcpMonitor": {"send": "hex:", "verify": False},
    "Address": {"judgement": "any_ok"},
    "SteeringSettings": {"parent_lines": False, "all_down": "all_addresses", "fail_over_alone": False},
    "Settings": {"by_line": False, "alert_groups": []},
    "Zone": {"watch_delegation": False},
}
"""By the name of the class of a document, or of one of its bases: top-level fields, with their values as JSON data."""


@cache
def former_defaults(model: type) -> Mapping[str, Any]:
    """The rows for a class and its bases."""
    return {name: value for base in model.__mro__ for name, value in FORMER_DEFAULTS.get(base.__name__, {}).items()}
