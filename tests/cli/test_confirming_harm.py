"""Harm is refused unless it is confirmed: by commands without a terminal, through the API, and in the Python client."""

import json
import shlex
from pathlib import Path

import pytest

from tests.support import given
from trunkline.client import Client, accepting_harm, refusing_harm, sections_of
from trunkline.errors import HarmRefused

WWW = "www.example.com"
OLD = "old.example.com"
SERVERS = [given.address("a", "192.0.2.1"), given.address("b", "192.0.2.2"), given.pool("P", ["a", "b"])]
CONTACTS = {"contact_groups": [{"name": "ops", "channels": [{"title": "hook", "url": "json://127.0.0.1:9/"}]}]}
SITE = sections_of([given.zone(), *SERVERS, given.domain(WWW, ["P"])])
WITH_OLD = SITE | sections_of([given.domain(name, ["P"]) for name in (WWW, OLD)])
OTHER_ZONE = sections_of([given.zone("example.org")])


def alerting(*groups):
    return {"settings": [{"name": "global", "alert_groups": groups}]}


def drain_of(address):
    return {"overrides": [{"name": address, "state": "drain", "reason": "disks"}]}


FAULTS = {
    "the wrong file": ({}, "apply - --prune", "prune=true", OTHER_ZONE, "will stop resolving"),
    "the last working server": (
        {"overrides": [{"name": "b", "state": "down", "reason": "dead"}]},
        "drain a --reason disks --wait",
        "",
        drain_of("a"),
        "no working server",
    ),
    "the end of DNSSEC": (sections_of([given.zone(dnssec=True)]), "apply -", "", SITE, "dnssec becomes false"),
    "the end of alerts": (CONTACTS | alerting("ops"), "apply -", "", alerting(), "no more alerts"),
}
"""What is stored beside the site, the command, the query of the API, their objects, and a part of the refusal."""


@pytest.mark.parametrize(("stored", "command", "query", "objects", "harm"), FAULTS.values(), ids=FAULTS)
def test_a_script_and_the_api_do_no_harm_by_default(
    run, gtm, http, refusing_port, stored, command, query, objects, harm
):
    gtm.apply(SITE)
    gtm.apply(stored)
    revision = gtm.patch("zone", "example.com", {"parent_server": f"127.0.0.1:{refusing_port}"}).revision

    done = run(*command.split(), typed=json.dumps(objects))
    assert (done.exit_code, harm in done.stderr, "if you mean it, add --" in done.stderr) == (14, True, True)
    response = http.post(f"/v1/apply?{query}", json=objects)
    assert (response.status_code, response.json()["error"]) == (409, "HarmRefused")
    assert harm in response.json()["message"]
    assert gtm.documents().revision == revision

    assert "refuse_harm=false" in response.json()["message"]
    assert http.post(f"/v1/apply?refuse_harm=false&{query}", json=objects).json()["harm"]


def test_a_pipeline_retires_one_name_and_keeps_its_guard(run, gtm):
    revision = gtm.apply(WITH_OLD).revision
    Path("site.json").write_text(json.dumps(SITE))
    Path("wrong.json").write_text(json.dumps(OTHER_ZONE))
    assert run("plan", "site.json", "--prune").exit_code == 0
    for command, file, option, exit_code in [
        ("plan", "site.json", "--refuse-harm", 14),
        ("plan", "site.json", "--accept-loss=", 14),
        ("plan", "site.json", "--accept-loss=Old.Example.com.", 0),
        ("plan", "wrong.json", f"--accept-loss={OLD}", 14),
        ("apply", "wrong.json", f"--accept-loss={OLD}", 14),
        ("apply", "site.json", f"--accept-loss={WWW}", 14),
        ("apply", "site.json", "--accept-loss=old..example.com", 2),
    ]:
        assert run(command, file, "--prune", option).exit_code == exit_code, (command, file, option)
    assert gtm.documents().revision == revision

    advice = run("apply", "site.json", "--prune").stderr.partition("if you mean it, add ")[2]
    assert advice == f"--accept-loss {OLD}\n"
    for _ in ("the merge", "a later merge"):
        assert run("apply", "site.json", "--prune", "--refuse-harm", *shlex.split(advice)).exit_code == 0
    assert [body["name"] for body in gtm.list("access_domain").body] == [WWW]


def test_an_accepted_name_confirms_no_lost_setting(run, gtm):
    gtm.apply(WITH_OLD | CONTACTS | alerting("ops"))
    done = run("apply", "-", "--prune", "--accept-loss", OLD, typed=json.dumps(SITE | CONTACTS | alerting()))
    assert done.exit_code == 14
    assert "--accept-harm " in done.stderr.splitlines()[-1]


def test_the_api_and_the_client_accept_the_loss_of_a_name(node, gtm, http):
    gtm.apply(WITH_OLD)
    assert f"add accept_loss={OLD} or" in http.post("/v1/apply?prune=true", json=SITE).json()["message"]
    assert http.post(f"/v1/apply?prune=true&accept_loss={OLD}", json=OTHER_ZONE).status_code == 409
    assert http.post(f"/v1/apply?prune=true&accept_loss={OLD.upper()}.", json=SITE).json()["harm"]["names"] == [OLD]

    gtm.apply(WITH_OLD)
    with Client(node.url, node.token) as client:
        with pytest.raises(HarmRefused):
            client.apply(SITE, prune=True)
        with refusing_harm(accept_loss=[OLD]):
            with pytest.raises(HarmRefused):
                client.apply(OTHER_ZONE, prune=True)
            client.apply(SITE, prune=True)
        with accepting_harm():
            assert client.apply(OTHER_ZONE, prune=True).harm


@pytest.mark.parametrize(
    ("command", "method", "path", "body", "is_confirmed"),
    [
        (f"delete domain {OLD}", "DELETE", f"access_domains/{OLD}", None, True),
        (f"disable {OLD}", "PATCH", f"access_domains/{OLD}/A", {"enabled": False}, True),
        (f"disable {OLD} {WWW}", "PATCH", "access_domains", {"keys": [f"{OLD}/A"], "enabled": False}, True),
        ("disable pool P", "PATCH", "access_domains", {"keys": None, "enabled": False}, False),
        ("override a b down --reason test", "PATCH", "pools/P", {"enabled": False}, False),
        ("drill a --min-remaining 0", "PATCH", f"access_domains/{OLD}/A", {"enabled": False, "ttl": 5}, False),
    ],
)
def test_naming_a_name_confirms_its_loss(run, gtm, http, command, method, path, body, is_confirmed):
    documents = WITH_OLD | drain_of("b")
    gtm.apply(documents)
    assert run(*command.split(), "--refuse-harm").exit_code == 14
    assert http.request(method, f"/v1/{path}?refuse_harm=true", json=body).status_code == 409
    assert run(*command.split()).exit_code == (0 if is_confirmed else 14)
    gtm.apply(documents)
    assert http.request(method, f"/v1/{path}", json=body).status_code == (200 if is_confirmed else 409)
