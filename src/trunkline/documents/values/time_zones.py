"""Time zones by their IANA names."""

from zoneinfo import ZoneInfo, ZoneInfoNotFoundError


def find_time_zone(name: str) -> ZoneInfo | None:
    """The time zone of this name; None if the name is empty, or unknown on this machine."""
    try:
        return ZoneInfo(name)
    except ValueError, OSError, ZoneInfoNotFoundError:
        return None
