"""`trunkline scenario … --check URL`."""

import json
from pathlib import Path

import pytest
import trustme

from tests.support import given
from trunkline.errors import DocumentError
from trunkline.scenarios.presets import SCENARIOS, read_scenario

URL = "https://www.example.com/health"
WWW = "multi-isp www.example.com --zone gtm.example.com --mobile 127.1.1.1"
ADVISED = {"protocol": "https", "host": "www.example.com", "port": None, "path": "/health", "verify": True}
ADVISED |= {"status_threshold": 400, "all_down": "responding", "follow_redirects": True, "same_host_only": True}
AT_8080 = {"protocol": "http", "host": "www.example.com:8080", "port": 8080, "verify": None}


def created_fields(code="multi_isp", **parameters):
    by_kind = {document.kind: document for document in read_scenario(code, parameters).documents()}
    fields = by_kind["monitor"].model_dump() | by_kind["access_domain"].model_dump()
    return {name: fields.get(name) for name in ADVISED}


def scenario(run, words):
    return run("scenario", *words.split(), COLUMNS="300")


@pytest.mark.parametrize("code", SCENARIOS)
def test_every_scenario_creates_the_advised_check(code):
    assert created_fields(code, check=URL) == ADVISED


@pytest.mark.parametrize(
    ("parameters", "differences"),
    [
        ({"check": " HTTPS://WWW.Example.com.:443#top "}, {"path": "/"}),
        ({"check": "http://www.example.com:8080/health"}, AT_8080),
        ({"check": "http://www.example.com:8080/health", "host": "www.example.com"}, AT_8080),
        ({"check": "http://www.example.com:8080/health", "host": "www.example.com:8080"}, AT_8080),
        ({"host": "www.example.com:443"}, {}),
        ({"check": "https://例子.test/好?a=%20 b"}, {"host": "xn--fsqu00a.test", "path": "/%E5%A5%BD?a=%20%20b"}),
        ({"check": "https://*.example.com/health"}, {"host": "any.example.com"}),
        ({"protocol": "https", "host": "WWW.example.com", "path": "/health", "port": None, "verify": None}, {}),
        ({"verify": False}, {"verify": False}),
        ({"status_threshold": 500, "all_down": "empty"}, {"status_threshold": 500, "all_down": "empty"}),
    ],
)
def test_the_url_is_read_as_by_a_browser_and_options_change_what_it_implies(parameters, differences):
    assert created_fields(**{"check": URL} | parameters) == ADVISED | differences


NO_URLS = (
    "https://https://www.example.com/",
    "",
    "www.example.com",
    "/health",
    "tcp://a.test",
    "https://",
    "https://a b/",
    "https://[",
    "https://a*.test",
    "https://www.example.com\\health",
)
NO_URLS += "https://a.test:0", "https://a.test:70000", "https://a.test:x", "https://a.test/\nb"


@pytest.mark.parametrize(
    ("parameters", "message"),
    [
        *(({"check": text}, "check: is not the URL of a page") for text in NO_URLS),
        ({"check": 7}, "check: "),
        ({"check": "https://me:secret@a.test/"}, "cannot contain a user name"),
        ({"check": "https://[::1]/"}, "the name that users type"),
        ({"protocol": "http"}, "protocol contradicts the URL"),
        ({"host": "shop.example.com"}, "host contradicts the URL"),
        ({"host": "www.example.com:8443"}, "host contradicts the URL"),
        ({"host": ""}, "host contradicts the URL"),
        ({"port": 8443}, "port contradicts the URL"),
        ({"path": "/"}, "path contradicts the URL"),
        ({"check": "http://a.test", "verify": True}, "verify needs a check over HTTPS"),
        ({"check": None, "ca_certificate": "x"}, "ca_certificate needs a check over HTTPS"),
        ({"verify": False, "ca_certificate": "x"}, "ca_certificate needs `verify: true`"),
        ({"ca_certificate": "-----BEGIN PRIVATE KEY-----secret"}, "private key"),
    ],
)
def test_bad_urls_and_contradictions_are_refused(parameters, message):
    with pytest.raises(DocumentError, match=message) as refusal:
        created_fields(**{"check": URL} | parameters)
    assert "secret" not in str(refusal.value)


@pytest.mark.parametrize(("host", "differences"), [("a.test", []), ("a.test:8080", []), ("a.test:81", ["host"])])
def test_an_existing_monitor_fulfils_a_url_with_or_without_the_port_in_its_host(host, differences):
    monitor = given.monitor(protocol="http", host=host, port=8080, status_threshold=400)
    wanted = SCENARIOS["health_check_only"].model_construct(check="http://a.test:8080/")
    assert wanted.differences_from_check(monitor) == differences


def test_a_private_authority_is_read_from_a_file_or_verification_is_left_out(run):
    def monitor(options):
        return json.loads(scenario(run, f"{WWW} {options} --dry-run --json").stdout)["documents"]["monitors"][0]

    trustme.CA().cert_pem.write_to_path("ca.pem")
    assert monitor(f"--check {URL} --ca-certificate ca.pem")["ca_certificate"] == Path("ca.pem").read_text().strip()
    assert monitor("--protocol https --ca-certificate ca.pem")["verify"]
    assert not monitor(f"--check {URL} --no-verify").get("verify")
    assert not monitor("--protocol https").get("verify")
    Path("ca.der").write_bytes(b"\x30\x82\xff")
    for file in ("ca.der", "missing.pem"):
        refused = scenario(run, f"{WWW} --check {URL} --ca-certificate {file}")
        assert refused.exit_code != 0
        assert file in refused.stderr


@pytest.mark.parametrize("command", ["multi-isp", "custom"])
def test_names_that_share_pools_may_only_repeat_the_url(run, command):
    scenario(run, f"{WWW} --check {URL}")
    shared = f"{command} shop.gtm.example.com api.example.com --pools-of www.example.com --check"
    for other in ("https://shop.example.com/health", "https://www.example.com:444/health", f"{URL} --no-verify"):
        assert "use --servers-of for own checks" in scenario(run, f"{shared} {other}").stderr
    assert "shop.example.com. CNAME shop.gtm.example.com." in scenario(run, f"{shared} {URL}").stdout


@pytest.mark.parametrize(("first", "verifying"), [("", {"www check"}), ("--no-verify", {"www AAAA check"})])
def test_later_ipv6_takes_the_monitor_of_ipv4_only_if_it_is_the_same_check(run, gtm, first, verifying):
    scenario(run, f"{WWW} --check {URL} {first}")
    assert scenario(run, f"{WWW},::1 --check {URL}").exit_code == 0
    assert {body["name"] for body in gtm.list("monitor").body if body["verify"]} == verifying
