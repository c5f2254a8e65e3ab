"""Where new data for the built-in layers is published, for `trunkline lines update` and for the package's own table."""

from datetime import date, timedelta

_CITIES = "https://download.db-ip.com/free/dbip-city-lite-{:%Y-%m}.mmdb.gz"  # CC BY 4.0

URLS = {
    "asn": "https://iptoasn.com/data/ip2asn-combined.tsv.gz",  # PDDL 1.0
    "country": "https://download.db-ip.com/free/dbip-country-lite-{:%Y-%m}.mmdb.gz",  # CC BY 4.0
    "province": _CITIES,
    "western_us": _CITIES,
}

PUBLICATION_DELAY = timedelta(days=2)
"""A month's file may not exist yet when the month begins in the operator's time zone."""


def source_url(layer: str, today: date) -> str:
    """The URL of the newest data for a layer."""
    return URLS[layer].format(today - PUBLICATION_DELAY)
