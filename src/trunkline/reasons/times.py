"""Converts times to dates that can be shown, also at the ends of the calendar."""

from datetime import UTC, datetime, tzinfo

FIRST_SECOND = -62_135_596_800
"""The start of the year 1 in UTC."""

LAST_SECOND = 253_402_300_799
"""The end of the year 9999 in UTC."""


def within_calendar(at: float) -> float:
    """The nearest time that has a date in UTC."""
    return min(max(at, FIRST_SECOND), LAST_SECOND)


def date_of(at: float, zone: tzinfo | None) -> datetime:
    """Seconds since the epoch as a date in that time zone; None is this machine's.

    The date is in UTC if the zone has none for it: in UTC+8, the last hours of the year 9999 are in the year 10000.
    """
    in_utc = datetime.fromtimestamp(within_calendar(at), UTC)
    try:
        return in_utc.astimezone(zone)
    except OverflowError, ValueError:
        return in_utc
