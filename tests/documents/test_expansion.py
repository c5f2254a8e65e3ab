"""Limits count what a text expands to, and reading stops after some problems."""

import tracemalloc

import pytest

from trunkline.documents.reading.read import RawDocument, read_data, read_raw, read_texts
from trunkline.documents.reading.yaml_text import read_yaml
from trunkline.documents.zones.zone_file import read_zone_file
from trunkline.errors import DocumentError

TOP = "$TTL 60\n@ NS ns.example.net.\n"
TOO_FAR = "the file expands to more than 64 MiB"


def refusal_of(read, *arguments):
    with pytest.raises(DocumentError) as refused:
        read(*arguments)
    return refused.value


@pytest.mark.parametrize(
    ("value", "line"),
    [
        ("x" * 60_000, 1119),
        ("{a: [" + "x" * 60_000 + "]}", 1119),
        ("{? " + "x" * 60_000 + "}", 1119),
        ("汉" * 20_000, 1119),
    ],
    ids=["text", "nested", "key", "bytes, not characters"],
)
def test_aliases_count_with_their_bytes(value, line):
    first = f"- &a {value}\n"
    assert len(read_yaml("f", first + "- *a\n" * (line - 2))) == line - 1
    assert str(refusal_of(read_yaml, "f", first + "- *a\n" * line)).startswith(f"f:{line}: {TOO_FAR}")


@pytest.mark.parametrize(
    ("entries", "start"),
    [
        (f"$GENERATE 1-900000 a$ TXT {'x' * 10_000}", f"f:3: {TOO_FAR}"),
        ("$GENERATE 1-900000 a$ TXT ${0,999}", f"f:3: {TOO_FAR}"),
        (f"$GENERATE 1-4000 a$ TXT {'x' * 10_000}\n" * 2, f"f:4: {TOO_FAR}"),
        ('a TXT "open\n$GENERATE 1-4000000000 a$ A 192.0.2.1', "f:4: more than 1000000 records"),
        ("$GENERATE 1-2 a$ TXT " + "${0,999}" * 400, "f:3: has 399,607 characters, and the limit is 300,000"),
        ("$GENERATE 1-2 a$ TXT ${-5,0,n}", "f:3: ${-5,0,n} is not a valid modifier"),
        ("a TXT " + "x" * 300_000, "f:3: has 300,006 characters, and the limit is 300,000"),
        ("a TXT (\n" + f"{'x' * 200}\n" * 2000 + ")", "f:3: a parenthesis is not closed within 300,000 characters"),
    ],
    ids=["data", "width", "sum", "after an error", "one record", "endless nibbles", "a line", "many lines"],
)
def test_a_zone_file_is_measured_before_it_is_parsed(entries, start):
    assert str(refusal_of(read_zone_file, TOP + entries, "example.com", "f")).startswith(start)


def test_included_files_count_each_time():
    comments = f"; {'x' * 250_000}\n" * 100
    refusal = refusal_of(read_zone_file, TOP + "$INCLUDE more\n" * 3, "example.com", "f", lambda name: (name, comments))
    assert str(refusal).startswith(f"f:5: {TOO_FAR}")


def test_the_largest_record_can_be_written_in_escapes():
    strings = ('"' + "\\200" * 250 + '"\n') * 255
    assert len(read_zone_file(f"{TOP}a TXT (\n{strings})", "example.com", "f").zone.records) == 2


def test_documents_after_the_last_problem_are_not_read():
    documents = iter([RawDocument("pools", 1, lambda path: "here")] * 1000)
    assert len(refusal_of(read_raw, documents).problems) == 101
    assert len(list(documents)) > 890


@pytest.mark.parametrize(
    ("data", "place"),
    [
        ({"addresses": [{"name": "a"}] * 200}, "body.addresses.100.endpoint"),
        ({"pools": [{"name": "a", "addresses": [{}] * 200}]}, "body.pools.0.addresses.100.address"),
        ({f"s{number}": [] for number in range(200)}, "body.s100"),
    ],
    ids=["documents", "one document", "sections"],
)
def test_the_last_problem_says_where_reading_stopped(data, place):
    *problems, last = refusal_of(read_data, data).problems
    assert (len(problems), last.place, last.message) == (100, place, "reading stops here, after 100 problems")


def test_a_hundred_problems_are_all_reported_with_their_lines():
    problems = refusal_of(read_texts, [("f", "addresses:\n" + "- {name: a}\n" * 100)]).problems
    assert [(problem.place, problem.field) for problem in problems] == [(f"f:{n}", "endpoint") for n in range(2, 102)]


@pytest.mark.parametrize(
    ("records", "first_field"),
    [
        ([{}] * 50_000, "records.0.type"),
        ([{"type": "A", "data": ["192.0.2.1"]}] * 2500 + [{}] * 50_000, "records.2500.type"),
        ([{"type": "A", "data": [1] * 500}] * 200, "records.0.data.0"),
    ],
    ids=["all entries", "after valid entries", "in the data of records"],
)
def test_very_many_mistakes_in_one_object_take_little_memory(records, first_field):
    data = {"zones": [{"name": "example.com", "records": records}]}
    tracemalloc.start()
    try:
        problems = refusal_of(read_data, data).problems
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert (len(problems), problems[0].field, peak < 10 << 20) == (101, first_field, True)


def test_only_the_first_faulty_line_of_a_member_is_reported():
    data = {"pools": [{"name": "web", "addresses": [{"address": "a", "lines": ["mobile", [], []]}]}]}
    assert [problem.field for problem in refusal_of(read_data, data).problems] == ["addresses.0.lines.1"]


def test_a_few_mistakes_are_found_in_the_whole_of_a_long_list():
    records = [{"name": f"a{number}", "type": "A", "data": ["192.0.2.1"]} for number in range(10_500)]
    del records[1]["type"], records[10_400]["type"]
    problems = refusal_of(read_data, {"zones": [{"name": "example.com", "records": records}]}).problems
    assert [problem.field for problem in problems] == ["records.1.type", "records.10400.type"]


def unknown(count):
    return {f"x{number}": 1 for number in range(count)}


def headers(count, value):
    return {f"h{number}": value for number in range(count)}


MANY_MISTAKES = {
    "unknown fields before the known": lambda count: {
        "addresses": [{**unknown(count), "name": "a", "endpoint": "192.0.2.1"}]
    },
    "headers": lambda count: {"monitors": [{"name": "m", "protocol": "http", "headers": headers(count, [])}]},
    "in a part": lambda count: {"settings": [{"brake": unknown(count)}]},
    "in one member": lambda count: {"pools": [{"name": "p", "addresses": ["a", {**unknown(count), "address": "b"}]}]},
    "a few in each member": lambda count: {
        "pools": [{"name": "p", "addresses": [{"address": "a", **unknown(50)}] * (count // 50)}]
    },
}


@pytest.mark.parametrize("case", MANY_MISTAKES)
def test_very_many_faulty_fields_take_little_memory_and_give_the_same_problems_as_a_few(case):
    expected = refusal_of(read_data, MANY_MISTAKES[case](300)).problems
    data = MANY_MISTAKES[case](50_000)
    tracemalloc.start()
    try:
        problems = refusal_of(read_data, data).problems
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert (len(problems), problems, peak < 10 << 20) == (101, expected, True)


def test_a_large_valid_mapping_is_read_whole():
    (parsed,) = read_data({"monitors": [{"name": "m", "protocol": "http", "headers": headers(11_000, "x")}]})
    assert len(parsed.document.headers) == 11_000


def test_yaml_is_read_only_up_to_too_many_fields_of_a_mapping():
    text = "monitors:\n- name: m\n" + "".join(f"  x{number}: 1\n" for number in range(100_000)) + "broken: ["
    assert str(refusal_of(read_yaml, "f", text)).startswith("f:2: a mapping with more than 100,000 fields")
