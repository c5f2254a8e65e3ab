"""The tables of both consoles give the same answers as the responses, however they were saved."""

import io
import subprocess
import sys
import tracemalloc
import zipfile

import openpyxl
import pytest

from tests.importers.by_line.exports import ONE, TWO, WWW, ZONE, always, drawn, listed
from tests.importers.imported import imported
from trunkline.errors import DocumentError
from trunkline.importers.by_line import sheet_limits
from trunkline.importers.by_line.sheet_limits import MAX_COLUMNS, MAX_UNPACKED_BYTES
from trunkline.importers.by_line.sheets import OLD_EXCEL_SIGNATURE, read_sheets
from trunkline.importers.export import ExportFile

ALIBABA = f"""\
记录类型,主机记录,解析线路,记录值,MX优先级,TTL值,状态(暂停/正常),备注
A,www,默认,{ONE},,600,正常,网站
A,www,中国电信_广东,{TWO},,600,正常,
A,www,中国联通,192.0.2.9,,600,暂停,
MX,@,默认,mx.example.org,5,600,正常,
TXT,@,默认,v=a; b,,600,正常,
"""
ALIBABA_IN_ENGLISH = f"""\
Record Type,Hostname,DNS Request Source,Record Value,MX Priority,TTL,Status (Enable/Disable)
A,www,Default,{ONE},--,10 minutes,Enabled
A,www,China Telecom_Guangdong,{TWO},--,10 Minutes,Enabled
MX,@,Default,mx.example.org,5,600,Enabled
TXT,@,Default,v=a; b,--,600,Enabled
"""
DNSPOD = f"""\
主机|类型|线路|记录值|MX优先级|权重|TTL|备注|状态|最后操作时间
www\tA\t默认\t{ONE}\t0\t-\t600\t\t正常\t2026-01-01 15:21:46
www\tA\t广东电信\t{TWO}\t0\t-\t600\t\t正常\t2026-01-01 15:21:46
@\tMX\t默认\tmx.example.org.\t5\t-\t600\t\t正常\t2026-01-01 15:21:46
@\tTXT\t默认\t"v=a; b"\t0\t-\t600\t\t正常\t2026-01-01 15:21:46
_two\tTXT\t默认\t"a" "b"\t0\t-\t600\t\t正常\t2026-01-01 15:21:46
"""
DNSPOD_IN_ENGLISH = f"""\
Type,Host,Split Zone,Value,MX,TTL,Remarks
A,www,Default,{ONE},-,600,
A,www,"China Telecom, Guangdong",{TWO},-,600,
MX,@,Default,mx.example.org,5,600,
TXT,@,Default,v=a; b,-,600,
"""


def workbook(tables):
    """An xlsx file with a sheet for each title. Digits become numbers, as when they are typed."""
    book = openpyxl.Workbook(write_only=True)
    for title, table in tables.items():
        sheet = book.create_sheet(title)
        for line in table.splitlines():
            sheet.append([int(cell) if cell.isdigit() else cell or None for cell in line.split(",")])
    content = io.BytesIO()
    book.save(content)
    return content.getvalue()


def archive(members):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as packed:
        for name, data in members.items():
            packed.writestr(name, data)
    return content.getvalue()


FILES = {
    "Alibaba Cloud": ("alidns", lambda: ALIBABA),
    "Alibaba Cloud in English": ("alidns", lambda: ALIBABA_IN_ENGLISH),
    "DNSPod": ("dnspod", lambda: DNSPOD),
    "DNSPod in English": ("dnspod", lambda: DNSPOD_IN_ENGLISH),
    "with a byte-order mark": ("alidns", lambda: ALIBABA.encode("utf-8-sig")),
    "GBK": ("alidns", lambda: ALIBABA.replace("\n", "\r\n").encode("gbk")),
    "UTF-16 with tabs": ("alidns", lambda: ALIBABA.replace(",", "\t").encode("utf-16")),
    "semicolons": ("alidns", lambda: ALIBABA.replace("v=a; b", '"v=a; b"').replace(",", ";")),
    "a title and empty rows": ("alidns", lambda: f"解析记录\n\n{ALIBABA},,,\n"),
    "two exports in one file": ("alidns", lambda: ALIBABA_IN_ENGLISH + "Type,Host,Value\nTXT,a,b\n"),
    "xlsx": ("alidns", lambda: workbook({"Sheet1": ALIBABA, "Sheet2": ""})),
}


@pytest.mark.parametrize("case", FILES)
def test_a_table_is_converted(case):
    source, content = FILES[case]
    result = imported(source, {"export": content()}, [ZONE])
    assert not result.differences
    assert result.answers(WWW, client=["unicom"]) == always(ONE)
    assert result.answers(WWW, client=["cn_telecom_guangdong"]) == always(TWO)
    assert result.config.access_domains[f"{WWW}/A"].ttl == 600
    assert result.answers(ZONE, "MX") == always("5 mx.example.org.")
    assert result.answers(ZONE, "TXT") == always('"v=a; b"')


@pytest.mark.parametrize("ttl", ["86400", "86400.0", '"86,400"', "86 400", "1 天", "24 hours"])
def test_a_ttl_may_be_formatted(ttl):
    table = f"Host,Type,Line,Value,TTL\nwww,A,默认,{ONE},{ttl}\nwww,A,电信,{TWO},{ttl}\n"
    assert imported("alidns", {"a.csv": table}, [ZONE]).config.access_domains[f"{WWW}/A"].ttl == 86_400


TWO_ADDRESSES = f"Host,Type,Value,Weight,负载策略\nwww,A,{ONE},{{}},{{policy}}\nwww,A,{TWO},{{}},{{policy}}\n"


@pytest.mark.parametrize(
    ("source", "weights", "policy", "answers", "is_listed"),
    [
        ("alidns", (1, 1), "", always(ONE, TWO), True),
        ("alidns", (3, 1), "轮询", always(ONE, TWO), False),
        ("alidns", (3, 1), "权重", drawn({ONE: 0.75, TWO: 0.25}), False),
        ("dnspod", ("-", "-"), "", always(ONE, TWO), False),
        ("dnspod", (1, 1), "", drawn({ONE: 0.5, TWO: 0.5}), False),
    ],
)
def test_several_addresses_are_listed_unless_the_table_shows_their_policy(source, weights, policy, answers, is_listed):
    result = imported(source, {"a.csv": TWO_ADDRESSES.format(*weights, policy=policy)}, [ZONE])
    assert result.answers(WWW) == answers
    assert bool(result.differences) == is_listed


@pytest.mark.parametrize("source", ["alidns", "dnspod"])
def test_a_table_without_a_column_for_weights_may_have_lost_them(source):
    result = imported(source, {"a.csv": f"Host,Type,Value\nwww,A,{ONE}\nwww,A,{TWO}\n"}, [ZONE])
    assert result.answers(WWW) == always(ONE, TWO)
    assert "weight" in listed(result)


@pytest.mark.parametrize(
    ("table", "subject", "message"),
    [
        (f"Host,Type,Value,Health\nwww,A,{ONE},on\n", WWW, "column 4 (Health) 'on'"),
        (f"Host,Type,Value,Value\nwww,A,{ONE},{TWO}\n", WWW, "column 4 (Value)"),
        (f"Host,Type,Value\nwww,A,{ONE},more\n", WWW, "column 4 'more'"),
        (f"Host,Type,Value\nwww,A,{ONE}\n,A,{TWO}\n", "a.csv, row 3", "it has no host"),
        (f"Host,Type,Value\nwww,A,{ONE}\n#NAME?,A,{TWO}\n", "a.csv, row 3", "changed its host to #NAME?"),
        (f"Host,Type,Value\nwww,A,{ONE}\n'@,A,{TWO}\n", "a.csv, row 3", "changed its host to '@"),
        (f"Host,Type,Value\nwww,A,{ONE}\nid,TXT,2.02701E+20\n", "a.csv, row 3", "changed its value to 2.02701E+20"),
        (f"a,A,{TWO}\nHost,Type,Value\nwww,A,{ONE}\n", "a.csv, row 1", "above the headings"),
    ],
)
def test_cells_that_are_not_understood_are_listed(table, subject, message):
    result = imported("alidns", {"a.csv": table}, [ZONE])
    assert message in listed(result, subject)
    assert result.answers(WWW) == always(ONE)


def test_a_column_or_the_title_of_a_sheet_names_the_zone():
    sheets = {
        "example.org": ALIBABA,
        "example.net": ALIBABA,
        "Sheet3": f"域名,主机记录,记录类型,记录值\n{ZONE},www,A,{ONE}",
    }
    result = imported("alidns", {"a.xlsx": workbook(sheets | {"Help": "Read this first"})})
    assert set(result.config.zones) == {"example.org", "example.net", ZONE}
    assert list(result.differences) == ["a.xlsx, sheet Help"]
    assert set(imported("alidns", {"a.xlsx": workbook({"old.name": ALIBABA})}, [ZONE]).config.zones) == {ZONE}


REFUSED = {
    "name it: --zone": ("alidns", lambda: ALIBABA),
    "use trunkline import alidns": ("dnspod", lambda: ALIBABA),
    "use trunkline import dnspod": ("alidns", lambda: DNSPOD_IN_ENGLISH),
    "old format .xls.*save it as xlsx": ("alidns", lambda: OLD_EXCEL_SIGNATURE + bytes(512)),
    "for a zone file": ("dnspod", lambda: f"www 600 IN A {ONE}\n"),
    "line 2 is not valid CSV": ("alidns", lambda: 'Host,Type,Value\n@,TXT,"a" "b"\n'),
    "unpack it": ("alidns", lambda: archive({"a.csv": ALIBABA})),
    "not a readable xlsx file": ("alidns", lambda: workbook({ZONE: ALIBABA})[:-100]),
    "after unpacking": ("alidns", lambda: archive({"[Content_Types].xml": bytes(MAX_UNPACKED_BYTES + 1)})),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("message", REFUSED)
def test_other_files_are_refused_with_what_to_do(message):
    source, content = REFUSED[message]
    with pytest.raises(DocumentError, match=message):
        imported(source, {"export": content()})


def test_empty_rows_take_no_memory_and_keep_their_numbers():
    text = "Host,Type,Value\n" + "\n,,\n" * 100_000 + '@,TXT,"a\n\nb"\n\n' + f"www,A,{ONE}"
    file = ExportFile("a.csv", text.encode())
    tracemalloc.start()
    try:
        (sheet,) = read_sheets(file)
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert sheet.rows == {1: ["Host", "Type", "Value"], 200_002: ["@", "TXT", "a\n\nb"], 200_004: ["www", "A", ONE]}
    assert peak < 4 * len(text)


def unparsable_workbook(xml):
    """Only a check that comes before the parser can report a limit for this file."""
    return archive({"[Content_Types].xml": "", "xl/worksheets/sheet1.xml": xml})


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (lambda: 'a,"b"c,' + "," * MAX_COLUMNS, "a row with more than 16,384 cells"),
        (lambda: 'a,"b"c,d\n' * 1001, "more than 1,000 rows"),
        (lambda: ("a" + "," * (MAX_COLUMNS - 1) + "\n") * 1000, "more than 16,000,000 cells"),
        (lambda: unparsable_workbook("<row>" + "<c/>" * (MAX_COLUMNS + 1)), "a row with more than 16,384 cells"),
        (lambda: unparsable_workbook(("<x:row/>" * 1001).encode("utf-16")), "more than 1,000 rows"),
        (lambda: unparsable_workbook('<row><c t="n" r="XFD1"/></row>' * 200), "more than 3,000,000 cells"),
        (lambda: unparsable_workbook('<!DOCTYPE a [<!ENTITY b "c">]>'), "XML entities"),
    ],
)
def test_limits_are_checked_before_a_table_is_parsed(content, message, monkeypatch):
    monkeypatch.setattr(sheet_limits, "MAX_ROWS", 1000)
    with pytest.raises(DocumentError, match=message):
        imported("alidns", {"export": content()}, [ZONE])


def test_a_host_with_a_final_dot_is_absolute():
    table = f"Host,Type,Value\n{WWW}.,A,{ONE}\n{ZONE}.,A,{TWO}\nwww.example.org.,A,{TWO}\n"
    result = imported("alidns", {"a.csv": table}, [ZONE])
    assert (result.answers(WWW), result.answers(ZONE)) == (always(ONE), always(TWO))
    assert list(result.differences) == ["a.csv, row 4"]
    assert "www.example.org. is outside the zone example.com" in listed(result, "a.csv, row 4")


@pytest.mark.parametrize(
    ("line", "message"),
    [("百度", "no addresses for baidu"), ("中国移动_四川", "only a part of the clients match cn_mobile_sichuan")],
)
def test_a_line_that_the_line_table_lacks_is_a_difference(line, message):
    table = f"Host,Type,Line,Value\nwww,A,默认,{ONE}\nwww,A,{line},{TWO}\napi,A,默认,{ONE}\napi,A,电信,{TWO}\n"
    result = imported("alidns", {"a.csv": table}, [ZONE])
    assert list(result.differences) == [WWW]
    assert message in listed(result, WWW)


@pytest.mark.slow
def test_the_library_for_xlsx_is_not_loaded_until_it_is_needed():
    code = "import sys, trunkline.importers.command; sys.exit('openpyxl' in sys.modules)"
    subprocess.run([sys.executable, "-c", code], check=True)
