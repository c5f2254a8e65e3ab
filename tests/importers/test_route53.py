"""`trunkline import route53`: routing policies, aliases and health checks keep their meaning, or are listed."""

import json

import pytest

from tests.importers.imported import imported, same_answers
from tests.importers.route53_records import SOA, alias, check, records, response
from trunkline.documents.validation.warn import warn
from trunkline.importers.octodns.dynamic import WESTERN_STATES

ONE, TWO, THREE, FOUR = (f"192.0.2.{number}" for number in range(1, 5))
WWW = "www.example.com"
CHECKS = [check(ip, IPAddress=ip) for ip in (ONE, TWO, THREE, FOUR)]
"""Each has the address that it checks as its id."""

GERMANY = ("os_euro_de",)
DEFAULT = {"CountryCode": "*"}


def convert(*record_sets, checks=(), more=(), **options):
    responses = [response(SOA, *record_sets), {"HealthChecks": [*CHECKS, *checks]}, *more]
    return imported("route53", {f"{number}.json": json.dumps(data) for number, data in enumerate(responses)}, **options)


def checked(name, ip, **routing):
    return records(name, ip, HealthCheckId=ip, **routing)


def failover(name, primary=ONE, secondary=TWO):
    return [checked(name, primary, Failover="PRIMARY"), checked(name, secondary, Failover="SECONDARY")]


def weighted(name, weights):
    return [checked(name, ip, Weight=weight) for ip, weight in weights.items()]


def answers(result, down=(), name=WWW, **client):
    """The answers with their shares; several values of one answer are joined by spaces."""
    shares = result.answers(name, is_up=lambda endpoint, port, monitor: endpoint not in down, **client)
    return {" ".join(sorted(answer)): share for answer, share in shares.items()}


GEO = [
    checked("geo", ONE, GeoLocation={"CountryCode": "DE"}),
    checked("geo", TWO, GeoLocation={"ContinentCode": "EU"}),
    checked("geo", THREE, GeoLocation=DEFAULT),
]
POOL = weighted("pool", {ONE: 3, TWO: 1})
STANDBY = checked("www", THREE, Failover="SECONDARY")

SAME = {
    "all weights 0": (weighted("www", {ONE: 0, TWO: 0}), {(): {ONE: 0.5, TWO: 0.5}, (ONE,): {TWO: 1}}),
    "a standby by weight": (weighted("www", {ONE: 5, TWO: 0}), {(): {ONE: 1}, (ONE,): {TWO: 1}, (ONE, TWO): {ONE: 1}}),
    "weights when all are down": (weighted("www", {ONE: 3, TWO: 1}), {(ONE, TWO): {ONE: 0.75, TWO: 0.25}}),
    "failover": (failover("www"), {(): {ONE: 1}, (ONE,): {TWO: 1}, (ONE, TWO): {ONE: 1}}),
    "wider places": (
        [*GEO, alias("www", "geo")],
        {(): {ONE: 1}, (ONE,): {TWO: 1}, (ONE, TWO): {THREE: 1}, (ONE, TWO, THREE): {ONE: 1}},
    ),
    "multivalue": (
        [checked("www", ip, MultiValueAnswer=True) for ip in (ONE, TWO)],
        {(): {f"{ONE} {TWO}": 1}, (ONE,): {TWO: 1}, (ONE, TWO): {f"{ONE} {TWO}": 1}},
    ),
    "an alias that evaluates its target": (
        [*POOL, alias("www", "pool", Failover="PRIMARY"), STANDBY],
        {(ONE,): {TWO: 1}, (ONE, TWO): {THREE: 1}, (ONE, TWO, THREE): {ONE: 0.75, TWO: 0.25}},
    ),
    "an alias that does not": (
        [*POOL, alias("www", "pool", evaluates=False, Failover="PRIMARY"), STANDBY],
        {(ONE,): {TWO: 1}, (ONE, TWO): {ONE: 0.75, TWO: 0.25}},
    ),
    "an alias with a check of its own": (
        [*POOL, alias("www", "pool", Failover="PRIMARY", HealthCheckId=FOUR), STANDBY],
        {(ONE,): {TWO: 1}, (FOUR,): {THREE: 1}, (ONE, THREE, FOUR): {TWO: 1}},
    ),
    "weights over a failover": (
        [*failover("pair"), alias("www", "pair", Weight=1), checked("www", THREE, Weight=1)],
        {(): {ONE: 0.5, THREE: 0.5}, (ONE,): {TWO: 0.5, THREE: 0.5}, (ONE, TWO): {THREE: 1}},
    ),
    "an alias to a wildcard": ([records("\\052.dev", ONE), alias("www", "\\052.dev")], {(): {ONE: 1}}),
    "an alias to a name below a wildcard": ([records("\\052.dev", ONE), alias("www", "a.b.dev")], {(): {ONE: 1}}),
    "ten aliases in a row": (
        [alias("www", "a1"), *(alias(f"a{step}", f"a{step + 1}") for step in range(1, 10)), records("a10", ONE)],
        {(): {ONE: 1}},
    ),
    "a check of another address": (
        [records("www", ONE, Failover="PRIMARY", HealthCheckId=FOUR), STANDBY],
        {(ONE,): {ONE: 1}, (FOUR,): {THREE: 1}},
    ),
}  # fmt: skip


@pytest.mark.parametrize("case", SAME)
def test_clients_get_the_answers_of_route_53(case):
    record_sets, expected_by_down = SAME[case]
    result = convert(*record_sets)
    assert not result.differences
    for down, expected in expected_by_down.items():
        assert same_answers(answers(result, down, client=GERMANY), expected), down


def with_check(**config):
    """The result for a failover whose primary has this health check."""
    return convert(records("www", ONE, Failover="PRIMARY", HealthCheckId="c"), STANDBY, checks=[check("c", **config)])


def calculated(threshold, *children):
    return {"Type": "CALCULATED", "HealthThreshold": threshold, "ChildHealthChecks": children}


@pytest.mark.parametrize(
    ("config", "down_with_primary", "down_with_standby"),
    [
        ({"FullyQualifiedDomainName": "origin.example.org"}, [ONE], ["origin.example.org"]),
        ({"IPAddress": ONE, "Disabled": True}, [ONE], None),
        ({"IPAddress": ONE, "Disabled": True, "Inverted": True}, [THREE], []),
        (calculated(1, ONE, TWO), [ONE], [ONE, TWO]),
        (calculated(2, ONE, TWO), [], [TWO]),
        (calculated(2, ONE, TWO, FOUR), [ONE], [ONE, FOUR]),
        (calculated(0, ONE), [ONE], None),
        (calculated(2, ONE), [THREE], []),
    ],
)
def test_health_checks_decide_as_at_route_53(config, down_with_primary, down_with_standby):
    result = with_check(**config)
    assert not result.differences
    assert answers(result, down_with_primary) == {ONE: 1}
    if down_with_standby is not None:
        assert answers(result, down_with_standby) == {THREE: 1}


@pytest.mark.parametrize(
    ("config", "fields"),
    [
        ({"Type": "HTTP", "ResourcePath": "up?a=1"}, {"path": "/up?a=1", "status_codes": ("200-399",), "timeout": 6}),
        ({"Type": "HTTPS_STR_MATCH", "SearchString": "fine"}, {"protocol": "https", "body_text": "fine", "sni": True}),
        ({"Type": "HTTPS", "EnableSNI": False, "FullyQualifiedDomainName": "A.io."}, {"host": "a.io", "sni": False}),
        ({"Type": "TCP", "FailureThreshold": 5}, {"protocol": "tcp", "evaluation_count": 5, "recovery_count": 5}),
        ({"RequestInterval": 10, "Regions": ["us-east-1"]}, {"interval": 10, "failure_rate": 82}),
    ],
)  # fmt: skip
def test_a_health_check_becomes_a_monitor(config, fields):
    result = with_check(IPAddress=ONE, **config)
    (address,) = [address for address in result.config.addresses.values() if address.endpoint == ONE]
    monitor = result.config.monitors[address.monitors[0].monitor]
    assert {field: getattr(monitor, field) for field in fields} == fields
    assert not result.differences


@pytest.mark.parametrize(
    ("config", "difference"),
    [
        ({"IPAddress": ONE, "Inverted": True}, "is inverted"),
        ({"Type": "CLOUDWATCH_METRIC", "AlarmIdentifier": {"Name": "errors"}}, "follows a CloudWatch alarm"),
        ({"Type": "RECOVERY_CONTROL", "RoutingControlArn": "arn"}, "follows a routing control"),
        ({"Type": "GOPHER"}, "Type of health check c is 'GOPHER'"),
        ({"FullyQualifiedDomainName": WWW}, "whichever server the name leads to"),
        ({"IPAddress": ONE, "EndpointType": "PRIVATE"}, "not converted: HealthCheckConfig.EndpointType"),
        (calculated(1, "absent"), "health check absent is not in the export"),
        (calculated(1, "c"), "a calculated check within another"),
    ],
)
def test_a_check_without_an_equivalent_is_listed_and_the_standby_is_kept(config, difference):
    result = with_check(**config)
    assert difference in " ".join(result.differences[WWW])
    assert {address.endpoint for address in result.config.addresses.values()} == {ONE, THREE}


def test_a_threshold_between_two_judgements_is_listed():
    children = [check(f"port {port}", IPAddress=ONE, Port=port) for port in range(1, 8)]
    parent = check("c", **calculated(6, *(child["Id"] for child in children)))
    result = convert(records("www", ONE, Failover="PRIMARY", HealthCheckId="c"), STANDBY, checks=[parent, *children])
    assert "needs 6 of 7 checks, but 5 of 7 (p70_ok)" in result.differences[WWW][0]


LISTED = {
    "no default location": ([records("www", ONE, GeoLocation={"CountryCode": "DE"})], "has no default location", ONE),
    "a subdivision": (
        [records("www", ONE, GeoLocation={"CountryCode": "UA", "SubdivisionCode": "30"}),
         records("www", TWO, GeoLocation=DEFAULT)],
        "no line for UA-30", TWO,
    ),
    "Antarctica": (
        [records("www", ONE, GeoLocation={"ContinentCode": "AN"}), records("www", TWO, GeoLocation=DEFAULT)],
        "no line for AN", TWO,
    ),
    "nine multivalue answers": (
        [records("www", f"192.0.2.{number}", MultiValueAnswer=True) for number in range(1, 10)],
        "instead of at most 8", " ".join(f"192.0.2.{number}" for number in range(1, 10)),
    ),
    "three steps": (
        [*failover("pair"), alias("mix", "pair", Weight=1), records("mix", ONE, Weight=1, HealthCheckId=FOUR),
         alias("www", "mix", Failover="PRIMARY"), STANDBY],
        "more steps than pools can", ONE,
    ),
    "a loop": ([alias("www", "a"), alias("a", "www")], "its aliases lead back to www.example.com", ""),
    "too many aliases": (
        [alias("www", "a1"), *(alias(f"a{step}", f"a{step + 1}") for step in range(1, 40)), records("a40", ONE)],
        "more than 30 aliases in a row", "",
    ),
    "aliases that multiply": (
        [alias("www", "a1"), records("a12", ONE),
         *(alias(f"a{step}", f"a{step + 1}", Weight=weight) for step in range(1, 12) for weight in (1, 2))],
        "more than 2,000 record sets", "",
    ),
    "an alias to nothing": ([alias("www", "gone")], "gone.example.com, which has no A records", ""),
    "a traffic policy": (
        [{"Name": f"{WWW}.", "Type": "A", "TrafficPolicyInstanceId": "t1"}], "get-traffic-policy-instance --id t1", "",
    ),
    "a host name in an A record": ([records("www", "a.example.org")], "not an address of the type A", ""),
    "a record set twice": ([records("www", ONE), records("www", TWO)], "is in the export twice", ONE),
    "a new routing policy": ([records("www", ONE, AZAffinity={"Zone": "a"})], "not converted: AZAffinity", ONE),
}  # fmt: skip


@pytest.mark.slow_cases
@pytest.mark.parametrize("case", LISTED)
def test_what_differs_is_listed_and_the_other_names_are_converted(case):
    record_sets, difference, answer = LISTED[case]
    result = convert(*record_sets, records("mail", FOUR))
    assert difference in " ".join(result.differences[WWW])
    assert answers(result) == {answer: 1}
    assert answers(result, name="mail.example.com") == {FOUR: 1}
    assert "mail.example.com" not in result.differences


@pytest.mark.parametrize(
    ("client", "down", "expected"),
    [
        ("os_euro_fr", (), {ONE: 1}),
        ("os_euro_fr", (ONE,), {TWO: 1}),
        ("os_namerica_us", (), {TWO: 1}),
        ("os_namerica_us_west", (), {THREE: 1}),
        ("os_namerica_us_west", (ONE, TWO, THREE, FOUR), {THREE: 1}),
        ("os_samerica_br", (), {TWO: 1}),
        ("os_oceanica_nz", (), {FOUR: 1}),
        ("cn_region_guangdong", (), {FOUR: 1}),
    ],
)
@pytest.mark.parametrize("policy", ["Region", "GeoProximityLocation"])
def test_latency_and_geoproximity_become_the_nearest_regions(policy, client, down, expected):
    regions = {ONE: "eu-central-1", TWO: "us-east-1", THREE: "us-west-2", FOUR: "ap-southeast-1"}
    places = {ip: region if policy == "Region" else {"AWSRegion": region} for ip, region in regions.items()}
    result = convert(*(checked("www", ip, **{policy: place}) for ip, place in places.items()))
    assert answers(result, down, client=(client,)) == expected
    assert ("became the policy proximity" if policy == "Region" else "became lines") in result.differences[WWW][0]


def test_weights_within_a_region_become_the_pool_of_its_site():
    regions = alias("near", "pool", Region="eu-west-1"), checked("near", THREE, Region="us-gov-west-1")
    result = convert(*POOL, *regions, alias("www", "near"))
    pools = result.config.pools_of(result.config.domains_named(WWW))
    assert [pool.site for pool in pools] == ["Dublin", "Oregon"]
    assert answers(result, client=GERMANY) == {ONE: 0.75, TWO: 0.25}
    assert answers(result, (ONE, TWO), client=GERMANY) == {THREE: 1}


def test_latency_within_a_failover_becomes_lines_with_the_same_distances():
    regions = checked("near", ONE, Region="ap-southeast-1"), checked("near", TWO, Region="ap-northeast-1")
    result = convert(*regions, alias("www", "near", Failover="PRIMARY"), STANDBY)
    for down, expected in {(): TWO, (TWO,): ONE, (ONE, TWO): THREE}.items():
        assert answers(result, down, client=("os_asia_kr",)) == {expected: 1}


def test_an_unknown_region_is_listed_and_comes_last():
    result = convert(checked("www", ONE, Region="xx-north-9"), checked("www", TWO, Region="us-east-1"))
    assert [answers(result, down, client=GERMANY) for down in ((), (TWO,))] == [{TWO: 1}, {ONE: 1}]
    assert "is unknown" in result.differences[WWW][1]


@pytest.mark.parametrize(("ips", "expected"), [([ONE] * 13, ONE), ([ONE] * 12, TWO), ([*[ONE] * 12, FOUR], TWO)])
def test_the_western_states_become_a_line_if_all_have_one_answer(ips, expected):
    places = [{"CountryCode": "US", "SubdivisionCode": state} for state in WESTERN_STATES]
    west = [checked("www", ip, GeoLocation=place) for ip, place in zip(ips, places, strict=False)]
    others = checked("www", TWO, GeoLocation={"CountryCode": "US"}), checked("www", THREE, GeoLocation=DEFAULT)
    result = convert(*west, *others)
    assert answers(result, client=("os_namerica_us_west",)) == {expected: 1}
    assert answers(result, (ONE,), client=("os_namerica_us_west",)) == {TWO: 1}
    assert answers(result, client=("os_namerica_us",)) == {TWO: 1}
    assert [answers(result, down, client=("os_namerica_us_ca",)) for down in ((), (ONE,))] == [{ONE: 1}, {TWO: 1}]
    assert ("lines divide us`" in str(result.differences)) == (expected == TWO)


@pytest.mark.parametrize(("bias", "expected"), [(0, ONE), (90, TWO)])
def test_a_bias_attracts_clients(bias, expected):
    paris = {"Coordinates": {"Latitude": "48.86", "Longitude": "2.35"}}
    cairo = {"Coordinates": {"Latitude": "30.04", "Longitude": "31.24"}, "Bias": bias}
    result = convert(records("www", ONE, GeoProximityLocation=paris), records("www", TWO, GeoProximityLocation=cairo))
    assert answers(result, client=GERMANY) == {expected: 1}


def by_office(name, collection_id):
    locations = {"office": ONE, "*": TWO}
    routings = {ip: {"CollectionId": collection_id, "LocationName": place} for place, ip in locations.items()}
    return [records(name, ip, CidrRoutingConfig=routing) for ip, routing in routings.items()]


def office(block, **fields):
    return {"CidrBlocks": [{"CidrBlock": block, "LocationName": "office"}], **fields}


def test_collections_with_the_same_location_need_their_ids():
    record_sets = [*by_office("www", "a"), *by_office("api", "b")]
    result = convert(*record_sets, more=[office("10.1.0.0/16"), office("10.2.0.0/16")])
    assert "CollectionId: 'ID'" in result.differences[WWW][0]
    assert "CollectionId: 'ID'" in convert(*record_sets, more=[office("10.1.0.0/16")]).differences[WWW][0]
    result = convert(
        *record_sets, more=[office("10.1.0.0/16", CollectionId="a"), office("10.2.0.0/16", CollectionId="b")]
    )
    assert not result.differences
    assert answers(result, ip="10.1.0.1") == {ONE: 1}
    assert answers(result, ip="10.2.0.1") == {TWO: 1}
    assert answers(result, name="api.example.com", ip="10.2.0.1") == {ONE: 1}


def test_a_location_without_networks_is_listed():
    assert "list-cidr-blocks" in convert(*by_office("www", "a")).differences[WWW][0]


def test_failover_by_the_health_of_load_balancers_is_listed_and_check_warns_of_it():
    result = convert(
        alias("@", "east.example.org.", Failover="PRIMARY"), alias("@", "west.example.org.", Failover="SECONDARY")
    )
    assert "the health of east.example.org (EvaluateTargetHealth)" in result.differences["example.com"][0]
    assert "will never be used" in " ".join(warning.message for warning in warn(result.config))


@pytest.mark.parametrize("type", ["A", "AAAA"])
def test_a_load_balancer_can_be_checked_by_its_name(type):
    host = "east.example.org"
    primary = alias("www", f"{host}.", evaluates=False, Type=type, Failover="PRIMARY", HealthCheckId="c")
    secondary = alias("www", "west.example.org.", evaluates=False, Type=type, Failover="SECONDARY")
    result = convert(primary, secondary, checks=[check("c", FullyQualifiedDomainName=host)])
    assert not result.differences
    assert answers(result, [host], type=type) == {"ALIAS west.example.org": 1}
    (reference,) = [reference for address in result.config.addresses.values() for reference in address.monitors]
    assert (reference.endpoint, result.config.monitors[reference.monitor].ip_version) == (host, "IPv4")


def test_a_standby_that_is_never_used_is_noted_unless_the_servers_get_a_monitor():
    record_sets = [records("www", ONE, Weight=1), records("www", TWO, Weight=0)]
    result = convert(*record_sets)
    assert not result.config.access_domains
    assert result.notes[WWW] == [f"A {TWO} is left out, because no client gets it in any state of health"]
    assert answers(convert(*record_sets, monitor="http"), [ONE]) == {TWO: 1}


def test_an_alias_has_the_ttl_of_its_target():
    result = convert(*(record_set | {"TTL": 7} for record_set in failover("pair")), alias("www", "pair"))
    assert result.config.access_domains[f"{WWW}/A"].ttl == 7


@pytest.mark.parametrize(
    ("type", "value", "expected"),
    [
        ("MX", "10 mail.example.org", "10 mail.example.org."),
        ("CNAME", "web.example.com", "web.example.com"),
        ("SRV", "1 2 443 a.example.org", "1 2 443 a.example.org."),
        ("HTTPS", "1 a.example.org alpn=h2", '1 a.example.org. alpn="h2"'),
        ("TXT", r'"caf\303\251" "a  \"b\" \\101"', r'"caf\195\169" "a  \"b\" \\101"'),
        ("CAA", '0 issue "ca.example.org; id=1"', '0 issue "ca.example.org; id=1"'),
    ],
)
def test_values_and_aliases_of_all_types(type, value, expected):
    result = convert(records("source", value, Type=type), alias("www", "source", Type=type))
    assert result.records("source.example.com", type) == result.records(WWW, type) == {expected}
    assert not result.differences


def test_other_types_cannot_be_flattened_or_steered():
    texts = [records("text", f'"{weight}"', Type="TXT", Weight=weight) for weight in (1, 9)]
    result = convert(alias("www", "edge.example.org."), alias("www", "edge.example.org.", Type="HTTPS"), *texts)
    assert "dig edge.example.org HTTPS" in result.differences[WWW][0]
    assert answers(result) == {"ALIAS edge.example.org": 1}
    assert "TXT records depend on the client" in result.differences["text.example.com"][0]
    assert result.records("text.example.com", "TXT") == {'"9"'}


def test_names_with_octal_escapes():
    result = convert(records("a\\100b", ONE), records("caf\\351", TWO), records("a\\056b", THREE))
    assert result.records("a\\@b.example.com", "A") == {ONE}
    assert result.records("caf\\233.example.com", "A") == {TWO}
    assert result.records("a\\.b.example.com", "A") == {THREE}
    assert not result.records("a.b.example.com", "A")


def test_a_zone_and_its_child():
    delegation = records("sub", "ns.example.org.", Type="NS")
    child = response(SOA | {"Name": "sub.example.com."}, delegation | {"TTL": 9}, records("a.sub", ONE))
    result = convert(delegation, records("hidden.sub", TWO), alias("www", "a.sub"), more=[child])
    assert set(result.config.zones) == {"example.com", "sub.example.com"}
    assert answers(result) == {ONE: 1}
    assert list(result.differences) == ["hidden.sub.example.com"]
    assert not result.records("hidden.sub.example.com", "A")
    assert not warn(result.config)


def test_an_alias_to_a_delegated_name_is_flattened():
    result = convert(records("sub", "ns.example.org.", Type="NS"), alias("www", "a.sub"))
    assert answers(result) == {"ALIAS a.sub.example.com": 1}


@pytest.mark.parametrize(
    ("type", "value"), [("A", "0.0.0.0"), ("A", "224.0.0.1"), ("AAAA", "::"), ("AAAA", "::ffff:1.2.3.4")]
)
def test_a_simple_record_may_have_an_address_that_no_server_can_have(type, value):
    result = convert(records("www", value, Type=type))
    assert (result.records(WWW, type), result.differences) == ({value}, {})


def test_a_country_that_is_turned_away_does_not_cost_the_others_their_answer():
    result = convert(
        records("www", "0.0.0.0", GeoLocation={"CountryCode": "DE"}), records("www", ONE, GeoLocation=DEFAULT)
    )
    assert result.answers(WWW) == {frozenset([ONE]): 1.0}
    assert "0.0.0.0 is left out" in result.differences[WWW][0]
