"""Records, weights and pages of Alibaba Cloud DNS and DNSPod keep the provider's meaning, or are listed."""

import json
from itertools import permutations

import pytest

from tests.importers.by_line.exports import (
    ONE,
    PAGES,
    THREE,
    TWO,
    WWW,
    ZONE,
    alibaba_page,
    always,
    dnspod_page,
    drawn,
    from_records,
    from_responses,
    listed,
)
from tests.importers.imported import imported
from trunkline.errors import DocumentError

both_sources = pytest.mark.parametrize("source", PAGES)

ALL = always(ONE, TWO)
EQUAL = drawn({ONE: 0.5, TWO: 0.5})
UNEQUAL = drawn({ONE: 0.75, TWO: 0.25})
HOST = "cdn.example.net"


def weighted(weights, line="default", **fields):
    pairs = zip((ONE, TWO), weights, strict=True)
    return [(f"www|A|{address}|{line}", {"Weight": weight, **fields}) for address, weight in pairs]


def switches(*entries, total=None):
    return {"TotalCount": total or len(entries), "SlbSubDomains": {"SlbSubDomain": list(entries)}}


def switch(is_open, name=WWW, **by_line):
    algorithms = [{"Line": line, "Open": is_on} for line, is_on in by_line.items()]
    return {"SubDomain": name, "Type": "A", "Open": is_open, "LineAlgorithms": {"LineAlgorithm": algorithms}}


@both_sources
@pytest.mark.parametrize(
    ("type", "value", "data"),
    [
        ("A", "0.0.0.0", "0.0.0.0"),
        ("AAAA", "2001:DB8:0::1", "2001:db8::1"),
        ("CNAME", "_a.Example.org", "_a.example.org"),
        ("CNAME", "例子.中国", "xn--fsqu00a.xn--fiqs8s"),
        ("NS", "ns.example.org", "ns.example.org."),
        ("SRV", "0 5 5060 sip.example.org", "0 5 5060 sip.example.org."),
        ("CAA", '0 issue "ca.example.org"', '0 issue "ca.example.org"'),
        ("CAA", "0 issue ca.example.org", '0 issue "ca.example.org"'),
        ("HTTPS", "1 svc.example.org alpn=h2", '1 svc.example.org. alpn="h2"'),
        ("TXT", "v=DMARC1; p=none", '"v=DMARC1; p=none"'),
        ("TXT", '"first" "second"', '"first" "second"'),
        ("TXT", 'say "yes"', r'"say \"yes\""'),
        ("TXT", r"C:\123", r'"C:\\123"'),
        ("TXT", r'"a\"b\059"', r'"a\"b;"'),
        ("TXT", "中", r'"\228\184\173"'),
        ("TXT", "x" * 300, f'"{"x" * 255}" "{"x" * 45}"'),
        ("TXT", f'"{"x" * 300}"', f'"{"x" * 255}" "{"x" * 45}"'),
    ],
)
def test_values_become_the_same_data(source, type, value, data):
    result = from_records(source, f"www|{type}|{value}")
    assert result.answers(WWW, type) == always(data)
    assert not result.differences


@pytest.mark.parametrize(
    ("source", "record", "data"),
    [
        ("alidns", ("www|MX|mx.example.org", {"Priority": 5}), "5 mx.example.org."),
        ("dnspod", ("www|MX|mx.example.org.", {"MX": 0}), "0 mx.example.org."),
        ("dnspod", ("www|HTTPS|. alpn=h2", {"MX": 2}), '2 . alpn="h2"'),
    ],
)
def test_a_priority_may_be_a_field_of_its_own(source, record, data):
    assert from_records(source, record).answers(WWW, record[0].split("|")[1]) == always(data)


@both_sources
@pytest.mark.parametrize(
    ("record", "message"),
    [
        ("www|A|example.org", "left out"),
        ("www|CNAME|192.0.2.9", "an IP address instead of a name"),
        ("www|SRV|1 2", "left out"),
        ("www|WHATEVER|1", "left out"),
        (("www|MX|mx.example.org", {"MX": None}), "has no priority"),
        ((f"www|A|{TWO}", {"Status": "LATER"}), "neither enabled nor disabled"),
        ((f"www|A|{ONE}", {"Sticky": True}), "not converted: Sticky"),
        ("www|REDIRECT_URL|https://example.org/", "is forwarded to"),
        ("www|隐性URL|https://example.org/", "is forwarded to"),
        (f"www|A|{TWO}|铁通", "the line 铁通"),
        ((f"www|A|{TWO}|telecom", {"TTL": 60}), "TTLs from 60 to 600 s: all get 60 s"),
        ("www|AAAA|2001:db8::1|telecom", "the line default"),
        ("www|TXT|only here|telecom", "TXT records of its own on telecom"),
    ],
)
def test_what_cannot_be_converted_is_listed_and_stops_nothing_else(source, record, message):
    result = from_records(source, f"www|A|{ONE}", record, f"other|A|{ONE}")
    assert message in listed(result)
    assert list(result.differences) == [WWW]
    assert result.answers(WWW, client=["mobile"]) == result.answers(f"other.{ZONE}") == always(ONE)


@both_sources
def test_a_disabled_record_is_only_noted(source):
    result = from_records(source, f"www|A|{ONE}", (f"www|A|{TWO}|铁通", {"Status": "DISABLE"}))
    assert result.answers(WWW) == always(ONE)
    assert not result.differences
    assert "switched off" in result.notes[WWW][0]


@both_sources
def test_other_types_are_not_listed_if_all_lines_have_the_same(source):
    result = from_records(source, "www|TXT|same", "www|TXT|same|telecom")
    assert result.answers(WWW, "TXT") == always('"same"')
    assert not result.differences


@both_sources
def test_each_line_keeps_its_addresses_or_its_cname(source):
    result = from_records(source, f"www|A|{ONE}", "www|AAAA|2001:db8::1", f"www|CNAME|{HOST}|oversea", "www|TXT|a")
    assert result.answers(WWW, "A", ["telecom"]) == always(ONE)
    assert result.answers(WWW, "AAAA", ["telecom"]) == always("2001:db8::1")
    assert result.answers(WWW, "A", ["os_euro_de"]) == result.answers(WWW, "AAAA", ["os_euro_de"]) == always(HOST)
    assert result.answers(WWW, "TXT") == always('"a"')
    assert not result.differences


@both_sources
def test_cnames_by_line_stand_beside_other_types(source):
    result = from_records(source, f"www|CNAME|{HOST}", "www|CNAME|b.example.net|oversea", "www|TXT|a")
    assert result.answers(WWW, "A", ["os_euro_de"]) == always("b.example.net")
    assert result.records(WWW, "TXT") == {'"a"'}


def test_addresses_of_the_other_type_that_hide_a_cname_are_listed():
    result = from_records("alidns", f"www|CNAME|{HOST}", f"www|A|{ONE}|oversea", "www|AAAA|2001:db8::1|telecom")
    assert "clients on telecom get no A records" in listed(result)
    assert "clients on oversea get no AAAA records" in listed(result)


def test_a_line_for_one_address_type_leaves_the_other_a_record():
    result = from_records("alidns", f"www|A|{ONE}", f"www|A|{TWO}|telecom", "www|AAAA|2001:db8::1")
    assert list(result.config.access_domains) == [f"{WWW}/A"]


@pytest.mark.parametrize(
    ("records", "responses", "answers", "is_listed"),
    [
        (weighted((1, 1), LbaStatus=True), [], EQUAL, False),
        (weighted((3, 1), LbaStatus=False), [], ALL, False),
        (weighted((3, 0), LbaStatus=True), [], always(ONE), False),
        (weighted((3, 0), LbaStatus=False), [], ALL, False),
        (weighted((0, 0), LbaStatus=True), [], ALL, True),
        (weighted((None, None)), [], ALL, False),
        (weighted((1, 1)), [], ALL, True),
        (weighted((3, 1)), [], UNEQUAL, True),
        (weighted((3, 1)), [switches()], ALL, False),
        (weighted((3, 1)), [switches(switch(True, f"other.{ZONE}"))], ALL, False),
        (weighted((1, 1)), [switches(switch(True))], EQUAL, False),
        (weighted((3, 1)), [switches(switch(False))], ALL, False),
        (weighted((3, 1)), [switches(switch(True, default=False, telecom=True))], ALL, False),
        (weighted((3, 1)), [switches(switch(False, default=True))], UNEQUAL, False),
    ],
)
def test_weights_of_alibaba_cloud_count_while_their_switch_is_on(records, responses, answers, is_listed):
    result = from_responses("alidns", *responses, alibaba_page(*records))
    assert result.answers(WWW) == answers
    assert bool(result.differences) == is_listed


def test_the_switch_of_alibaba_cloud_is_for_one_line_and_one_zone():
    records = alibaba_page(*weighted((3, 1)), *weighted((3, 1), "telecom"))
    other_zone = alibaba_page(*weighted((3, 1)), zone="example.org")
    result = from_responses("alidns", records, other_zone, switches(switch(True, telecom=True)), zones=())
    assert result.answers(WWW) == ALL
    assert result.answers(WWW, client=["telecom"]) == UNEQUAL
    assert list(result.differences) == ["www.example.org"]


@pytest.mark.parametrize(
    ("weights", "answers", "is_listed"),
    [
        ((None, None), ALL, False),
        ((0, 0), ALL, False),
        ((50, 50), EQUAL, False),
        ((60, 20), UNEQUAL, False),
        ((10, 0), always(ONE), False),
        ((3, None), UNEQUAL, True),
    ],
)
def test_weights_of_dnspod_count_as_soon_as_one_is_above_zero(weights, answers, is_listed):
    result = from_records("dnspod", *weighted(weights))
    assert result.answers(WWW) == answers
    assert bool(result.differences) == is_listed


def test_an_answer_has_one_of_several_cnames():
    result = from_records("dnspod", "www|CNAME|a.example.net.", "www|CNAME|b.example.net.")
    assert result.answers(WWW) == drawn({"a.example.net": 0.5, "b.example.net": 0.5})


@pytest.mark.parametrize("fields", [{"MonitorStatus": "OK"}, {"MonitorStatus": "DOWN", "Status": "DISABLE"}])
def test_a_record_that_dnspod_checks_is_listed(fields):
    assert "D-Monitor" in listed(from_records("dnspod", (f"www|A|{ONE}", fields)))


@both_sources
def test_pages_may_overlap_and_come_in_any_order(source):
    addresses = (ONE, TWO, THREE)
    records = [(f"host{number}|A|{addresses[number]}", {"RecordId": number}) for number in range(3)]
    pages = [PAGES[source](*records[:2], total=3), PAGES[source](*records[1:], total=3)]
    results = [from_responses(source, *ordered_pages) for ordered_pages in permutations(pages)]
    results.append(from_responses(source, pages))
    results.append(imported(source, {f"{number}.json": json.dumps(page) for number, page in enumerate(pages)}, [ZONE]))
    assert len({result.yaml for result in results}) == 1
    assert all("3 names read: 3 answer the same" in result.messages and not result.differences for result in results)


PAGE_OF_TWO = dnspod_page(f"www|A|{ONE}", total=2)
CUSTOM_LINE = {"Code": "a-1", "Name": "Office", "IpSegmentList": [{"StartIp": "10.0.0.0", "EndIp": "10.0.0.9"}]}


@pytest.mark.parametrize(
    ("source", "responses", "message"),
    [
        ("dnspod", [PAGE_OF_TWO, PAGE_OF_TWO], "1 of 2 records are missing"),
        ("dnspod", [dnspod_page("a|TXT|a"), {"LineGroups": [], "Info": {"Total": 1}}], "groups of lines are missing"),
        ("dnspod", [dnspod_page((f"a|TXT|{text}", {"RecordId": 1})) for text in "ab"], "two versions"),
        ("dnspod", [alibaba_page("a|TXT|a")], "use trunkline import alidns"),
        ("dnspod", [{"Response": {"Error": {"Code": "AuthFailure"}}}], "tccli dnspod DescribeRecordList"),
        ("alidns", [dnspod_page("a|TXT|a")], "use trunkline import dnspod"),
        ("alidns", [alibaba_page("a|TXT|a", total=2), alibaba_page("a|TXT|a", zone="example.org")], "1 of 2 records"),
        ("alidns", [alibaba_page("a|TXT|a"), switches(switch(True), total=21)], "20 of 21 names with weights"),
        ("alidns", [alibaba_page("a|TXT|a"), {"TotalItems": 2, "CustomLines": [CUSTOM_LINE]}], "1 of 2 custom lines"),
        ("alidns", [alibaba_page(total=3)], "no records"),
    ],
)
def test_an_incomplete_or_foreign_export_is_refused(source, responses, message):
    with pytest.raises(DocumentError, match=message):
        from_responses(source, *responses)


def test_chinese_names_are_converted_to_ascii():
    result = from_responses("alidns", alibaba_page(f"商店|A|{ONE}", zone="例子.中国"), zones=())
    assert result.answers("xn--czrs0t.xn--fsqu00a.xn--fiqs8s") == always(ONE)


def test_the_files_of_several_zones_of_dnspod_are_recognized_by_their_names():
    addresses = {"example.com": ONE, "example.com.cn": TWO}
    files = {f"a/{zone}-1.json": json.dumps(dnspod_page(f"www|A|{address}")) for zone, address in addresses.items()}
    result = imported("dnspod", files, addresses)
    assert [result.answers(f"www.{zone}") for zone in addresses] == [always(ONE), always(TWO)]
    with pytest.raises(DocumentError, match="which of the zones"):
        from_responses("dnspod", dnspod_page(f"www|A|{ONE}"), zones=addresses)


@pytest.mark.parametrize(("source", "abroad"), [("alidns", "oversea"), ("dnspod", "境外")])
def test_a_line_that_is_turned_away_does_not_cost_the_others_their_answer(source, abroad):
    result = from_records(source, f"www|A|{ONE}", f"www|A|0.0.0.0|{abroad}")
    assert result.answers(WWW) == always(ONE)
    assert "0.0.0.0 is left out" in listed(result)


@both_sources
@pytest.mark.parametrize(("weights", "is_listed"), [((1, 1), False), ((None, None), False), ((9, 1), True)])
def test_different_weights_of_a_type_that_cannot_be_steered_are_listed(source, weights, is_listed):
    records = [(f"www|TXT|text {number}", {"Weight": weight}) for number, weight in enumerate(weights)]
    assert ("have weights" in listed(from_records(source, *records))) == is_listed


def test_a_record_with_only_the_id_of_its_line_does_not_get_onto_the_default_line():
    records = (f"www|A|{ONE}", {"Line": None, "LineId": "0"}), (f"www|A|{TWO}", {"Line": None, "LineId": "10=0"})
    result = from_records("dnspod", *records)
    assert result.answers(WWW) == always(ONE)
    assert "LineId 10=0" in listed(result)
