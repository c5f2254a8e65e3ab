"""The table in the package."""

from hashlib import sha256
from importlib.resources import files
from pathlib import Path

import pytest

from trunkline.lines.catalogue import catalogue, find_line
from trunkline.lines.embedded import all_states, embedded, embedded_layers, manifest, provinces

BEIJING = "cn_region_beijing cn_region_huabei internal default"


@pytest.mark.parametrize(
    ("address", "lines"),
    [
        (
            "221.130.33.52",
            "cn_mobile_beijing cn_mobile_huabei mobile cn_region_beijing cn_region_huabei internal default",
        ),
        ("202.96.128.86", "telecom internal default"),
        ("123.123.123.123", f"cn_unicom_beijing cn_unicom_huabei unicom {BEIJING}"),
        ("8.8.8.8", "os_namerica_us_west os_namerica_us os_namerica oversea default"),
        ("2001:da8::1", "edu internal default"),
        ("2001:558:feed::1", "os_namerica_us os_namerica oversea default"),
        ("128.32.1.1", "os_namerica_us_west os_namerica_us os_namerica oversea default"),  # Berkeley
        ("2607:f140::1", "os_namerica_us_west os_namerica_us os_namerica oversea default"),
        ("128.59.1.1", "os_namerica_us os_namerica oversea default"),  # New York
        ("192.168.1.1", "default"),
        ("47.235.1.1", "aliyun os_asia_sg os_asia oversea default"),
        ("127.0.0.1", "default"),
        ("::1", "default"),
        ("fe80::1", "default"),
    ],
)
def test_lines_of_known_addresses(address: str, lines: str) -> None:
    assert embedded().find(address).lines == tuple(lines.split())


def test_every_line_of_the_table_is_in_the_catalogue() -> None:
    assert {code for lines in embedded().classes for code in lines if not find_line(code)} == set()


def test_lines_of_a_class_are_in_order_of_precedence() -> None:
    for lines in embedded().classes:
        categories = [catalogue()[code].category for code in lines]
        assert categories == sorted(categories)
        assert lines[-1] == "default"


@pytest.mark.slow_cases
@pytest.mark.parametrize("family", [4, 6])
def test_representatives_match_their_lines(family: int) -> None:
    representatives = embedded().representatives(family=family)
    assert {"telecom", "unicom", "mobile", "edu", "internal", "default", "os_namerica_us"} <= representatives.keys()
    assert all(embedded().find(address).lines[0] == line for line, address in representatives.items())


def test_custom_lines_can_cover_all_addresses() -> None:
    lines = embedded().with_custom_lines({"everyone": ["0.0.0.0/0", "::/0"], "office": ["202.96.128.0/24"]})
    assert lines.find("202.96.128.86").lines == ("office", "everyone", "telecom", "internal", "default")
    assert lines.find("240e::1").lines[:2] == ("everyone", "telecom")
    assert len(lines.client_classes.v4.classes) == len(embedded().client_classes.v4.classes) + 2


def test_the_manifest_describes_the_embedded_table() -> None:
    data = files("trunkline.lines").joinpath("data")
    for name, file in manifest()["files"].items():
        packed = data.joinpath(name).read_bytes()
        assert file == {"bytes": len(packed), "sha256": sha256(packed).hexdigest()}
    for name, digest in manifest()["curated"].items():
        assert sha256(data.joinpath(name).read_bytes()).hexdigest() == digest
    assert manifest()["counts"]["v4_ranges"] == len(embedded().client_classes.v4.classes)
    assert manifest()["version"] == embedded().version


def test_the_notice_names_the_sources_of_the_packed_layers_and_no_others() -> None:
    notice = (Path(__file__).parents[2] / "NOTICE").read_text()
    country, western_us, asn, *_ = embedded_layers()
    layers = asn, country, provinces(), western_us, all_states()
    expected = [f"- {layer.name}.xz: {layer.source.file}, of {layer.source.date}" for layer in layers]
    assert [line for line in notice.splitlines() if line.startswith("- ")] == expected
    assert all(credit in notice for layer in layers for credit in layer.source.attribution)
    assert "whois" not in notice.lower()


def test_the_table_is_small() -> None:
    assert sum(len(file.read_bytes()) for file in files("trunkline.lines").joinpath("data").iterdir()) < 5_000_000
