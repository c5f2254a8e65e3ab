"""The result of a search among the records of all zones."""

from dataclasses import dataclass


@dataclass(frozen=True)
class FoundRecord:
    """A record set. `name` is its full name, and `host` is relative to the zone."""

    name: str
    host: str
    type: str
    data: tuple[str, ...]
    zone: str


@dataclass(frozen=True)
class FoundRecords:
    """The best of `count` record sets that match."""

    records: tuple[FoundRecord, ...]
    count: int
