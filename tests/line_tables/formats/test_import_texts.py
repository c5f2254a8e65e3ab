"""The text formats: lists of networks, iptoasn's tables, ip-location-db's CSV."""

import gzip
from pathlib import Path

import pytest

from tests.support.generated_files import by_range, rows, write_text
from trunkline.errors import LayerRefused
from trunkline.line_tables.formats import ImportOptions, sniff
from trunkline.lines.layer import NO_CARRIER, Facts

TELECOM = Facts("telecom", evidence="telecom")
CHINANET = Facts("telecom", evidence="AS4134 Chinanet", asn="4134")

CIDR = {
    "1.0.0.0/24": ("1.0.0.0-1.0.0.255", TELECOM),
    "  1.0.0.1  ": ("1.0.0.1-1.0.0.1", TELECOM),
    "1.0.0.0-1.0.1.9": ("1.0.0.0-1.0.1.9", TELECOM),
    "1.0.0.0 - 1.0.1.9 # ours": ("1.0.0.0-1.0.1.9", TELECOM),
    "240e::/18": ("240e::-240e:3fff:ffff:ffff:ffff:ffff:ffff:ffff", TELECOM),
    "1.0.0.0/24 unicom": ("1.0.0.0-1.0.0.255", Facts("unicom", evidence="unicom")),
    "1.0.0.0/24,cn_region_shannxi": (
        "1.0.0.0-1.0.0.255",
        Facts(province="SN", country="CN", evidence="cn_region_shaanxi"),
    ),
    "1.0.0.0-1.0.0.9\taliyun_r_cn-hangzhou": (
        "1.0.0.0-1.0.0.9",
        Facts(cloud="aliyun_r_cn-hangzhou", evidence="aliyun_r_cn-hangzhou"),
    ),
}

NETWORK = "1.0.0.0-1.0.0.255"
OTHER = "1.0.2.0-1.0.2.255"
COPIED = {
    "1.0.0.0/24;": [NETWORK],
    '"1.0.0.0/24", "1.0.2.0/24",': [NETWORK, OTHER],
    "1.0.0.0/24\uff0c1.0.2.0/24\uff1b": [NETWORK, OTHER],
    "1.0.0.0/24\u30011.0.2.0/24 // \u7535\u4fe1": [NETWORK, OTHER],
    "\uff11.0.0.0\uff0f24\u3000": [NETWORK],
    "1.0.0.0\u00a0\u2013\u00a01.0.0.255": [NETWORK],
    "1.0.0.0\uff5e1.0.0.255": [NETWORK],
    "1.0.0.0 255.255.255.0": [NETWORK],
    "1.0.0.0/255.255.255.0": [NETWORK],
    "1.0.0.0 0.0.0.255": [NETWORK],
    "1.0.0.1/24": [NETWORK],
}
"""Networks as people copy them from tables, configurations and messages."""

FIRST = "1.24.0.0-1.31.255.255"
SECOND = "1.56.0.0-1.63.255.255"
LISTS = {
    "BIND": 'acl "CNC" {\n\t1.24.0.0/13;\n\t/* 9.0.0.0/8; */ 1.56.0.0/13; // new\n};',
    "BIND in one line": "acl cnc2 { 1.24.0.0/13; 1.56.0.0/13; };",
    "comment of several lines": "1.24.0.0/13\n/* old:\n9.0.0.0/8\n*/ 1.56.0.0/13",
    "BIND with short prefixes": "acl cnc {\n1.24/13; 1.56.0/13;\n};",
    "ipset in a shell": "ipset create cnc hash:net\nipset flush cnc\n"
    "ipset add cnc 1.24.0.0/13\nipset add cnc 1.56.0.0/13",
    "RouterOS that ignores errors": "/ip firewall address-list\nremove [find list=CNC]\n"
    ':do { add address=1.24.0.0/13 list=CNC comment="was 9.0.0.0/8" } on-error={}\n'
    ":do { add address=1.56.0.0/13 list=CNC comment=v1.0 } on-error={}",
    "header with a digit": "IPv4,line\n1.24.0.0/13,telecom\n1.56.0.0/13,telecom",
    "nginx allow": "allow 1.24.0.0/13;\nallow 1.56.0.0/13;\ndeny all;",
    "nginx geo": "geo $unicom {\n  default 0;\n  1.24.0.0/13 1;\n  1.56.0.0/13 1;\n}",
    "ipset": "create cnc hash:net family inet hashsize 1024 maxelem 65536\nadd cnc 1.24.0.0/13\nadd cnc 1.56.0.0/13",
    "nftables": "table inet filter {\n set cnc {\n  type ipv4_addr\n  flags interval\n  elements = { 1.24.0.0/13,\n"
    "   1.56.0.0/13 }\n }\n}",
    "ipset for both families": "create cnc hash:net\nadd cnc 1.24.0.0/13\ncreate cnc6 hash:net\nadd cnc6 1.56.0.0/13",
    "nftables variables": "define wan = eth0\ndefine cnc = { 1.24.0.0/13, 1.56.0.0/13 }",
    "nftables define": "define cnc = { 1.24.0.0/13, 1.56.0.0/13, }",
    "Squid": "acl cnc src 1.24.0.0/13 1.56.0.0/13",
    "Cisco access list": "!\nip access-list standard CNC\n remark China Unicom\n 10 permit 1.24.0.0 0.7.255.255\n"
    " 20 permit 1.56.0.0 0.7.255.255\n!",
    "Cisco prefix list": "ip prefix-list CNC seq 5 permit 1.24.0.0/13 le 24\n"
    "ip prefix-list CNC seq 10 permit 1.56.0.0/13",
    "Cisco ASA": "object-group network CNC\n network-object 1.24.0.0 255.248.0.0\n network-object 1.56.0.0 255.248.0.0",
    "RouterOS": "/ip firewall address-list\nadd address=1.24.0.0/13 list=CNC\nadd address=1.56.0.0/13 list=CNC",
    "rules of a proxy": "payload:\n  - IP-CIDR,1.24.0.0/13,DIRECT,no-resolve\n  - IP-CIDR,1.56.0.0/13,DIRECT",
    "line first": "line,network\ntelecom,1.24.0.0/13\ntelecom,1.56.0.0/13",
    "Markdown": "```text\n1.24.0.0/13\n1.56.0.0/13\n```",
    "YAML": "- 1.24.0.0/13\n- 1.56.0.0/13 # new",
    "JSON": '[\n  "1.24.0.0/13",\n  "1.56.0.0/13",\n]',
    "prefix length in a column": "1.24.0.0,13\n1.56.0.0,13",
    "first and last address": "1.24.0.0\t1.31.255.255\n1.56.0.0\t1.63.255.255",
    "first and last address with a line": "start,end,line\n"
    "1.24.0.0,1.31.255.255,telecom\n1.56.0.0,1.63.255.255,telecom",
}
"""Two networks, as written in the files of other programs."""

IPTOASN = {
    "1.0.0.0\t1.0.0.255\t4134\tCN\tCHINANET": Facts("telecom", country="CN", evidence="AS4134 Chinanet", asn="4134"),
    "1.0.0.0\t1.0.0.255\t64512\tJP\tSOMEBODY": Facts(NO_CARRIER, country="JP", asn="64512"),
    "1.0.0.0\t1.0.0.255\t64512\tNone\t": Facts(NO_CARRIER, asn="64512"),
}

CSV = {
    '1.0.0.0,1.0.0.255,4134,"Chinanet, Inc."': CHINANET,
    "16777216,16777471,4134,Chinanet": CHINANET,
    "1.0.0.0,1.0.0.255,AS4134,Chinanet": CHINANET,
    '"1.0.0.0","1.0.0.255","64512","x"': Facts(NO_CARRIER, asn="64512"),
    "1.0.0.0,1.0.0.255,CN": Facts(country="CN"),
    '"1.0.0.0","1.0.0.255","CN"': Facts(country="CN"),
    "1.0.0.0,1.0.0.255,HK": Facts(country="HK"),
    "1.0.0.0,1.0.0.255,CN,Guangdong,,Shenzhen,,22.5,114.0,Asia/Shanghai": Facts(province="GD", country="CN"),
    '1.0.0.0,1.0.0.255,US,"Georgia, or so",,Atlanta,,33.7,-84.3,America/New_York': Facts(country="US"),
    "1.0.0.0,1.0.0.255,AS,CN,Guangxi Zhuangzu Zizhiqu,Nanning,22.8,108.3": Facts(province="GX", country="CN"),
}

REFUSED = {
    ("cidr", "1.0.0.0 255.0.255.0"): r"given:2: 255\.0\.255\.0 is not a valid IPv4 netmask",
    ("cidr", "1.0.0.9-1.0.0.1"): "given:2: its last address is before its first",
    (
        "cidr",
        "1.0.0.1 1.0.0.9",
    ): "given:2: write first-last if this is a range, or else each address in a row of its own",
    ("cidr", "1.0.0.1,1.0.0.9,telecom"): "given:2: write first-last if this is a range",
    ("cidr", "2001:db8::1 2001:db8::9"): "given:2: write first-last if this is a range",
    ("cidr", "!1.0.0.0/24;"): "given:2: only networks that belong to the list",
    ("cidr", "deny 1.0.0.0/24;"): "given:2: only networks that belong to the list",
    ("cidr", "ip route 1.0.0.0 255.255.255.0 192.0.2.1"): "given:2: only networks that belong to the list",
    ("cidr", "1.0.0.0/24,telecom,Guangdong"): "given:2: expected only a network and a line code",
    ("cidr", "1.0.0.0/24,telecom,1.0.2.0/24,unicom"): "given:2: expected only a network and a line code",
    ("cidr", "/ip firewall address-list remove [find address=1.0.0.0/24]"): "given:2: only networks that belong",
    ("cidr", "1.0.0.1 24"): "given:2: 24 is not a built-in line",
    ("cidr", "another_acl;"): "given:2: not an IP address",
    ("cidr", "acl x { 1.0.0.0/24; other; };"): "given:2: ",
    ("cidr", "hello world"): "given:2: not an IP address: hello world",
    ("cidr", "1.0.0.0/24 telecom unicom"): "given:2: expected only a network and a line code",
    ("cidr", "1.0.0.0/24 oversea"): "given:2: oversea combines narrower lines",
    ("iptoasn", "1.0.0.0\t1.0.0.255"): "given:2: this row does not have five fields",
    ("iptoasn", "1.0.0.0\t1.0.0.255\tx\tCN\tx"): "given:2: not an AS number",
    ("iptoasn", "1.0.0.9\t1.0.0.1\t1\tCN\tx"): "given:2: its last address is before",
    ("csv", "1.0.0.0,1.0.0.255"): "given:2: this row has fewer than three fields",
    ("csv", "1.0.0.0,::,CN"): "given:2: the range mixes IPv4 and IPv6",
    ("csv", "begin,end,country"): "given:2: not an IP address: begin,end,country",
    ("csv", "1.0.0.0,\x1b[31m" + "x" * 999): "given:2: this row has fewer than three fields: 1.0.0.0,�",
    ("cidr", "1.0.0.0/24 \x1b[31m" + "x" * 999): "given:2: �.* is not a built-in line",
}
"""(format, line) → the error message; the line before it is valid."""

IN_ORDER = {
    "cidr": "1.0.0.0/24 telecom",
    "iptoasn": "1.0.0.0\t1.0.0.255\t4134\tCN\tCHINANET",
    "csv": "1.0.0.0,1.0.0.255,4134,Chinanet",
}


@pytest.mark.parametrize("line", CIDR)
def test_lists_of_networks(line: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", "# a comment", "", line)
    assert [*by_range(rows(path, "cidr", ImportOptions("telecom"))).items()] == [CIDR[line]]


@pytest.mark.parametrize("line", COPIED, ids=ascii)
def test_copied_lists_are_accepted(line: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", line)
    assert sniff(path).name == "cidr"
    assert by_range(rows(path, "cidr", ImportOptions("telecom"))) == dict.fromkeys(COPIED[line], TELECOM)


@pytest.mark.parametrize("program", LISTS)
def test_lists_of_other_programs_are_read(program: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", LISTS[program])
    assert sniff(path).name == "cidr"
    assert by_range(rows(path, "cidr", ImportOptions("telecom"))) == dict.fromkeys([FIRST, SECOND], TELECOM)


@pytest.mark.parametrize(
    "text",
    [
        'acl "CNC" {\n1.24.0.0/13;\n};\nacl "CTC" {\n1.56.0.0/13;\n};',
        "acl CNC { 1.24.0.0/13; };\nacl CTC { 1.56.0.0/13; };",
        "add CNC 1.24.0.0/13\nadd CTC 1.56.0.0/13",
        "ipset add CNC 1.24.0.0/13\nipset add CTC 1.56.0.0/13",
        ":do { add list=CNC address=1.24.0.0/13 } on-error={}\n/ip firewall address-list add list=CTC address=1.56.0.0",
        "add list=CNC address=1.24.0.0/13\nadd address=1.56.0.0/13 list=CTC",
        "ip prefix-list CNC permit 1.24.0.0/13\nip prefix-list CTC permit 1.56.0.0/13",
        "define CNC = { 1.24.0.0/13 }\ndefine CTC = { 1.56.0.0/13 }",
    ],
)
def test_lists_of_several_carriers_are_not_imported_as_one(text: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", text)
    with pytest.raises(LayerRefused, match="several lists, CNC and CTC: import each from its own file"):
        list(rows(path, "cidr", ImportOptions("unicom")))


@pytest.mark.parametrize(
    ("text", "skipped"),
    [
        ('acl "telecom" {\n  localhost;\n  1.0.0.0/24;\n};', "`localhost`"),
        ('acl ct { !key "b"; key a; localnets; 1.0.0.0/24; none; };', '`!key "b"`, `key a`, `localnets`, `none`'),
        ("any;\n1.0.0.0/24;", "`any`"),
        ("network,line,remark\n1.0.0.0/24,telecom,new", "`new`"),
        ("network,comment\n1.0.0.0/24,was unicom, like 9.0.0.0/8", "`was unicom like 9.0.0.0/8`"),
        ('Note,First,Last\n# old,9.0.0.0,9.0.0.255\n"a, b",1.0.0.0,1.0.0.255', "`a, b`"),
        ("网段\uff0c备注\n1.0.0.0/24\uff0c北京", "`北京`"),
        ("1.0.0.0-1.0.0.255 telecom No 7", "`No 7`"),
        ('/log info "IPv4 of 12:00:00"\nadd list=ct address=1.0.0.0/24', '`/log info "IPv4 of 12:00:00"`'),
        ("echo done\nadd ct 1.0.0.0/24\necho 9.0.0.0/8", "`echo done`, `echo 9.0.0.0/8`"),
        ("add address=9.0.0.0/8 disabled=yes\nadd address=1.0.0.0/24", "`add address=9.0.0.0/8 disabled=yes`"),
        ("access-list 7 remark 9.0.0.0/8\naccess-list 7 permit 1.0.0.0 0.0.0.255", "`access-list 7 remark 9.0.0.0/8`"),
    ],
    ids=ascii,
)
def test_what_is_not_part_of_a_list_is_skipped_with_a_notice(text: str, skipped: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", text)
    options = ImportOptions("telecom")
    assert sniff(path).name == "cidr"
    assert by_range(rows(path, "cidr", options)) == {NETWORK: TELECOM}
    assert options.notices[-1].endswith(f"not among the list's networks, such as {skipped}")


def test_a_number_after_an_address_can_be_a_flag(tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", "geo $x {", "1.0.0.7 1;", "1.0.2.0/24 1;", "}")
    assert [*by_range(rows(path, "cidr", ImportOptions("telecom")))] == ["1.0.0.7-1.0.0.7", OTHER]


def test_rows_with_two_addresses_are_ranges_if_one_of_them_must_be(tmp_path: Path) -> None:
    options = ImportOptions("telecom")
    path = write_text(
        tmp_path / "given", "1.0.0.0 1.0.0.255", "1.0.2.7 1.0.2.9", "2001:db8:: 2001:db8::ffff:ffff:ffff:ffff"
    )
    assert [*by_range(rows(path, "cidr", options))][:2] == [NETWORK, "1.0.2.7-1.0.2.9"]
    assert options.notices == ["3 rows have two addresses: everything from the first to the last one was imported"]


@pytest.mark.parametrize("header", ["network,line", "\u7f51\u6bb5,\u7ebf\u8def"], ids=ascii)
def test_a_table_may_have_a_header(header: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", header, "1.0.0.0/24,telecom")
    assert sniff(path).name == "cidr"
    assert [*by_range(rows(path, "cidr"))] == [NETWORK]


def test_host_bits_cause_a_notice(tmp_path: Path) -> None:
    options = ImportOptions("telecom")
    rows(write_text(tmp_path / "given", "1.0.0.1/24", "1.0.2.0/24", "1.0.3.9/24"), "cidr", options)
    (notice,) = options.notices
    assert notice.startswith("2 networks have host bits set, such as 1.0.0.1/24")


@pytest.mark.parametrize("encoding", ["gbk", "utf-16", "utf-8-sig", "latin-1"])
@pytest.mark.parametrize("ends", ["\n", "\r\n", "\r"])
def test_lists_in_any_encoding(encoding: str, ends: str, tmp_path: Path) -> None:
    comment = "B\u00fcro" if encoding == "latin-1" else "\u7535\u4fe1"
    (tmp_path / "given").write_bytes(f"# {comment}{ends}1.0.0.0/24{ends}1.0.2.0/24 # {comment}".encode(encoding))
    assert sniff(tmp_path / "given").name == "cidr"
    assert [*by_range(rows(tmp_path / "given", "cidr", ImportOptions("telecom")))] == [NETWORK, OTHER]


def test_a_list_without_lines_needs_the_option(tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", "1.0.0.0/24 telecom", "1.0.1.0/24")
    with pytest.raises(LayerRefused, match="given:2: this network has no line code: set the line"):
        rows(path, "cidr")
    with pytest.raises(LayerRefused, match="given: os_asia combines narrower lines"):
        rows(path, "cidr", ImportOptions("os_asia"))


@pytest.mark.parametrize("line", IPTOASN)
def test_facts_of_iptoasn(line: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", line, "1.0.1.0\t1.0.1.255\t0\tUS\tNot routed")
    assert by_range(rows(path, "iptoasn")) == {"1.0.0.0-1.0.0.255": IPTOASN[line]}


def test_iptoasn_files_can_have_both_families(tmp_path: Path) -> None:
    lines = "2400::\t2400::ff\t4134\tCN\tx", "1.0.0.0\t1.0.0.255\t4134\tCN\tx"
    assert [*by_range(rows(write_text(tmp_path / "given", *lines), "iptoasn"))] == [
        "2400::-2400::ff",
        "1.0.0.0-1.0.0.255",
    ]


@pytest.mark.parametrize("line", CSV)
def test_facts_of_csv_files(line: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "given", line, "1.0.1.0,1.0.1.255,ZZ")
    assert by_range(rows(path, "csv")) == {"1.0.0.0-1.0.0.255": CSV[line]}


@pytest.mark.parametrize("given", REFUSED, ids=ascii)
def test_invalid_lines_are_reported_with_number_and_text(given: tuple[str, str], tmp_path: Path) -> None:
    format, line = given
    path = write_text(tmp_path / "given", IN_ORDER[format], line)
    with pytest.raises(LayerRefused, match=REFUSED[given]) as refused:
        rows(path, format)
    assert str(refused.value).isprintable()
    assert len(str(refused.value)) < 300


@pytest.mark.parametrize("format", IN_ORDER)
def test_gzip_files_give_the_same_rows(format: str, tmp_path: Path) -> None:
    path = write_text(tmp_path / "plain", "# a comment" if format == "cidr" else "", IN_ORDER[format])
    (tmp_path / "packed").write_bytes(gzip.compress(path.read_bytes()))
    assert rows(tmp_path / "packed", format) == rows(path, format) != []


def test_byte_order_marks_and_windows_line_ends_are_accepted(tmp_path: Path) -> None:
    (tmp_path / "given").write_bytes(b"\xef\xbb\xbf1.0.0.0,1.0.0.255,CN\r\n")
    assert by_range(rows(tmp_path / "given", "csv")) == {"1.0.0.0-1.0.0.255": Facts(country="CN")}
