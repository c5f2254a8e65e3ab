"""`trunkline import route53` reads the forms in which exports are saved, and refuses those that lack a page."""

import json
import re
import shlex
from base64 import b64encode
from itertools import permutations
from pathlib import Path

import pytest
import yaml
from typer.testing import CliRunner

from tests.importers.imported import imported
from tests.importers.route53_records import SOA, check, records, response
from trunkline.__main__ import command_line
from trunkline.errors import DocumentError

SETS = [
    SOA,
    records("mail", "192.0.2.9"),
    records("www", "192.0.2.1", Failover="PRIMARY", HealthCheckId="a"),
    records("www", "192.0.2.2", Failover="SECONDARY", HealthCheckId="b"),
]
CHECKS = [check("a", IPAddress="192.0.2.1"), check("b", IPAddress="192.0.2.2")]
ALL_CHECKS = {"HealthChecks": CHECKS}
CHANGES = {"Comment": "move", "Changes": [{"Action": "CREATE", "ResourceRecordSet": entry} for entry in SETS]}
BOTO3 = {"ResponseMetadata": {"HTTPStatusCode": 200}, "IsTruncated": False, "MaxItems": "300"}


def api_page(index):
    """A page of one record set, as the API returns it."""
    if index == len(SETS) - 1:
        return response(SETS[index], IsTruncated=False, MaxItems="1")
    following = SETS[index + 1]
    position = {"NextRecordName": following["Name"], "NextRecordType": following["Type"]}
    if "SetIdentifier" in following:
        position["NextRecordIdentifier"] = following["SetIdentifier"]
    return response(SETS[index], IsTruncated=True, MaxItems="1", **position)


def cli_page(index):
    """A page of one record set, as the command line writes it with --max-items."""
    token = {"StartRecordName": None, "StartRecordType": None, "StartRecordIdentifier": None}
    token_text = b64encode(json.dumps(token | {"boto_truncate_amount": index + 1}).encode()).decode()
    return response(SETS[index]) | ({"NextToken": token_text} if index < len(SETS) - 1 else {})


def convert(*contents):
    texts = [content if isinstance(content, str | bytes) else json.dumps(content) for content in contents]
    return imported("route53", {f"{number}.json": text for number, text in enumerate(texts)})


def assert_is_complete(result):
    assert not [subject for subject in result.differences if not subject.endswith(".json")]
    assert result.records("mail.example.com", "A") == {"192.0.2.9"}
    standby = result.answers("www.example.com", is_up=lambda endpoint, port, monitor: endpoint != "192.0.2.1")
    assert standby == {frozenset(["192.0.2.2"]): 1}


FORMS = {
    "bare arrays": [SETS, CHECKS],
    "one element after the other": ["\n".join(map(json.dumps, [*SETS, *CHECKS]))],
    "boto3": [response(*SETS, **BOTO3), ALL_CHECKS | BOTO3],
    "a change batch": [CHANGES, ALL_CHECKS],
    "the input of change-resource-record-sets": [{"HostedZoneId": "Z1", "ChangeBatch": CHANGES}, ALL_CHECKS],
    "get-health-check": [response(*SETS), *({"HealthCheck": entry} for entry in CHECKS)],
    "the same files twice": [response(*SETS), ALL_CHECKS] * 2,
    "PowerShell": [json.dumps(response(*SETS)).encode("utf-16"), ALL_CHECKS],
    "pages of health checks": [
        response(*SETS),
        {"HealthChecks": CHECKS[1:], "Marker": "b", "IsTruncated": False},
        {"HealthChecks": CHECKS[:1], "NextMarker": "b", "IsTruncated": True},
    ],
}


@pytest.mark.parametrize("form", FORMS)
def test_the_forms_of_an_export(form):
    result = convert(*FORMS[form])
    assert_is_complete(result)
    assert not result.differences


@pytest.mark.slow_cases
@pytest.mark.parametrize("page", [api_page, cli_page])
def test_pages_in_any_order_in_one_file_or_in_many(page):
    for pages in permutations(map(page, range(len(SETS)))):
        assert_is_complete(convert(*pages, ALL_CHECKS))
        assert_is_complete(convert("\n".join(map(json.dumps, pages)), ALL_CHECKS))


@pytest.mark.parametrize(
    ("page", "present"),
    [
        *((api_page, present) for present in ([1, 2, 3], [0, 2, 3], [0, 1, 3], [0, 1, 2], [0], [3])),
        *((cli_page, present) for present in ([1, 2, 3], [0, 2, 3], [0, 1, 2], [0])),
    ],
)
def test_a_missing_page_is_refused(page, present):
    with pytest.raises(DocumentError, match=r"is missing.*aws route53 list-resource-record-sets"):
        convert(*map(page, present), ALL_CHECKS)


@pytest.mark.parametrize(("present", "note"), [([0, 1, 3], "do not show every missing page"), ([3], "no SOA record")])
def test_a_gap_that_the_tokens_cannot_show_is_warned_of(present, note):
    assert note in convert(*map(cli_page, present), ALL_CHECKS).messages


@pytest.mark.parametrize(
    ("contents", "message"),
    [
        ([yaml.safe_dump(json.loads(json.dumps(response(*SETS))))], "not JSON.*--output json"),
        (["RESOURCERECORDSETS\texample.com.\t900\tSOA\n"], "not JSON.*--output json"),
        ([{"HostedZones": []}], "not a response of list-resource-record-sets.*--output json"),
        ([ALL_CHECKS], "has no record sets.*list-resource-record-sets"),
        (['{"ResourceRecordSets":' + "[" * 2000 + "]" * 2000 + "}"], "nested too deeply|has no record sets"),
        ([response(*SETS), {"HealthChecks": CHECKS[:1], "NextToken": "x"}], "last page is missing.*list-health-checks"),
        (
            [response(*SETS), {"HealthChecks": CHECKS[:1], "NextToken": "x"}, {"HealthChecks": []}],
            "the page with the health check b is missing",
        ),
        ([response(SOA), response(records("@", "a. b. 1 2 3 4 5", Type="SOA"))], "two hosted zones named example.com"),
    ],
)
def test_other_files_are_refused_with_the_right_command(contents, message):
    with pytest.raises(DocumentError, match=message):
        convert(*contents)


def test_the_command_in_the_manual_converts_the_sample(tmp_path, monkeypatch):
    page = (Path(__file__).parents[2] / "docs" / "move-from-route53.md").read_text()
    command, printed = re.search(r"\$ trunkline (import .*) > gtm.yaml\n(.*\n.*\n)", page).groups()
    for name in ("records.json", "checks.json"):
        (tmp_path / name).write_bytes((Path(__file__).parent / "exports" / f"route53-{name}").read_bytes())
    monkeypatch.chdir(tmp_path)
    result = CliRunner().invoke(command_line(), shlex.split(command))
    assert result.exit_code == 0, result.output
    assert result.stderr.startswith(printed)
