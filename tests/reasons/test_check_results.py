"""Each result of a check has a kind, from which its readers draw their conclusions."""

import re
from pathlib import Path

import pytest

from tests.support.checked_reasons import unchecked_reason
from trunkline.documents import monitors
from trunkline.health.outlook import is_response
from trunkline.reasons.catalogue import TOPICS
from trunkline.reasons.check_results import CANNOT_CHECK, CLOSED, KINDS, PASSES, TURNED_AWAY, Kind
from trunkline.reasons.reason import read_reason

CONCLUSIONS = {
    "http_ok": {"passes", "responds"},
    "connected answered grpc_ok dns_ok packets_back not_refused": {"passes"},
    "http_status http_status_unlisted http_retry_later http_encoded": {"responds"},
    "http_without_text http_with_text http_without_pattern http_with_pattern": {"responds"},
    "http_text_late http_body_late http_no_body": {"responds"},
    "redirects redirect_invalid certificate_untrusted": {"responds"},
    "http_rate_limited http_challenged": {"responds", "turned away"},
    "hung_up connection_reset connection_closed connection_lost": {"closed"},
    "cannot_check cannot_check_error": {"cannot check"},
    "no_answer refused tls_closed not_http_start tcp_other_reply grpc_http dns_rcode no_route recovering": set(),
    "http_cut_short": set(),  # after a status, the check states its outlook
}


def test_every_code_of_checks_has_a_kind() -> None:
    assert KINDS.keys() == TOPICS["checks"].keys(), "declare it in reasons/check_results.py"


def test_a_result_needs_a_kind_wherever_its_text_is() -> None:
    folder = Path(monitors.__file__).parent
    source = "".join(path.read_text() for path in [*folder.glob("*.py"), *folder.parents[1].glob("checks/*.py")])
    codes = re.findall(r'(?:CheckResult|Observation|BadReply|HungUp)\(\s*(?:\w+,\s*)?Reason\(\s*"(\w+)"', source)
    assert "http_no_body" in codes
    assert [code for code in codes if KINDS.get(code, Kind.NO_RESULT) is Kind.NO_RESULT] == []


@pytest.mark.parametrize(("codes", "expected"), CONCLUSIONS.items())
def test_readers_conclude_from_the_kind(codes: str, expected: set[str]) -> None:
    for code in codes.split():
        conclusions = {
            "passes": code in PASSES,
            "responds": is_response(unchecked_reason(code)),
            "turned away": code in TURNED_AWAY,
            "closed": code in CLOSED,
            "cannot check": code in CANNOT_CHECK,
        }
        assert {name for name, holds in conclusions.items() if holds} == expected, code


@pytest.mark.parametrize(("sentence", "responds"), [("HTTP 200 with another type", True), ("no QUIC", False)])
def test_the_result_of_another_release_is_a_response_if_it_begins_with_a_status(sentence: str, responds: bool) -> None:
    assert is_response(read_reason({"code": "of_a_later_release"}, sentence)) is responds
