"""`trunkline import octodns`: each setting has octoDNS's meaning, or is listed."""

from cProfile import Profile
from io import StringIO
from pathlib import Path
from pstats import Stats

import dns.name
import dns.rdata
import pytest
from octodns.record import Record
from octodns.yaml import safe_load
from octodns.zone import Zone

from tests.importers.imported import imported
from trunkline.errors import DocumentError
from trunkline.importers.conversion import Seen
from trunkline.importers.octodns.dynamic import WESTERN_STATES, convert

WWW = "www.example.com"
A = "{type: A, value: 192.0.2.1}"
LOC = (
    "{lat_degrees: 39, lat_minutes: 54, lat_seconds: 1.50, lat_direction: n, long_degrees: 116, long_minutes: 23,"
    " long_seconds: 0, long_direction: E, altitude: -5, size: 10, precision_horz: 10, precision_vert: 2}"
)
CONFIGURATION = """
providers:
  files: {class: octodns.provider.yaml.YamlProvider, directory: ., default_ttl: 600, escaped_semicolons: no}
  aws: {class: octodns_route53.Route53Provider, secret_access_key: very-secret}
zones:
  '*': {sources: [files], targets: [aws]}
"""


def zone(text, **options):
    return imported("octodns", {"example.com.yaml": text}, **options)


def ttl_of(result, label):
    return next(records.ttl for records in result.config.zones["example.com"].records if records.name == label)


def count_calls(function):
    with Profile() as profile:
        function()
    return Stats(profile).total_calls


def dynamic(rule="geos: [EU]", more="", fallback="null"):
    pools = f"{{a: {{values: [{{value: 192.0.2.2}}], fallback: {fallback}}}, b: {{values: [{{value: 192.0.2.3}}]}}}}"
    return (
        f"{{type: A, value: 192.0.2.1, dynamic: {{pools: {pools}, rules: [{{pool: a, {rule}}}, {{pool: b}}]}}, {more}}}"
    )


@pytest.mark.filterwarnings("ignore:DS properties")
@pytest.mark.parametrize(
    ("type_", "value"),
    [
        ("AAAA", "2001:DB8:0::1"),
        ("CAA", "{tag: issue, value: 'ca.example.net; account=1'}"),
        ("CNAME", "Straße.example.org"),
        ("DNAME", "example.org."),
        ("DS", f"{{key_tag: 1, algorithm: 13, digest_type: 2, digest: {'1a' * 32}}}"),
        ("DS", f"{{flags: 1, protocol: 13, algorithm: 2, public_key: {'1a' * 32}}}"),
        ("HTTPS", "{svcpriority: 1, targetname: a.example.org, svcparams: {alpn: [h2, h3], no-default-alpn: null}}"),
        ("SVCB", "{svcpriority: 1, targetname: ., svcparams: {port: 8443, ipv4hint: [192.0.2.1], key667: hello}}"),
        ("LOC", LOC),
        ("MX", "{priority: 010, value: ASPMX.example.org}"),
        ("MX", "{preference: '0', exchange: .}"),
        ("NAPTR", "{order: 1, preference: 2, flags: u, service: E2U+sip, regexp: '!^.*$!sip:a@b!', replacement: .}"),
        ("NS", "ns.example.org"),
        ("OPENPGPKEY", "bWFpbA=="),
        ("PTR", "bücher.example.org."),
        ("SPF", "v=spf1 -all"),
        ("SRV", "{priority: 0, weight: 5, port: 5_060, target: sip.example.org}"),
        ("SSHFP", f"{{algorithm: 4, fingerprint_type: 1, fingerprint: {'1A' * 20}}}"),
        ("TLSA", f"{{matching_type: 1, certificate_association_data: {'1a' * 32}}}"),
        ("TXT", r"""'v=DKIM1\; k="rsa" \065 (a) #b'"""),
        ("TXT", """'"two " "strings"'"""),
        ("TXT", "' spaces; grüße '"),
        ("TXT", r'"line\nbreak"'),
        ("TXT", "''"),
        pytest.param("TXT", "k" * 254 + "\\;" + "p" * 300, id="long text"),
        ("URI", "{priority: 1, weight: 2, target: 'https://example.org/a'}"),
    ],
)
def test_records_have_the_data_that_octodns_gives_them(type_, value):
    text = f"www:\n  ttl: 1:30\n  type: {type_}\n  value: {value}\n"
    record = Record.new(
        Zone("example.com.", []), "www", safe_load(StringIO(text), enforce_order=False)["www"], lenient=True
    )
    (theirs,) = record.to_rrset().rdatas
    result = zone(text)
    expected = dns.rdata.from_text("IN", type_, theirs, dns.name.root, relativize=False).to_text()
    assert result.records(WWW, type_) == {expected.removesuffix(".") if type_ == "CNAME" else expected}
    assert ttl_of(result, "www") == record.ttl
    assert not result.differences


@pytest.mark.parametrize("value", ["on", "no", "010", "1.10", "true", "2026-01-01", "1e3"])
def test_a_text_without_quotes_stays_as_it_was_written(value):
    assert zone(f"www: {{type: TXT, values: [{value}]}}").records(WWW, "TXT") == {f'"{value}"'}


@pytest.mark.parametrize(
    ("written", "label", "is_noted"),
    [
        ("on", "true", True),
        ("010", "8", True),
        ("1.10", "1.1", True),
        ("null", "none", True),
        ("'010'", "010", False),
        ("0", "0", False),
        ("WWW", "www", False),
        ("Straße", "xn--strae-oqa", False),
        ("www.example.com", "www.example.com", False),
    ],
)
def test_names_are_those_that_octodns_publishes(written, label, is_noted):
    text = f"{written}: {A}"
    (name,) = safe_load(StringIO(text), enforce_order=False)
    assert Record.new(Zone("example.com.", []), name, {"type": "A", "ttl": 1, "value": "192.0.2.1"}).name == label
    result = zone(text)
    assert result.records(f"{label}.example.com", "A") == {"192.0.2.1"}
    assert ("example.com.yaml:1" in result.notes) == is_noted


def test_of_repeated_and_merged_keys_the_last_counts():
    result = zone(
        f"a: &a {{type: A, value: 192.0.2.2, ttl: 5}}\nb: {{<<: *a, ttl: 7}}\nc: {{ttl: 7, <<: *a}}\nwww: *a\nwww: {A}"
    )
    assert [ttl_of(result, label) for label in "bc"] == [7, 5]
    assert result.records(WWW, "A") == {"192.0.2.1"}
    assert "written twice" in result.notes["example.com.yaml:5"][0]


def test_files_are_included(tmp_path):
    (tmp_path / "shared.yaml").write_text("010: !include record.yaml")
    (tmp_path / "record.yaml").write_text(A)
    result = imported(
        "octodns", {f"{tmp_path}/example.com.yaml": "<<: !include shared.yaml\nwww: !include record.yaml"}
    )
    assert [result.records(name, "A") for name in (WWW, "8.example.com")] == [{"192.0.2.1"}] * 2


def test_included_files_count_together_with_what_they_expand_to(tmp_path):
    for name in "ab":
        (tmp_path / f"{name}.yaml").write_text(f"type: TXT\nvalues:\n- &a {'x' * 60_000}\n" + "- *a\n" * 600)
    with pytest.raises(DocumentError, match=r"example\.com\.yaml:2: the file expands to more than 64 MiB"):
        imported("octodns", {f"{tmp_path}/example.com.yaml": "a: !include a.yaml\nb: !include b.yaml"})


BILLION = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n" + "".join(
    f"a{level}: &a{level} [{', '.join([f'*a{level - 1}'] * 10)}]\n" for level in range(1, 9)
)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("www: !include missing.yaml", "which is not a file"),
        ("www: !include example.com.yaml", "nested more than 4 times"),
        ("www: !include ../private.yaml", "outside the zone's folder"),
        ("www: !!python/none ''", "python/none"),
        pytest.param(BILLION, "100,?000", id="aliases"),
        pytest.param("www: " + "[" * 2000, "32", id="depth"),
        ("[www]", "not an octoDNS zone"),
        (CONFIGURATION, "name the files of the zones after it"),
    ],
)
def test_a_file_that_cannot_be_read_is_refused(tmp_path, monkeypatch, text, message):
    (tmp_path / "private.yaml").write_text(A)
    (tmp_path / "zones").mkdir()
    monkeypatch.chdir(tmp_path / "zones")
    Path("example.com.yaml").write_text(text)
    with pytest.raises(DocumentError, match=message):
        zone(text)


@pytest.mark.parametrize(
    ("record", "message", "answer"),
    [
        ("[192.0.2.1]", "must be a group of settings", None),
        ("{value: 192.0.2.1}", "has no type", None),
        ("{type: PowerDnsProvider/LUA, value: {}}", "has no type PowerDnsProvider/LUA", None),
        ("{type: URLFWD, value: {path: /}}", "a web server that redirects", None),
        ("{type: MX, value: {exchange: a.example.org.}}", "has no value.preference", None),
        ("{type: CNAME, value: '{zone_name}'}", "is a template", None),
        ("{type: A, value: 192.0.2.1, octodns: {ignored: yes}}", "octoDNS ignores", None),
        ("{type: A, value: 192.0.2.1, octodns: {included: [aws]}}", "only for aws", "192.0.2.1"),
        ("{type: A, value: 192.0.2.1, octodns: {excluded: [aws]}}", "not for aws", "192.0.2.1"),
        ("{type: A, value: 192.0.2.1, octodns: {cloudflare: {proxied: on}}}", "Cloudflare's proxy", "192.0.2.1"),
        ("{type: A, value: 192.0.2.1, octodns: {azuredns: {x: 1}}}", "octodns.azuredns", "192.0.2.1"),
        (f"[{{type: A, value: 192.0.2.9}}, {A}]", "two A records", "192.0.2.1"),
        ("{type: Route53Provider/ALIAS, value: {type: A, name: gone}}", "gone.example.com has no A records", None),
        ("{type: Route53Provider/ALIAS, value: {type: A, name: www}}", "a loop of aliases", None),
        ("{type: Route53Provider/ALIAS, value: {type: HTTPS, name: a.example.org.}}", "add the HTTPS records", None),
        (dynamic("geos: [NA-US-GU, NA-US-PR]"), "no lines (NA-US-GU, NA-US-PR)", "192.0.2.3"),
        (dynamic("geos: [AN]"), "AN (Antarctic)", "192.0.2.3"),
        (dynamic("geos: [EU-US]"), "os_euro_us, which is no built-in line", "192.0.2.3"),
        (dynamic("geos: [Europe]"), "not a continent or a country", "192.0.2.3"),
        (dynamic("subnets: [10.1.0.0/8]"), "host bits", "192.0.2.1"),
        (dynamic(fallback="a"), "lead back to it", "192.0.2.1"),
        (dynamic(fallback="c"), "the pool c is not defined", "192.0.2.1"),
        (dynamic(more="octodns: {healthcheck: {protocol: UDP}}"), "its servers are not checked", "192.0.2.3"),
        (dynamic(more="octodns: {healthcheck: {path: /a b}}"), "its servers are not checked", "192.0.2.3"),
        (dynamic(more="octodns: {ns1: {healthcheck: {policy: all}}}"), "octodns.ns1", "192.0.2.3"),
    ],
)
def test_what_cannot_be_converted_is_listed_and_stops_nothing_else(record, message, answer):
    result = zone(f"www: {record}\nmail: {A}")
    assert list(result.differences) == [WWW]
    (difference,) = result.differences[WWW]
    assert message in difference
    assert result.answers(WWW) == {frozenset([answer] if answer else []): 1}
    assert result.records("mail.example.com", "A") == {"192.0.2.1"}


def test_settings_without_effect_on_answers_are_not_listed():
    options = "{lenient: true, healthcheck: {port: 1}, cloudflare: {proxied: false, auto-ttl: true, comment: x}}"
    result = zone(f"www: {{type: A, value: 192.0.2.1, octodns: {options}}}")
    assert not result.differences
    assert ttl_of(result, "www") == 300


def test_aliases_in_the_zone_have_the_records_and_the_ttl_of_their_target():
    chain = "".join(
        f"a{step + 1}: {{type: Route53Provider/ALIAS, value: {{type: MX, name: a{step}}}}}\n" for step in range(12)
    )
    apex = "'': {type: MX, ttl: 77, value: {preference: 1, exchange: a.example.org.}}\n"
    result = zone(chain + apex + "a0: {type: Route53Provider/ALIAS, ttl: 942942942, value: {type: MX}}")
    assert result.records("a12.example.com", "MX") == {"1 a.example.org."}
    assert ttl_of(result, "a12") == 77
    assert not result.differences


def test_carrier_lines_and_the_timing_of_route53_are_converted():
    options = "trunkline: {lines: {telecom: a}}, route53: {healthcheck: {request_interval: 30, failure_threshold: 3}}"
    result = zone(f"'*': {dynamic(more=f'octodns: {{{options}}}')}")
    assert result.answers("*.example.com", client=["cn_telecom_hunan"]) == {frozenset(["192.0.2.2"]): 1}
    (monitor,) = result.config.monitors.values()
    assert (monitor.interval, monitor.evaluation_count, monitor.host) == (30, 3, None)
    assert not result.differences


def test_with_the_option_monitor_clients_still_get_the_last_resort_and_not_the_pool_of_others():
    result = zone(f"www: {dynamic()}", monitor="tcp:22")
    assert result.answers(WWW, is_up=lambda server, *_: server == "192.0.2.2") == {frozenset(["192.0.2.1"]): 1}


def test_the_configuration_gives_the_default_ttl_and_the_targets():
    text = "www: {type: TXT, value: 'a\\; b', octodns: {included: [aws]}}\n"
    text += "old: {type: A, value: 192.0.2.1, octodns: {excluded: [aws]}}"
    result = imported("octodns", {"config.yaml": CONFIGURATION, "example.com.yaml": text})
    assert ttl_of(result, "www") == 600
    assert result.records(WWW, "TXT") == {'"a\\\\; b"'}
    assert result.records("old.example.com", "A") == set()
    assert not result.differences


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("[files]", "[files, aws]", "the records of its source aws are missing"),
        ("targets:", "processors: [filter], targets:", "the processor filter"),
        ("directory: .", "shared_filename: shared.yaml", "the records in shared.yaml are missing"),
        ("'*': {", "'*': {glob: '*.org.', ", "not under `zones`"),
    ],
)
def test_what_the_configuration_adds_to_a_zone_is_listed(old, new, message):
    result = imported("octodns", {"config.yaml": CONFIGURATION.replace(old, new), "example.com.yaml": f"www: {A}"})
    assert message in result.differences["example.com"][0]
    assert "very-secret" not in result.messages


@pytest.mark.parametrize(
    ("names", "zones"),
    [
        (["example.com./a.b.yaml", "example.com./www.yaml"], ()),
        (["example.com.d/$example.com.yaml", "example.com.d/www.yaml"], ()),
        (["example.com.d/a.b.yaml", "example.com.d/www.yaml"], ["example.com"]),
        (["example.com.yaml", "shared.yaml"], ["example.com"]),
        (["example.com._0_web.yaml", "example.com._1_mail.yaml"], ["example.com"]),
        (["example.com-web.yaml", "example.com.10.mail.yaml"], ["example.com"]),
    ],
)
def test_a_zone_may_be_in_several_files(names, zones):
    result = imported("octodns", {names[0]: f"a.b: {A}", names[1]: f"www: {A}"}, zones)
    assert list(result.config.zones) == ["example.com"]
    assert [result.records(name, "A") for name in ("a.b.example.com", WWW)] == [{"192.0.2.1"}] * 2


@pytest.mark.parametrize(
    ("names", "named_zones", "zones", "listed"),
    [
        (["example.com", "example.com.cn"], ["example.com"], ["example.com", "example.com.cn"], []),
        (
            ["example.com.a", "example.com.cn.a"],
            ["example.com", "example.com.cn"],
            ["example.com", "example.com.cn"],
            [],
        ),
        (
            ["example.com", "example.com.lan"],
            ["example.com", "example.com.lan"],
            ["example.com", "example.com.lan"],
            [],
        ),
        (["example.com", "example.com.mail"], [], ["example.com", "example.com.mail"], ["example.com.mail"]),
        (["a.example", "b.example"], ["example.com"], ["a.example", "b.example", "example.com"], ["example.com"]),
    ],
)
def test_a_doubtful_name_of_a_file_is_listed(names, named_zones, zones, listed):
    result = imported("octodns", {f"{name}.yaml": f"www: {A}" for name in names}, named_zones)
    assert (sorted(result.config.zones), list(result.differences)) == (zones, listed)


def test_the_configuration_names_the_zone_of_parts():
    files = {"config.yaml": CONFIGURATION.replace("'*'", "example.com."), "example.com.web.yaml": f"www: {A}"}
    assert imported("octodns", files).records(WWW, "A") == {"192.0.2.1"}


def test_a_shared_file_that_is_imported_with_the_zone_is_not_listed():
    configuration = CONFIGURATION.replace("directory: .", "shared_filename: shared.yaml")
    files = {"config.yaml": configuration, "zones/example.com.yaml": f"www: {A}", "zones/shared.yaml": f"mail: {A}"}
    result = imported("octodns", files, ["example.com"])
    assert result.records("mail.example.com", "A") == {"192.0.2.1"}
    assert result.differences == {}


def test_the_type_of_a_record_that_is_left_out_is_still_compared():
    result = zone("www: {type: SSHFP, value: {algorithm: 1}}")
    assert "left out" in result.differences[WWW][0]
    assert Seen(WWW, "SSHFP") in result.result.conversion.seen


def test_the_subnets_of_rules_are_not_compared_in_pairs():
    rules = [{"pool": "a", "subnets": [f"10.{rule}.{number}.0/24" for number in range(200)]} for rule in (1, 2, 1)]
    data = {"value": "192.0.2.1", "dynamic": {"pools": {"a": {"values": [{"value": "192.0.2.2"}]}}, "rules": rules}}
    assert len(convert(WWW, data).unreachable) == 200
    assert count_calls(lambda: convert(WWW, data)) < 600 * 200


@pytest.mark.slow
def test_the_work_grows_in_proportion_to_the_zones():
    def calls(count):
        entries = "".join(f"  z{number}.test.: {{sources: [files]}}\n" for number in range(count))
        files = {f"z{number}.test.yaml": f"www: {A}" for number in range(count)}
        return count_calls(lambda: imported("octodns", {"config.yaml": CONFIGURATION + entries} | files))

    calls(1)  # fills the caches
    assert calls(160) < 4.2 * calls(40)


def test_a_record_of_a_parent_does_not_get_into_its_sub_zone():
    result = imported("octodns", {"example.com.yaml": f"www.sub: {A}", "sub.example.com.yaml": f"mail: {A}"})
    assert result.records("www.sub.example.com", "A") == set()
    assert "within its sub-zone" in result.differences["www.sub.example.com"][0]


def test_a_parent_delegates_a_sub_zone_of_the_same_import_to_the_nodes():
    parent = "sub: {type: NS, value: ns.example.org.}"
    result = imported("octodns", {"example.com.yaml": parent, "sub.example.com.yaml": f"mail: {A}"})
    delegation = result.config.zones["example.com"].records[-1]
    assert (delegation.name, delegation.type, delegation.data) == ("sub", "NS", ("ns1.example.net.",))
    assert result.differences == {}


def test_a_frequent_message_is_printed_once_with_all_its_names():
    proxied = "{type: A, value: 192.0.2.1, octodns: {cloudflare: {proxied: true}}}"
    result = zone("".join(f"n{number}: {proxied}\n" for number in range(20)))
    assert result.messages.count("Cloudflare's proxy") == 1
    assert all(f"n{number}.example.com" in result.messages for number in range(20))


@pytest.mark.parametrize("option", ["extension", "split_extension"])
def test_the_configuration_says_which_folders_are_split_zones(option):
    files = {f"example.com.domain/{label}.example.com.yaml": f"{label}: {A}" for label in ("api", "www")}
    configuration = CONFIGURATION.replace("directory: .,", f"directory: ., {option}: .domain,")
    result = imported("octodns", {"config.yaml": configuration, **files})
    assert (list(result.config.zones), result.records(WWW, "A")) == (["example.com"], {"192.0.2.1"})


@pytest.mark.parametrize("key", ["ResourceRecordSets", "DomainRecords", "RecordList"])
def test_the_export_of_another_source_is_refused(key):
    with pytest.raises(DocumentError, match="name that provider in place of octodns"):
        imported("octodns", {"records.json": f'{{"{key}": [{{"Name": "www"}}]}}'}, ["example.com"])


@pytest.mark.parametrize(("states", "expected"), [(WESTERN_STATES, "192.0.2.2"), (WESTERN_STATES[1:], "192.0.2.3")])
def test_only_all_western_states_become_one_line(states, expected):
    geos = ", ".join(f"NA-US-{state}" for state in states)
    result = zone(f"www: {dynamic(f'geos: [{geos}]')}")
    assert result.answers(WWW, client=("os_namerica_us_west",)) == {frozenset([expected]): 1}
    assert result.answers(WWW, client=("os_namerica_us",)) == {frozenset(["192.0.2.3"]): 1}
    assert result.answers(WWW, client=("os_namerica_us_ca",)) == {frozenset(["192.0.2.2"]): 1}
    assert ("lines divide us`" in str(result.differences)) == (states != WESTERN_STATES)
