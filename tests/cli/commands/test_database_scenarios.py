"""Scenarios with the URL of a database, and the checks without an account that are refused."""

import json
from pathlib import Path

import pytest

from tests.support import given
from trunkline.cli.commands import scenario as command
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.validation.databases import missing_modes, punished_checks
from trunkline.documents.validation.warn import warn
from trunkline.errors import DocumentError
from trunkline.importers.command import default_check
from trunkline.importers.conversion import Conversion
from trunkline.importers.provider_behaviour import write_out
from trunkline.scenarios.notes import notes_on
from trunkline.scenarios.presets import SCENARIOS, read_scenario

NAME = "db.example.com"
URL = f"postgresql://gtm@{NAME}"
DB = f"active-standby {NAME} --zone example.com --primary 127.0.72.1 --standby 127.0.72.2 --enable"
PLAIN = {"protocol": "postgresql", "user": "gtm", "database": "", "port": None, "tls": False, "tls_name": None}
TLS = {"tls": True, "tls_name": NAME, "verify": True}


def created(code="active_standby", **parameters):
    return {document.kind: document for document in read_scenario(code, parameters).documents()}


@pytest.mark.parametrize(
    ("parameters", "differences"),
    [
        ({"check": URL}, {}),
        ({"check": f" POSTGRES://a%40b@{NAME}:6432/my%20db"}, {"user": "a@b", "port": 6432, "database": "my db"}),
        ({"check": f"{URL}:5432/?sslmode=disable"}, {}),
        ({"check": f"{URL}?sslmode=verify-full"}, TLS),
        ({"check": f"{URL}?sslmode=require"}, TLS | {"verify": False}),
        ({"check": f"{URL}?sslmode=require", "ca_certificate": "x"}, TLS),
        ({"check": URL, "ca_certificate": "x"}, TLS),
        ({"check": f"mysql://gtm@{NAME}/shop"}, {"protocol": "mysql", "database": "shop"}),
        ({"check": f"redis://{NAME}/0"}, {"protocol": "redis", "user": "", "database": None}),
        (
            {"check": f"rediss://gtm@{NAME}", "verify": False},
            TLS | {"protocol": "redis", "database": None, "verify": False},
        ),
    ],
)
def test_the_url_gives_the_monitor_and_only_an_operator_fails_back(parameters, differences):
    documents = created(**parameters)
    wanted = PLAIN | differences
    assert {field: getattr(documents["monitor"], field, None) for field in wanted} == wanted
    assert documents["access_domain"].sequence_mode == "manual_failback"


@pytest.mark.parametrize(
    ("parameters", "message"),
    [
        ({"check": f"postgresql://gtm:secret@{NAME}"}, "cannot contain a password"),
        ({"check": f"redis://:secret@{NAME}"}, "cannot contain a password"),
        ({"check": f"{URL}?password=secret"}, "cannot contain a password"),
        ({"check": f"mysql://gtm:a/secret@{NAME}"}, "not the URL of a database"),
        ({"check": f"redis://gtm:1/secret@{NAME}"}, "not the URL of a database"),
        ({"check": f"redis://gtm:1#secret@{NAME}"}, "not the URL of a database"),
        ({"check": f"mysql://{NAME}"}, "not the URL of a database"),
        ({"check": "mysql://gtm@192.0.2.1"}, "the name that clients use"),
        ({"check": f"{URL}?sslmode=prefer"}, "disable, require, verify-full"),
        ({"check": f"{URL}?sslmode=disable", "verify": True}, "verify contradicts"),
        ({"check": URL, "port": 6432}, "port contradicts"),
        ({"check": URL, "path": "/"}, "path contradicts"),
        ({"check": URL, "password": "secret\0"}, "password"),
        ({"password": "secret"}, "password needs the URL of a database"),
        ({"protocol": "mysql"}, "mysql needs the URL of a database"),
        ({"protocol": "tcp", "port": 5432}, "--sequence-mode"),
        ({"protocol": "tcp", "port": 6432}, "--sequence-mode"),
        ({"protocol": "tcp", "port": 3306, "sequence_mode": "preemptive"}, "mysql://"),
        ({"code": "active_standby_multi_isp", "check": f"{URL}:5000"}, "use active-standby"),
    ],
)
def test_bad_checks_are_refused_without_the_password(parameters, message):
    with pytest.raises(DocumentError, match=message) as refusal:
        created(**parameters)
    assert "secret" not in str(refusal.value)


@pytest.mark.parametrize("code", sorted(SCENARIOS.keys() - {"active_standby_multi_isp"}))
def test_replicas_pass_where_several_servers_share_the_clients(code):
    assert created(code, check=URL)["monitor"].needs_writes == (code in ("active_standby", "custom"))


@pytest.mark.parametrize(
    ("code", "parameters", "note"),
    [
        ("active_standby", {"check": URL}, "until you fail back"),
        ("active_standby", {"check": URL, "sequence_mode": "non_preemptive"}, "only if that fails"),
        ("active_standby", {"check": "http://www.example.com:9999"}, "when the primary passes"),
        ("active_active", {"check": URL}, "read-only servers get clients"),
    ],
)
def test_the_notes_say_where_clients_go(code, parameters, note):
    config = given.config(*read_scenario(code, parameters).documents())
    assert note in "".join(map(str, notes_on(config, config)))


def has_password(gtm, password):
    monitor = Monitor.model_validate(gtm.get("monitor", "db check").body | {"password": password})
    return not gtm.plan([monitor]).documents


def test_the_password_is_stored_and_not_shown(run, gtm):
    def scenario(options=""):
        return run("scenario", *f"{DB} --check {URL}:1 {options}".split(), TRUNKLINE_CHECK_PASSWORD="hunter2")

    parameters = {"check": URL, "password": "hunter2"}
    assert "hunter2" not in repr(gtm.set_up("active_standby", parameters, dry_run=True))
    outputs = [scenario("--dry-run"), scenario("--dry-run --json"), scenario("--json")]
    outputs += run("set", "monitor", "db check", "interval=20"), run("log", "--json")
    outputs.append(run("export", "--with-secrets"))
    assert [done.output for done in outputs if done.exit_code or "hunter2" in done.output] == []
    assert has_password(gtm, "hunter2")
    assert not has_password(gtm, "other")
    assert gtm.request("PUT", "/v1/monitors/db%20check", json=gtm.get("monitor", "db check").body).is_success


def test_without_the_variable_the_password_is_asked_for(run, gtm, monkeypatch):
    words = f"scenario {DB} --check {URL}:1".split()
    assert "TRUNKLINE_CHECK_PASSWORD" in run(*words).stderr
    monkeypatch.setattr(command, "is_interactive", lambda: True)
    assert "hunter2" not in run(*words, typed="hunter2\n").output
    assert has_password(gtm, "hunter2")
    shared = run(*f"scenario custom other.example.com --pools-of {NAME} --check {URL}:1 --json".split())
    assert "until you fail back" in "".join(json.loads(shared.stdout)["notes"])


def test_an_export_states_the_mode_that_a_file_needs(run):
    run("scenario", *f"{DB} --check {URL}:1 --sequence-mode preemptive".split(), TRUNKLINE_CHECK_PASSWORD="")
    text = run("export").stdout
    Path("db.yaml").write_text(text)
    assert run("apply", "db.yaml").exit_code == 0
    Path("db.yaml").write_text(text.replace("sequence_mode: preemptive", "remark: db"))
    assert "choose manual_failback" in " ".join(run("apply", "db.yaml").output.split())


@pytest.mark.parametrize(
    ("fields", "needs_mode"),
    [
        ({"port": 6432}, True),
        ({"protocol": "http", "port": 9999}, False),
        ({"protocol": "redis", "port": 7000}, True),
        ({"protocol": "redis", "port": 7000, "accept_replicas": True}, False),
    ],
)
def test_a_sequence_of_databases_needs_a_mode(fields, needs_mode):
    pool = given.pool("db", ["a", "b"], policy="sequence")
    config = given.config(given.monitor(**fields), *given.addresses("a", "b", monitors=["web"]), pool)
    assert any(missing_modes([pool], config)) == needs_mode


@pytest.mark.parametrize(
    ("fields", "address_port", "is_refused", "is_named"),
    [
        ({"port": 3306}, None, True, True),
        ({"port": 3306, "pattern": "mysql"}, None, True, True),
        ({}, 3306, True, True),
        ({"port": 3306, "send": "hex:"}, None, False, True),
        ({"port": 3306, "send": "hex: 01"}, None, False, False),
        ({"port": 5432}, None, False, False),
    ],
)
def test_a_new_tcp_check_of_mysql_must_say_what_to_send(fields, address_port, is_refused, is_named):
    monitor = given.monitor(**{"send": ""} | fields)
    address = given.address("a", monitors=[{"monitor": "web", "port": address_port}])
    config = given.config(monitor, address)
    before = given.config(monitor) if address_port else given.config()
    changed = config.documents.keys() - before.documents.keys()
    assert any(punished_checks(before, config, changed)) == is_refused
    assert not any(punished_checks(config, config, config.documents)), "a stored one blocks no write"
    assert any(warning.reason.code == "mysql_punishes" for warning in warn(config)) == is_named


def test_a_node_refuses_such_a_check_and_doctor_names_one_that_only_connects(run):
    Path("db.yaml").write_text("monitors: [{name: db, protocol: tcp, port: 3306}]")
    assert "mysql://" in run("apply", "db.yaml").output
    Path("db.yaml").write_text("monitors: [{name: db, protocol: tcp, port: 3306, send: 'hex:'}]")
    assert run("apply", "db.yaml").exit_code == 0
    assert "mysql://" in run("doctor", "--json").stdout


def test_an_import_only_connects_to_mysql_as_the_provider_did():
    monitors = [{"name": "a", "protocol": "tcp", "port": 3306}, *({"name": name, "protocol": "tcp"} for name in "bc")]
    addresses = [{"name": "db", "monitors": ["a", {"monitor": "b", "port": 3306}, "c"]}]
    write_out({"monitors": monitors, "addresses": addresses, "pools": [], "access_domains": []}, Conversion())
    assert [monitor.get("send") for monitor in monitors] == ["hex:", "hex:", None]
    with pytest.raises(Exception, match="mysql://"):
        default_check("tcp:3306")
