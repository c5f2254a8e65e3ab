import json

import pytest

from trunkline.api.bodies import encode, encode_in_parts, parse_json_text
from trunkline.api.document_sections import read_sections
from trunkline.client.documents import sections_of
from trunkline.documents.field_change import FieldChange
from trunkline.documents.reading.read import read_data
from trunkline.errors import BadRequest, DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.results.answers import AnswerChange
from trunkline.results.documents import ApplyResult, ChangeKind, DocumentChange, Plan

BODIES = (
    '{"pools":[{"name":"a"}], "monitors":[{"name":"m","protocol":"tcp","port":0}]}',
    ' { "pools" : [ {"name":"a"} , {"name":"b"} ] ,\n"addresses":[{"name":"a","endpoint":"192.0.2.1"}] } ',
    '{"pools":[{"name":"a","x":1},{"name":"a"},{"name":"a"}]}',
    '{"pools":[{"name":"a"}],"pools":[{"name":"b"}]}',
    '{"pools":[{"name":"a","name":"b"}]}',
    '{"pools":[{"name":"a"}],"pols":[1]}',
    '{"pools":[{"name":"\\ud800"}]}',
    '{"pools":[{"name":"\\ud83d\\ude00"}]}',
    '{"pools":[{"name":NaN}]}',
    '{"pools":[{"name":"a"},]}',
    '{"pools":[{"name":"a"}',
    '{"pools":[{"name":"a"}]} x',
    '{"pools":[' + "[" * 100_000,
    '{"pools":[null]}',
    '{"pools":{"a":1}}',
    '{"pools":null}',
    '{"pools":[]}',
    '{"access_domains":[{"name":"a.example"}, {"name":"b.example"},{"name":"B.example."},{"name":"c","ttl":9}]}',
    '{"access_domains":[{"ttl":9,"name": "a.example"},{"ttl":9,"name": "b.example"},{"ttl":9,"name": "b.example"}]}',
    '{"access_domains":[{"remark":"\\"name\\":\\"a\\"","name":"a"},{"remark":"\\"name\\":\\"b\\"","name":"b"}]}',
    '{"access_domains":[{"name":"a.example"},{"name":"b.example","name":"c.example"}]}',
    '{"access_domains":[{"name":"a.example"},{"name":"b.example"',
    '{"access_domains":[{"name":"a.example"},{"name":"b',
    "{[]:1}",
    "[]",
    "{}",
    "",
)


def found(read, body):
    try:
        return [(parsed.document, parsed.locate(("name",)), parsed.warnings) for parsed in read(body)]
    except (BadRequest, DocumentError) as error:
        return str(error)


@pytest.mark.parametrize("body", BODIES, ids=lambda body: body[:40])
def test_documents_are_read_as_from_the_whole_parsed_body(body):
    assert found(read_sections, body) == found(lambda sent: read_data(parse_json_text(sent)), body)


def test_long_results_are_encoded_like_short_ones() -> None:
    reason = Reason("disabled")
    field = FieldChange("weight", 1, None)
    written = DocumentChange("address", "a", ChangeKind.CHANGED, ("weight",), (field,), Reason("caches_follow", ttl=60))
    answer = AnswerChange("gtm.example.com/A", "any", ("192.0.2.1",), (), "why", reason, 60, None)
    for result in (
        ApplyResult(7, (written, written), published=True, warnings=(Problem("address a", "", reason),)),
        Plan(7, (), (answer,)),
    ):
        assert encode_in_parts(result) == encode(result, type(result))


STORED = """{
    "addresses": [{"name": "a", "endpoint": "192.0.2.1", "enabled": false}],
    "pools": [{"name": "p", "addresses": [{"address": "a", "serial": 1}]}],
    "access_domains": [{"name": "www.example.com", "type": "AAAA", "ttl": 45, "all_down": "empty",
        "pools": [{"pool": "p", "serial": 1}]}]
}"""


def test_only_objects_with_exactly_the_stored_data_skip_the_validation() -> None:
    stored = [parsed.document for parsed in read_sections(STORED)]
    known = {(document.kind, document.key): document for document in stored}
    body = json.dumps(sections_of(stored))
    assert {id(parsed.document) for parsed in read_sections(body, known)} == set(map(id, stored))
    assert any(parsed.warnings for parsed in read_sections(body.replace("false", "0"), known))
    with pytest.raises(DocumentError, match="ttl"):
        read_sections(body.replace("45", "45.0"), known)
