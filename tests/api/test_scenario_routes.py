"""Routes for preset scenarios: list, dry run, set up with one request."""

import re

import httpx
import pytest

from tests.support.given import pool, records, zone
from trunkline.client import Client
from trunkline.documents.reading.read import read_data
from trunkline.errors import DocumentError, NotFound
from trunkline.results.documents import ScenarioSetUp
from trunkline.scenarios.presets import SCENARIOS

WWW = {
    "name": "www.example.com",
    "zone": "example.com",
    "primary": ["127.1.1.1"],
    "standby": ["127.2.2.2"],
}


def written(scenario: ScenarioSetUp) -> list[tuple[str, str]]:
    """Kind and key of each document that a write made."""
    assert scenario.applied is not None
    return sorted((change.kind, change.key) for change in scenario.applied.documents)


def test_scenarios_are_listed_with_their_parameters(gtm: Client) -> None:
    scenarios = gtm.scenarios()
    assert [one.name for one in scenarios] == list(SCENARIOS)
    assert all(one.summary for one in scenarios)
    (standby,) = (one.parameters for one in scenarios if one.name == "active_standby")
    assert standby["properties"]["sequence_mode"]["enum"] == ["preemptive", "non_preemptive", "manual_failback"]
    assert "$ref" not in str(scenarios)


@pytest.mark.slow_cases
@pytest.mark.parametrize("name", SCENARIOS)
def test_each_scenario_is_one_write(gtm: Client, name: str) -> None:
    before = gtm.documents().revision
    scenario = gtm.set_up(name, {}, why="try it")
    assert {change.what for change in scenario.applied.documents} == {"created"}
    assert ("access_domain", "gtm.example.com/A") in written(scenario)
    assert scenario.applied.revision == gtm.history()[0].revision > before
    assert gtm.history()[0].why == "try it"
    assert len([past for past in gtm.history() if past.revision > before and past.by == "local"]) == 1


@pytest.mark.slow_cases
@pytest.mark.parametrize("name", SCENARIOS)
def test_a_dry_run_returns_the_documents_to_apply(gtm: Client, name: str) -> None:
    scenario = gtm.set_up(name, {}, dry_run=True)
    assert scenario.applied is None
    assert gtm.list("access_domain").body == []
    applied = gtm.apply(entry.document for entry in read_data(scenario.documents))
    gtm.apply([], prune=False)
    assert sorted((change.kind, change.key) for change in applied.documents) == sorted(
        (entry.document.kind, entry.document.key) for entry in read_data(scenario.documents)
    )


def test_existing_documents_are_an_error(gtm: Client) -> None:
    gtm.apply([zone(), pool("www Backup-DC")])
    before = gtm.documents()
    with pytest.raises(DocumentError, match="prefix: the pool www Backup-DC already exists") as refused:
        gtm.set_up("active_standby", WWW | {"prefix": "www"})
    assert len(refused.value.problems) == 1
    assert gtm.documents() == before
    assert ("pool", "www 2 Backup-DC") in written(gtm.set_up("active_standby", WWW | {"prefix": "www 2"}))


def test_an_existing_pool_name_is_refused(gtm: Client) -> None:
    gtm.put(pool("Mobile"))
    with pytest.raises(DocumentError, match="pool_names: the pool Mobile already exists"):
        gtm.set_up("active_standby", {**WWW, "pool_names": ["Mobile", "B"]})


def test_a_second_setup_says_only_that_the_name_exists(gtm: Client) -> None:
    gtm.set_up("active_standby", WWW)
    with pytest.raises(DocumentError) as refused:
        gtm.set_up("active_standby", WWW)
    assert [problem.field for problem in refused.value.problems] == ["name"]
    assert "the access domain www.example.com/A already exists" in str(refused.value)


def test_a_and_aaaa_of_one_name_can_coexist(gtm: Client) -> None:
    gtm.set_up("active_standby", WWW)
    scenario = gtm.set_up("active_standby", WWW | {"type": "AAAA", "primary": ["::1"], "standby": ["2001:db8::2"]})
    assert ("pool", "www AAAA Primary-DC") in written(scenario)


def test_set_ups_that_cannot_work_are_refused(gtm):
    with pytest.raises(DocumentError, match="its own replacement"):
        gtm.set_up("active_standby", WWW | {"standby": WWW["primary"]})
    gtm.set_up("active_standby", WWW)
    with pytest.raises(DocumentError, match="is a name server of the zone"):
        gtm.set_up("custom", {"name": "ns1.example.com", "pools_of": WWW["name"]})


def test_an_existing_zone_is_used_unchanged(gtm: Client) -> None:
    gtm.put(zone("example.com", records("mail", "A", "127.0.0.9")))
    scenario = gtm.set_up("active_standby", WWW)
    assert not [kind for kind, _ in written(scenario) if kind == "zone"]
    assert len(gtm.get("zone", "example.com").body["records"]) == 2


def test_a_missing_zone_has_a_remedy(gtm: Client) -> None:
    with pytest.raises(DocumentError, match=r"www\.example\.com is not in a hosted zone .*--zone gtm\.example\.com"):
        gtm.set_up("active_standby", {name: value for name, value in WWW.items() if name != "zone"})


def test_a_scenario_stays_disabled_until_it_is_enabled(gtm: Client) -> None:
    gtm.set_up("active_standby", WWW)
    assert not gtm.get("access_domain", "www.example.com/A").body["enabled"]
    gtm.set_up("multi_isp", {"enable": True})
    assert gtm.get("access_domain", "gtm.example.com/A").body["enabled"]


def test_errors_name_the_parameter_or_document(gtm: Client) -> None:
    with pytest.raises(DocumentError, match=re.escape("scenario active-standby: primary.0: '1.2.3' is not")):
        gtm.set_up("active_standby", WWW | {"primary": ["1.2.3"]})
    with pytest.raises(DocumentError, match=r"access_domain www\.example\.com/AAAA: pools\.0\.pool"):
        gtm.set_up("active_standby", WWW | {"type": "AAAA"})


def test_unknown_scenarios_and_invalid_bodies_are_refused(gtm: Client, http: httpx.Client) -> None:
    with pytest.raises(NotFound):
        gtm.set_up("active_passive", {})
    assert http.post("/v1/scenarios/custom", json=[]).status_code == 422
    assert http.post("/v1/scenarios/custom", content=b"").status_code == 400


def test_a_repeated_request_gets_the_first_response_too(gtm: Client, http: httpx.Client) -> None:
    first, again = (
        http.post("/v1/scenarios/active_standby", json=WWW, headers={"Idempotency-Key": "once"}) for _ in range(2)
    )
    assert first.status_code == 200
    expected = first.json()
    assert expected["applied"]["warning_reasons"].pop(0)["code"] == "trial_failed"  # a repetition asks no server
    del expected["applied"]["warnings"][0]
    assert again.json() == expected
