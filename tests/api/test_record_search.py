"""The search for records in all zones."""

import pytest

from tests.support.given import records, zone


@pytest.fixture
def zones(gtm):
    further = [zone(f"site{number}.example", records("www", "A", f"192.0.2.{number}")) for number in range(1, 13)]
    own = zone(
        "example.com",
        records("@", "MX", "10 mail.example.com."),
        records("mail", "AAAA", "2001:db8::aa"),
        records("note", "TXT", r'"say \"hi\" to C:\\dir"'),
        records("old", "A", "192.0.2.120"),
    )
    gtm.apply([own, *further])


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("192.0.2.12", ["www.site12.example A", "old.example.com A"]),
        ("example.com MX", ["example.com MX"]),
        ("2001:DB8:0::aa", ["mail.example.com AAAA"]),
        ("Mail.Example.com.", ["mail.example.com AAAA", "example.com MX"]),
        (r'"hi" C:\dir', ["note.example.com TXT"]),
        ("nothing", []),
        (" ", []),
    ],
)
def test_a_record_is_found_by_its_host_type_or_value(gtm, zones, typed, expected):
    assert [f"{record.name} {record.type}" for record in gtm.find_records(typed).records] == expected


def test_the_result_says_how_many_records_match(gtm, zones):
    found = gtm.find_records("www", limit=5)
    assert (len(found.records), found.count) == (5, 12)
