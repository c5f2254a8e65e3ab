"""The default downloads of `trunkline lines update`."""

from datetime import date

from trunkline.cli.commands.line_table_jobs import Embedded
from trunkline.line_tables.sources import URLS, source_url


def test_each_built_in_layer_has_a_download_that_exists_when_a_month_begins() -> None:
    assert URLS.keys() == set(Embedded)
    assert source_url("country", date(2027, 1, 1)).endswith("/dbip-country-lite-2026-12.mmdb.gz")
    assert source_url("province", date(2027, 1, 3)).endswith("/dbip-city-lite-2027-01.mmdb.gz")
