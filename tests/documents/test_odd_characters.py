"""Characters that nobody sees or typed are reported with their place, and those of real texts are not."""

import pytest

from tests.support.given import records, zone
from trunkline.documents.config import Config
from trunkline.documents.reading.decode import decode, decoding_warnings
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.warnings import odd_character
from trunkline.documents.zones.zone import Zone
from trunkline.documents.zones.zone_file import read_zone_file

ODD = {
    "v=spf1\u00a0mx -all": (7, "U+00A0"),
    "v=spf1 mx \u2013all": (11, "U+2013"),
    "v=spf1 mx \u2212all": (11, "U+2212"),
    "v=spf1\u200b mx": (7, "U+200B"),
    "v=spf1 m\u00adx": (9, "U+00AD"),
    "\ufeffv=spf1 mx": (1, "U+FEFF"),
    "\u201cv=spf1 mx\u201d": (1, "U+201C"),
    "v=DKIM1\uff1b k=rsa": (8, "U+FF1B"),
    "v\uff1dspf1": (2, "U+FF1D"),
    "v=spf1\u3000mx": (7, "U+3000"),
    "v=spf1\tmx": (7, "U+0009"),
    "v=spf1 mx\r\n": (10, "U+000D"),
    "v=spf1 mx -\u0430ll": (12, "U+0430"),
    "v=spf1 mx\u202e": (10, "U+202E"),
    "google\u2011site-verification=x": (7, "U+2011"),
    "a\u200db": (2, "U+200D"),
    "你好\u200b": (3, "U+200B"),
}
USUAL = [
    "v=spf1 mx -all",
    "你好，世界。",
    "“你好”",
    "Büro",
    "Привет, мир",
    "Καλημέρα (hello)",
    "👨\u200d👩\u200d👧",
    "क्\u200dष",
    "☎ 12345",
    "你好（北京）",
]


@pytest.mark.parametrize("text", ODD, ids=ascii)
def test_odd_characters_are_reported_with_their_place(text: str) -> None:
    found = odd_character(text)
    assert found
    named = dict(found.parameters)
    assert (named["position"], named["character"]) == ODD[text]


@pytest.mark.parametrize("text", USUAL, ids=ascii)
def test_texts_in_other_languages_are_usual(text: str) -> None:
    assert odd_character(text) is None


def warnings(zone: Zone) -> list[str]:
    """Field and message of the warnings about characters."""
    found = (problem for problem in warn(Config.of([zone])) if problem.reason.code == "odd_character")
    return [f"{one.field}: {one.message.partition(', which')[0]}" for one in found]


def test_records_from_documents_and_zone_files_cause_warnings() -> None:
    written = zone("example.com", records("txt", "TXT", "v=spf1 -all", "v=spf1\u00a0mx -all"))
    number = len(written.records) - 1
    assert warnings(written) == [f"records.{number}.data.1: character 7 is U+00A0 (no-break space), after v=spf1"]
    file = read_zone_file('@ 60 NS ns.example.net.\n@ 60 TXT "v=spf1\u00a0mx"\n', "example.com", "db").zone
    assert warnings(file) == ["records.1.data.0: character 7 is U+00A0 (no-break space), after v=spf1"]


@pytest.mark.parametrize(
    ("record", "character"),
    [
        (r'TXT "v=spf1\160mx -all"', "U+00A0"),
        (r'TXT "v=spf1 mx \150all"', "U+2013"),
        (r'TXT "v=spf1 mx -all\010"', "U+000A"),
        ('CAA 0 issue "letsencrypt.org\u200b"', "U+200B"),
        (r'TXT "\196\227\186\195\161\173"', None),
        (r'TXT "B\252ro"', None),
    ],
)
def test_texts_of_other_encodings_and_types_are_examined(record: str, character: str | None) -> None:
    file = read_zone_file(f"@ 60 NS ns.example.net.\n@ 60 {record}\n", "example.com", "db").zone
    assert [warning.partition("is ")[2].partition(" ")[0] for warning in warnings(file)] == (
        [character] if character else []
    )


def test_names_cause_warnings_too() -> None:
    written = zone("example.com", records("www\u200b", "A", "192.0.2.1"))
    assert warnings(written)[0].endswith(": character 4 is U+200B (zero width space), after www")


def test_a_byte_order_mark_inside_a_line_is_removed_with_a_warning() -> None:
    found = decode("\ufeffa: 1\n\ufeffb: 2\nc: x\ufeffy\n".encode())
    assert found.text == "a: 1\nb: 2\nc: xy\n"
    (warning,) = decoding_warnings(found, "gtm.yaml")
    assert str(warning).startswith("gtm.yaml:3: an invisible byte-order mark (U+FEFF) is ignored")
    assert decoding_warnings(decode("\ufeffa: 1\n\ufeffb: 2\n".encode()), "gtm.yaml") == []


def test_chinese_names_and_targets_cause_no_warning() -> None:
    assert warnings(zone("example.com", records("商店", "CNAME", "移动.example.net."))) == []
