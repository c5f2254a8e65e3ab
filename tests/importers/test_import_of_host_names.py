"""`trunkline import` flattens host names where the provider does, or where a CNAME cannot stand."""

import json

import pytest
import yaml
from typer.testing import CliRunner

from tests.support import given
from trunkline.__main__ import command_line
from trunkline.documents.config import Config
from trunkline.documents.reading.read import read_data

APEX = "example.com"


def imported(folder, source, export, *options):
    """The configuration, and the messages."""
    file = folder / "example.com.yaml"
    file.write_text(json.dumps(export))
    arguments = ["import", source, str(file), "--zone", APEX, "--nameserver", "ns1.example.net", *options]
    result = CliRunner().invoke(command_line(), arguments)
    assert result.exit_code == 0, result.output
    documents = [parsed.document for parsed in read_data(yaml.safe_load(result.stdout))]
    return Config.of(documents), result.stderr


def answers(config):
    """The ALIAS records by name, and the answers of the access domains by key, for default and for oversea."""
    by_name = {key.rpartition("/")[0]: alias.host.name for key, alias in config.aliases.items()}
    for key in config.access_domains:
        choices = given.choice(config, "default", key=key), given.choice(config, "oversea", "default", key=key)
        by_name[key] = [" ".join(choice.answers) for choice in choices]
    return by_name


def alibaba(*records):
    fields = ("RR", "Type", "Value", "Line")
    rows = [{"DomainName": APEX, **dict(zip(fields, record.split(), strict=True))} for record in records]
    return "alidns", {"DomainRecords": {"Record": rows}}


def dnspod(*records):
    fields = ("Name", "Type", "Value", "Line")
    return "dnspod", {"RecordList": [dict(zip(fields, record.split(), strict=True)) for record in records]}


def route53(*record_sets):
    return "route53", {"ResourceRecordSets": record_sets}


def aws_alias(name, type_, target, **routing):
    return {"Name": name, "Type": type_, "AliasTarget": {"DNSName": target, "EvaluateTargetHealth": True}, **routing}


FAILOVER = route53(
    aws_alias(APEX, "A", "a.example.net.", SetIdentifier="a", Failover="PRIMARY"),
    aws_alias(APEX, "A", "b.example.net.", SetIdentifier="b", Failover="SECONDARY"),
)
A = "ALIAS a.example.net"
B = "ALIAS b.example.net"
BY_LINE = {"example.com/A": [A, B], "example.com/AAAA": [A, B]}
DYNAMIC = {
    "pools": {"a": {"values": [{"value": "a.example.net."}]}, "b": {"values": [{"value": "b.example.net."}]}},
    "rules": [{"pool": "a"}],
}
ABROAD = {"dynamic": DYNAMIC, "octodns": {"trunkline": {"lines": {"oversea": "b"}}}}

CASES = {
    "a CNAME at the apex": (dnspod("@ CNAME a.example.net. 默认"), {APEX: "a.example.net"}),
    "CNAMEs by line at the apex": (dnspod("@ CNAME a.example.net. 默认", "@ CNAME b.example.net. 海外"), BY_LINE),
    "a CNAME beside addresses at the apex": (
        alibaba("@ A 192.0.2.1 default", "@ CNAME b.example.net oversea"),
        {"example.com/A": ["192.0.2.1", B]},
    ),
    "a CNAME beside addresses below the apex stays a CNAME": (
        alibaba("www A 192.0.2.1 default", "www CNAME b.example.net oversea"),
        {"www.example.com/A": ["192.0.2.1", "b.example.net"]},
    ),
    "an ALIAS of Alibaba Cloud": (alibaba("@ ALIAS a.example.net default"), {APEX: "a.example.net"}),
    "ALIAS by line": (alibaba("@ ALIAS a.example.net default", "@ ALIAS b.example.net oversea"), BY_LINE),
    "an ALIAS beside addresses": (
        alibaba("www A 192.0.2.1 default", "www ALIAS b.example.net oversea"),
        {"www.example.com/A": ["192.0.2.1", B]},
    ),
    "an alias for both types": (
        route53(aws_alias(APEX, "A", "a.example.net."), aws_alias(APEX, "AAAA", "a.example.net.")),
        {APEX: "a.example.net"},
    ),
    "an alias for A alone": (route53(aws_alias(APEX, "A", "a.example.net.")), {"example.com/A": [A, A]}),
    "a host for each type": (
        route53(aws_alias(APEX, "A", "a.example.net."), aws_alias(APEX, "AAAA", "b.example.net.")),
        {"example.com/A": [A, A], "example.com/AAAA": [B, B]},
    ),
    "an alias for an alias": (
        route53(aws_alias(APEX, "A", "a.example.net."), aws_alias("www.example.com", "A", APEX)),
        {"example.com/A": [A, A], "www.example.com/A": [A, A]},
    ),
    "failover between aliases": (FAILOVER, {"example.com/A": [A, A]}),
    "ALIAS and ANAME of octoDNS": (
        ("octodns", {"": {"type": "ALIAS", "value": "a.example.net."}, "b": {"type": "ANAME", "value": "b.test."}}),
        {APEX: "a.example.net", "b.example.com": "b.test"},
    ),
    "a dynamic ALIAS": (("octodns", {"": {"type": "ALIAS", "value": "a.example.net.", **ABROAD}}), BY_LINE),
    "an alias of Route 53 in octoDNS": (
        ("octodns", {"": {"type": "Route53Provider/ALIAS", "value": {"name": "a.example.net.", "type": "AAAA"}}}),
        {"example.com/AAAA": [A, A]},
    ),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("case", CASES)
def test_host_names_are_converted(tmp_path, case):
    export, expected = CASES[case]
    config, _ = imported(tmp_path, *export)
    assert answers(config) == expected


def test_failover_by_the_health_of_a_load_balancer_is_listed_even_if_it_gets_a_monitor(tmp_path):
    _, messages = imported(tmp_path, *FAILOVER)
    assert "the health of a.example.net (EvaluateTargetHealth)" in messages
    config, messages = imported(tmp_path, *FAILOVER, "--monitor", "https")
    assert "EvaluateTargetHealth" in messages
    assert [address.endpoint for address in config.flattened.values() if address.monitors] == ["a.example.net"]


def test_a_type_that_only_a_host_name_had_is_listed(tmp_path):
    _, messages = imported(tmp_path, *alibaba("@ A 192.0.2.1 default", "@ CNAME b.example.net oversea"))
    assert "it has no AAAA records" in messages
