"""What all providers share: unread settings are listed, names never collide, and one name never stops the others."""

import pytest

from tests.importers.imported import Imported
from trunkline.documents.config import Config
from trunkline.importers.answers import Group, Server, Steering, by_line
from trunkline.importers.conversion import Conversion
from trunkline.importers.result import result_of
from trunkline.importers.settings import ANY_VALUE, Unusable

WWW = "www.example.com"
A, B, C = "192.0.2.1", "192.0.2.2", "192.0.2.3"


@pytest.fixture
def conversion():
    return Conversion(zones={"example.com"})


def finish(conversion, no_effect=None):
    conversion.list_unread(no_effect or {})
    return Imported(result_of(conversion, ["ns1.example.net"]))


def checked(conversion, endpoint, port=80, **fields):
    return Server(endpoint, checks=(conversion.check({"protocol": "tcp", "port": port}),), **fields)


def only(*records):
    return {frozenset(records): 1.0}


def test_an_unread_setting_is_listed_for_each_name_that_uses_its_object(conversion):
    data = {"members": [{"ip": A, "drain": True}], "id": 7, "limit": 0, "mode": "qos"}
    pool = conversion.settings(data, "pool web")
    for name in (WWW, "api.example.com"):
        with conversion.reading(name):
            conversion.record(name, "A", 60, [member.text("ip") for member in pool.children("members")])
    with conversion.reading("mail.example.com"):
        conversion.record("mail.example.com", "A", 60, [B])
    result = finish(conversion, {"id": ANY_VALUE, "limit": (0,), "mode": ("none",)})
    assert result.differences.keys() == {WWW, "api.example.com"}
    assert "not converted: mode 'qos', members.drain True of pool web" in result.differences[WWW][0]
    assert result.messages.startswith("3 names read: 1 answer the same, 2 differ")


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("password", "hunter2"),
        ("login", {"api_token": "hunter2"}),
        ("headers", ["X-Check: hunter2"]),
        ("request", [{"name": "Authorization", "value": "hunter2"}]),
        ("send", f"GET /{'a' * 40} HTTP/1.1\r\nAuthorization: Bearer {'a' * 40}hunter2"),
        ("notify", "https://hooks.example.net/hunter2"),
    ],
)
def test_a_value_that_may_be_a_secret_is_not_shown(conversion, key, value):
    conversion.settings({key: value}, "a check")
    messages = finish(conversion).messages
    assert f"not converted: {key} " in messages
    assert "hunter2" not in messages


def test_an_object_that_no_name_uses_is_listed_by_its_label(conversion):
    response = conversion.settings({"Items": [{"new": 1}, "stray"], "Next": "x"}, "page.json")
    response.objects("Items")
    assert finish(conversion).differences.keys() == {"page.json", "page.json, Items 1", "page.json, Items 2"}


@pytest.mark.parametrize(
    ("method", "value", "expected"),
    [
        ("text", "a", "a"),
        ("text", 10, "10"),
        ("text", True, "must be text"),
        ("text", 1.10, "must be text"),
        ("text", None, "has no key"),
        ("number", "600", 600),
        ("number", 600.0, 600),
        ("number", True, "must be a whole number"),
        ("number", "9" * 5000, "must be a whole number"),
        ("flag", "True", True),
        ("flag", "enabled", "must be true or false"),
        ("texts", "a", ("a",)),
        ("texts", [["a"]], "must be text"),
        ("child", [], "must be a group of settings"),
    ],
)
def test_a_value_is_converted_or_refused(conversion, method, value, expected):
    read = getattr(conversion.settings({"key": value}, "the record"), method)
    if isinstance(expected, str) and " " in expected:
        with pytest.raises(Unusable, match=expected):
            read("key")
    else:
        assert read("key") == expected


def test_a_name_that_cannot_be_read_is_listed_once_and_stops_nothing(conversion):
    for name, ttl in ((WWW, "soon"), ("api.example.com", 0)):
        record = conversion.settings({"ttl": ttl, "value": A}, "a record")
        with conversion.reading(name, "the A record"):
            conversion.record(name, "A", record.number("ttl"), [record.text("value")])
    result = finish(conversion)
    assert result.differences == {
        WWW: [
            "left out: the A record, because ttl of a record is 'soon', but must be a whole number; "
            "correct the export, or configure it by hand"
        ]
    }
    assert {"name": "api", "type": "A", "ttl": 0, "data": [A]} in result.result.sections["zones"][0]["records"]


@pytest.mark.parametrize(
    ("type_", "data", "expected"),
    [
        ("CNAME", "web.example.org", "web.example.org"),
        ("MX", "10 mail.example.org", "10 mail.example.org."),
        ("MX", "0 .", "0 ."),
        ("SRV", "0 5  443 web.example.com", "0 5 443 web.example.com."),
        ("HTTPS", '1 cdn.example.org alpn="h2,h3"', '1 cdn.example.org. alpn="h2,h3"'),
        ("NAPTR", '1 2 "s" "a b" "" sip.example.org', '1 2 "s" "a b" "" sip.example.org.'),
        ("TXT", '"mail.example.org"', '"mail.example.org"'),
    ],
)
def test_names_in_record_data_are_absolute(conversion, type_, data, expected):
    conversion.record(WWW, type_, 60, [data])
    assert finish(conversion).records(WWW, type_) == {expected}


def test_what_a_node_would_refuse_is_left_out_with_what_only_it_needs(conversion):
    conversion.record(WWW, "A", 60, ["x", A, "y"])
    conversion.record("odd.example.com", "URL", 60, ["https://example.org"])
    conversion.record("www.example.org", "A", 60, [A])
    conversion.steer("loop.example.com", "A", 60, Steering([Group((checked(conversion, "loop.example.com", 81),))]))
    conversion.steer("api.example.com", "A", 60, Steering([Group((checked(conversion, B),))]))
    result = finish(conversion)
    assert result.differences.keys() == {WWW, "odd.example.com", "www.example.org", "loop.example.com"}
    assert "left out: A x, y" in result.differences[WWW][0]
    assert "--zone example.org" in result.differences["www.example.org"][0]
    assert result.answers(WWW) == only(A)
    assert [address.endpoint for address in result.config.addresses.values()] == [B]
    assert len(result.config.monitors) == 1


@pytest.mark.parametrize(
    ("names", "zones"),
    [
        ([WWW, "a.b.example.com"], ["example.com"]),
        (["example.com", "*.example.net"], ["example.com", "example.net"]),
        (["example.com.cn", "www.gslb.example.org"], ["example.com.cn", "gslb.example.org"]),
    ],
)
def test_zones_are_guessed_if_none_is_named(names, zones):
    conversion = Conversion()
    for name in names:
        conversion.record(name, "A", 60, [A])
    result = finish(conversion)
    assert sorted(result.config.zones) == zones
    assert all("--zone" in result.notes[zone][0] for zone in zones)


def test_an_import_changes_no_object_of_another():
    def import_zone(zone, name, port):
        conversion = Conversion(zones={zone})
        group = Group((checked(conversion, A, port), Server(B)), policy="sequence", name="web")
        conversion.steer(f"{name}.{zone}", "A", 60, Steering([group]))
        return finish(conversion).config

    def generated(config: Config):
        return {**config.monitors, **config.addresses, **config.pools}

    first = generated(import_zone("example.com", "www", 80))
    assert generated(import_zone("example.com", "www", 80)) == first
    assert generated(import_zone("example.net", "www", 80)).keys().isdisjoint(first)
    same_zone = generated(import_zone("example.com", "api", 81))
    assert all(first[name] == same_zone[name] for name in first.keys() & same_zone.keys())


def test_lines_can_need_the_same_pools_in_opposite_orders(conversion):
    a, b, c = (Group((checked(conversion, endpoint),)) for endpoint in (A, B, C))
    chains = {"telecom": [a, b, c], "unicom": [b, a, c], "mobile": [c, b, a], "default": [c, a, b]}
    conversion.steer(WWW, "A", 60, Steering(by_line(chains)))
    result = finish(conversion)
    for line, chain in chains.items():
        endpoints = [group.servers[0].endpoint for group in chain]
        for index, expected in enumerate(endpoints):
            down = endpoints[:index]
            answers = result.answers(WWW, client=[line], is_up=lambda endpoint, *_, down=down: endpoint not in down)
            assert answers == only(expected)


@pytest.mark.parametrize(
    ("weights", "expected", "is_listed"),
    [((200, 50), [4, 1], False), ((255, 1), [100, 1], False), ((255, 3, 1), [100, 1, 1], True)],
)
def test_weights_are_scaled_and_listed_if_a_share_changes(conversion, weights, expected, is_listed):
    servers = tuple(Server(endpoint, weight) for endpoint, weight in zip((A, B, C), weights, strict=False))
    conversion.steer(WWW, "A", 60, Steering([Group(servers, policy="weight")]))
    result = finish(conversion)
    (pool,) = result.config.pools.values()
    assert [member.weight for member in pool.addresses] == expected
    assert (WWW in result.differences) == is_listed


@pytest.mark.parametrize(("second_port", "is_listed"), [(80, False), (443, True)])
def test_an_endpoint_that_is_twice_in_a_pool_is_merged(conversion, second_port, is_listed):
    servers = checked(conversion, A), checked(conversion, A, second_port), checked(conversion, B)
    conversion.steer(WWW, "A", 60, Steering([Group(servers, policy="weight")]))
    result = finish(conversion)
    assert result.answers(WWW) == pytest.approx({frozenset([A]): 2 / 3, frozenset([B]): 1 / 3})
    assert (WWW in result.differences) == is_listed


def test_one_monitor_can_check_several_endpoints_for_one_server(conversion):
    checks = tuple(conversion.check({"protocol": "tcp"}, endpoint=endpoint) for endpoint in (B, C))
    servers = Server(A, checks=checks, judgement="all_ok"), Server(B)
    conversion.steer(WWW, "A", 60, Steering([Group(servers, policy="sequence")]))
    result = finish(conversion)
    assert result.answers(WWW) == only(A)
    assert result.answers(WWW, is_up=lambda endpoint, *_: endpoint != C) == only(B)


def test_times_of_a_check_are_fitted_and_other_mistakes_refused(conversion):
    check = conversion.check({"protocol": "tcp", "interval": 3, "evaluation_count": 0})
    assert check.monitor == {"name": "tcp", "protocol": "tcp", "interval": 3, "timeout": 3, "evaluation_count": 1}
    with pytest.raises(Unusable, match="has no equivalent"):
        conversion.check({"protocol": "http", "pattern": r"(a)\1"})
