"""The access domains of Alibaba Cloud GTM 3.0 keep their pools, their checks and their names."""

import json

import pytest

from tests.importers.by_line.exports import ONE, TWO, WWW, ZONE, alibaba_page, always, drawn, from_responses, listed
from trunkline.errors import DocumentError

EXTEND_INFO = {"host": WWW, "path": "/health", "code": 400, "sni": False, "followRedirect": True}
TEMPLATE = {
    **{"TemplateId": "t1", "Name": "Web", "Protocol": "https", "IpVersion": "IPv4", "Interval": 15, "Timeout": 3000},
    **{"EvaluationCount": 0, "FailureRate": 80, "ExtendInfo": json.dumps(EXTEND_INFO)},
    "IspCityNodes": {"IspCityNode": [{"CityCode": "357", "IspCode": "465"}]},
}
TASKS = {"HealthTask": [{"TemplateId": "t1", "Port": 8443, "MonitorStatus": "ok"}]}


def page(list_key, entry_key, entries):
    return {"TotalItems": len(entries), "PageNumber": 1, list_key: {entry_key: entries}}


def export(instance=(), second_pool=(), second_address=(), template=(), endpoints=(ONE, TWO)):
    """The four lists for an access domain that fails over between two pools of one address, with changed fields."""
    pool_type = "IPv4" if endpoints[0] == ONE else "domain"
    addresses, pools, references = [], [], []
    for number, endpoint in enumerate(endpoints, start=1):
        member = {"AddressId": f"a{number}", "Name": f"server-{number}", "Address": endpoint}
        addresses.append({**member, "HealthTasks": TASKS})
        pool = {"AddressPoolId": f"p{number}", "AddressPoolName": f"Pool {number}", "AddressPoolType": pool_type}
        pools.append({**pool, "Addresses": {"Address": [member]}})
        references.append({**pool, "SerialNumber": number, "RequestSource": {"RequestSource": ["default"]}})
    addresses[1] |= dict(second_address)
    references[1] |= dict(second_pool)
    domain = {"ConfigId": "c1", "ScheduleZoneName": ZONE, "ScheduleHostname": "www", "ScheduleRrType": "A", "Ttl": 30}
    domain |= {"AddressPoolLbStrategy": "sequence", "AddressPools": {"AddressPool": references[::-1]}}
    return {
        "instances": page("InstanceConfigs", "InstanceConfig", [domain | dict(instance)]),
        "pools": page("AddressPools", "AddressPool", pools),
        "addresses": page("Addresses", "Address", addresses),
        "templates": page("Templates", "Template", [TEMPLATE | dict(template)]),
    }


def from_export(responses, *other_responses, monitor=""):
    return from_responses("alidns", *responses.values(), *other_responses, zones=(), monitor=monitor)


def first_is_down(endpoint, port, monitor):
    return endpoint not in (ONE, "a.example.net")


def policy(name):
    return {"AddressPoolLbStrategy": name}


def on_lines(*lines):
    return {"RequestSource": {"RequestSource": list(lines)}}


@pytest.mark.parametrize(
    ("changes", "all_up", "after_failure"),
    [
        ({}, always(ONE), always(TWO)),
        ({"instance": policy("round_robin")}, always(ONE, TWO), always(TWO)),
        ({"instance": policy("weight"), "second_pool": {"WeightValue": 3}}, drawn({ONE: 0.25, TWO: 0.75}), always(TWO)),
        ({"instance": policy("source_nearest"), "second_pool": on_lines("telecom")}, always(TWO), always(TWO)),
        ({"second_pool": {"EnableStatus": "disable"}}, always(ONE), always(ONE)),
        ({"second_address": {"EnableStatus": "disable"}}, always(ONE), always(ONE)),
        ({"second_address": {"AvailableMode": "manual", "ManualAvailableStatus": "unavailable"}}, *[always(ONE)] * 2),
        ({"second_address": {"Name": "server-1"}}, always(ONE), always(TWO)),
        ({"instance": {"EnableStatus": "disable"}}, always(), always()),
    ],
)
def test_answers_follow_policy_and_health(changes, all_up, after_failure):
    result = from_export(export(**changes))
    assert result.answers(WWW, client=["telecom"]) == all_up
    assert result.answers(WWW, client=["telecom"], is_up=first_is_down) == after_failure
    assert not result.differences


def test_a_template_becomes_a_monitor_and_locations_and_alerts_are_noted():
    result = from_export(export(instance={"AlertGroup": '["Operators"]'}))
    expected = {"host": WWW, "path": "/health", "status_threshold": 400, "sni": False, "follow_redirects": True}
    expected |= {"ip_version": "IPv4", "interval": 15, "timeout": 3, "evaluation_count": 1, "failure_rate": 80}
    assert result.config.monitors["Web"].model_dump(include=set(expected)) == expected
    assert result.config.addresses["server-1"].monitors[0].port == 8443
    assert "1 of its locations" in result.notes["the template Web"][0]
    assert "alert settings" in result.notes[WWW][0]


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"instance": policy("source_nearest"), "second_pool": on_lines("tietong")}, "the line tietong"),
        ({"instance": {"ScheduleZoneMode": "sys_assign"}}, "a zone of Alibaba Cloud"),
        (
            {
                "instance": {"SequenceLbStrategyMode": "nonPreemptive"},
                "second_pool": {"SeqNonPreemptiveSchedule": True},
            },
            "has failed over to Pool 2",
        ),
        ({"template": {"ExtendInfo": json.dumps(EXTEND_INFO | {"content": "ok"})}}, "not converted: content"),
        ({"template": {"ExtendInfo": "{}"}}, "has no host"),
        ({"template": {"Protocol": "icq"}}, "is not checked by t1"),
        ({"template": {"TemplateId": "t2"}}, "is not checked by t1"),
        ({"second_address": {"Priority": 1}}, "not converted: Priority"),
    ],
)
def test_what_changes_answers_is_listed_for_the_name(changes, message):
    result = from_export(export(**changes))
    assert message in listed(result)
    assert result.answers(WWW) == always(ONE)


@pytest.mark.parametrize(
    ("list_name", "command"),
    [("pools", "AddressPools"), ("addresses", "Addresses"), ("templates", "MonitorTemplates")],
)
def test_an_export_without_a_list_or_one_of_its_pages_is_refused(list_name, command):
    responses = export()
    responses[list_name]["TotalItems"] += 1
    with pytest.raises(DocumentError, match=f"are missing.*ListCloudGtm{command}"):
        from_export(responses)
    del responses[list_name]
    with pytest.raises(DocumentError, match=f"the export lacks.*ListCloudGtm{command}"):
        from_export(responses)


@pytest.mark.parametrize(("type", "answered_types"), [("A", ["A"]), ("CNAME", ["A", "AAAA"])])
def test_pools_of_domain_names_are_flattened_at_the_apex(type, answered_types):
    instance = {"ScheduleHostname": "@", "ScheduleRrType": type}
    result = from_export(export(instance, endpoints=("a.example.net", "b.example.net")))
    assert [domain.type for domain in result.config.access_domains.values()] == answered_types
    assert result.answers(ZONE) == always("ALIAS a.example.net")
    assert result.answers(ZONE, is_up=first_is_down) == always("ALIAS b.example.net")
    assert not result.differences


@pytest.mark.parametrize(("status", "answer"), [("enable", ONE), ("disable", "192.0.2.9")])
def test_an_enabled_access_domain_hides_the_records_of_its_name(status, answer):
    records = alibaba_page("www|A|192.0.2.8", "www|A|192.0.2.9|telecom")
    result = from_export(export({"EnableStatus": status}), records)
    assert result.answers(WWW, client=["telecom"]) == always(answer)
    assert not result.differences


def test_unused_objects_are_left_out_and_noted():
    result = from_export(export({"AddressPools": {"AddressPool": [{"AddressPoolId": "p2"}]}}))
    assert list(result.config.addresses) == ["server-2"]
    assert {"the pool Pool 1", "the address server-1"} <= result.notes.keys()
    assert not result.differences


def test_only_addresses_without_a_check_get_the_monitor_of_the_command_line():
    result = from_export(export(second_address={"HealthTasks": {"HealthTask": []}}), monitor="tcp:22")
    monitors = [result.config.monitors[address.monitors[0].monitor] for address in result.config.addresses.values()]
    assert [monitor.protocol for monitor in monitors] == ["https", "tcp"]
