"""The type of the status of each kind of document."""

from collections.abc import Mapping
from typing import Any

from trunkline.results.checks import LocationStatus
from trunkline.results.status import AddressStatus, DomainStatus, MonitorStatus, PoolStatus, ZoneStatus

STATUS_TYPES: Mapping[str, type[Any]] = {
    "address": AddressStatus,
    "pool": PoolStatus,
    "access_domain": DomainStatus,
    "monitor": MonitorStatus,
    "zone": ZoneStatus,
    "place": LocationStatus,
}
"""For each kind of document that has a status: the type of that status."""
