"""`trunkline check` on files as operators have them: accepted, or refused with a line and the way out."""

from pathlib import Path

import pytest

from tests.support.given import KNOWN_LINES
from trunkline.cli.commands.check import check_paths
from trunkline.errors import DocumentError

TOP = "$TTL 3600\n@ IN SOA ns1 hostmaster 1 7200 900 1209600 300\n@ IN NS ns1\nns1 IN A 192.0.2.53\n"
ZONE = "{zones: [{name: example.com, records: [{type: NS, data: ns1}, {name: ns1, type: A, data: 192.0.2.53}, %s]}]}"
BEHIND = "addresses: [{name: a, endpoint: 192.0.2.1}]\npools: [{name: P, addresses: [a]}]\n"
STEERED = "access_domains: [{name: w.example.com, policy: source_nearest, pools: [{pool: P, lines: [%s, default]}]}]\n"

ACCEPTED: dict[str, tuple[str, str | bytes, str]] = {
    "text without quotes": ("z.yaml", ZONE % "{type: TXT, data: 'v=spf1 include:_spf.example.net ~all'}", ""),
    "a target without final dot": (
        "z.yaml", ZONE % "{type: MX, data: 10 mail.example.net}", "points to mail.example.net.example.com., which"
    ),
    "a target with the zone's name twice": (
        "example.com.zone", TOP + "m CNAME www.example.com\n", "5: zone example.com: records.3.data.0: the CNAME of m."
    ),
    "a signed zone": ("example.com.zone", TOP + "ns1 NSEC @ A NSEC\n", "remove the DS record at the parent"),
    "a record of another zone": ("example.com.zone", TOP + "ns2.example.net. A 192.0.2.54\n", "so it is skipped"),
    "generated records": ("example.com.zone", TOP + '$GENERATE 1-3 HOST-$ MX "0 ."\n', ""),
    "a byte-order mark": ("example.com.zone", f"\ufeff{TOP}", ""),
    "a comment in Latin-1": ("example.com.zone", f"; B\u00fcro\n{TOP}".encode("latin-1"), ""),
    "UTF-16 of an editor": ("example.com.zone", TOP.replace("\n", "\r\n").encode("utf-16"), ""),
    "a long key": ("example.com.zone", f'{TOP}k TXT "v=DKIM1; p={"A" * 400}"\n', ""),
    "quotes of a word processor": (
        "z.yaml",
        "zones:\n  - name: \u201cexample.com\u201d # main\n    records:\n      - {type: NS, data: \u2018ns1\u2019}\n"
        "      - {name: \u201dns1\u201d, type: A, data: \u201c192.0.2.53\u201d}\n",
        "",
    ),
    "a line by its name": ("z.yaml", f"zones: {(ZONE % '')[8:-1]}\n{BEHIND}{STEERED % '中国电信'}", ""),
}  # fmt: skip
"""File, its text, and the warning."""


@pytest.mark.parametrize("case", ACCEPTED)
def test_it_is_accepted(
    case: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    name, content, warning = ACCEPTED[case]
    Path(name).write_bytes(content if isinstance(content, bytes) else content.encode())
    check_paths([Path(name)], None, known_lines=KNOWN_LINES, warn_of_lines=lambda config: (), as_json=False)
    *warnings, summary = capsys.readouterr().out.splitlines()
    assert "no errors" in summary
    assert len(warnings) == bool(warning)
    assert warning in "".join(warnings)


REFUSED = {
    "a name server without address": (
        "example.com.zone",
        TOP.replace("ns1 IN A", "www IN A"),
        "zone:3: the name server",
    ),
    "a star": ("z.yaml", "access_domains:\n  - name: *.example.com\n", 'z.yaml:2: . at the start .*quote "'),
    "a tab": ("z.yaml", "zones:\n\t- name: example.com\n", "z.yaml:2: there is a tab character"),
    "a URL to steer": (
        "z.yaml",
        f"zones: {(ZONE % '')[8:-1]}\naccess_domains: [{{name: 'https://www.example.com/'}}]\n",
        "z.yaml:2: .*write www.example.com",
    ),
    "a table": (
        "example.com.zone",
        "主机记录,记录类型,线路类型,记录值\nwww,A,默认,192.0.2.1\n",
        r"example.com.zone: a table \(CSV\), not a zone file \(export",
    ),
    "quotes of a word processor in data": (
        "z.yaml",
        ZONE % "{name: w, type: A, data: [\u201c192.0.2.1\u201d]}",
        "it has typographic quotes, write straight ones or none",
    ),
    "a URL": ("z.yaml", "zones:\n  - name: https://example.com\n", "z.yaml:2: .*write example.com"),
}


@pytest.mark.parametrize("case", REFUSED)
def test_it_is_refused_with_line_and_remedy(case: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    name, text, expected = REFUSED[case]
    Path(name).write_text(text)
    with pytest.raises(DocumentError, match=expected):
        check_paths([Path(name)], None, known_lines=KNOWN_LINES, warn_of_lines=lambda config: (), as_json=False)
