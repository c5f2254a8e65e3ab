"""A server is listed, added, changed and removed by one command, for shared pools and for copies."""

import shlex
import threading
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer

import pytest

from tests.support.waiting import eventually

MOBILE, TELECOM, UNICOM, NEW, BROKEN, DEAD = (f"127.95.0.{number}" for number in range(1, 7))
NAMES = "www.example.com", "shared.example.com", "copy.example.com"


class Page(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.keys.add(self.headers["X-Key"])
        self.send_response_only(502 if self.server.server_address[0] == BROKEN else 200)
        self.end_headers()


@pytest.fixture(scope="module")
def web():
    servers = {}
    port = 0
    with ExitStack() as stack:
        for ip in (MOBILE, TELECOM, UNICOM, NEW, BROKEN):
            server = servers[ip] = stack.enter_context(ThreadingTCPServer((ip, port), Page))
            server.keys = set()
            port = server.server_address[1]
            threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
            stack.callback(server.shutdown)
        yield servers


@pytest.fixture
def do(run, gtm, web):
    def execute(command, exit_code=0):
        done = run(*shlex.split(command))
        assert done.exit_code == exit_code, done.output
        return " ".join(done.output.split())

    check = f"--protocol http --port {web[MOBILE].server_address[1]} --within 30s --enable"
    carriers = f"--mobile {MOBILE} --telecom {TELECOM} --unicom {UNICOM}"
    execute(f"scenario multi-isp www.example.com --zone example.com {carriers} {check}")
    for carrier in ("Mobile", "Telecom", "Unicom"):
        gtm.patch("address", f"www {carrier} 1", {"server": f"{carrier.lower()}-1"})
    execute("scenario multi-isp shared.example.com --pools-of www.example.com --enable")
    execute(f"scenario multi-isp copy.example.com --servers-of www.example.com {check}")
    return execute


def configuration(gtm):
    sections = gtm.documents().body
    return {(section, body["name"]): body | {"since": 0} for section, bodies in sections.items() for body in bodies}


def gaps(gtm):
    return {gap.code for gap in gtm.doctor(full=False).gaps}


def shares(gtm, name, client):
    return {record.data: record.probability for record in gtm.explain(name, client=client).records}


def test_servers_are_listed_and_shown(do, gtm):
    do("drain mobile-1 --reason disks")
    do("drain 'copy Unicom 1' --reason release")
    eventually(lambda: [server.state for server in gtm.servers()] == ["drained", "up", "degraded"])
    assert f"telecom-1 {TELECOM} up 3" in do("show servers")
    shown = do("show mobile-1")
    assert shown.count("drain disks") == 1
    assert all(text in shown for text in (*NAMES, "price"))
    assert "only unicom-1 (copy Unicom 1)" in do(f"show server {UNICOM}")


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("command", "client", "expected"),
    [
        (f"server add new {NEW} --beside mobile-1 --share 10", "221.130.33.52", {MOBILE: 0.9, NEW: 0.1}),
        (f"server add new {NEW} --beside mobile-1 --weight 10", "221.130.33.52", {MOBILE: 0.9, NEW: 0.1}),
        (f"server add new {NEW} --beside mobile-1 --line oversea", "8.8.8.8", {NEW: 1}),
        (f"server set mobile-1 {NEW}", "221.130.33.52", {NEW: 1}),
        ("server remove mobile-1", "221.130.33.52", {TELECOM: 1}),
        ("disable mobile-1", "221.130.33.52", {TELECOM: 1}),
    ],
)
def test_a_change_covers_all_names_and_one_undo_takes_it_back(do, gtm, command, client, expected):
    before = configuration(gtm)
    known_gaps = gaps(gtm)
    do(f"{command} --refuse-harm")
    for name in NAMES:
        assert shares(gtm, name, client) == pytest.approx(expected)
    assert gaps(gtm) <= known_gaps
    gtm.undo(gtm.documents().revision)
    assert configuration(gtm) == before


@pytest.mark.slow
def test_twenty_names_with_copies_get_one_warning_and_one_write(do, gtm, web):
    for number in range(17):
        check = {"protocol": "http", "port": web[MOBILE].server_address[1], "within": "90s", "enable": True}
        gtm.set_up("multi_isp", {"name": f"n{number}.example.com", "servers_of": NAMES[0], **check})
    before = configuration(gtm)
    assert do(f"server add new {DEAD} --beside mobile-1 --share 10 --yes").count(f"at {DEAD}: refused") == 1
    assert [server.name_count for server in gtm.servers()] == [20] * 4
    assert gtm.server("new").shares == (10,)
    gtm.undo(gtm.documents().revision)
    assert configuration(gtm) == before


@pytest.mark.slow
def test_the_others_keep_their_proportions(do, gtm):
    do(f"server add second {NEW} --beside mobile-1")
    assert "no DNS answers change" not in do("server set second --share 25")
    do(f"server add third {DEAD} --beside mobile-1 --share 20 --yes")
    assert [gtm.server(name).shares for name in ("mobile-1", "second", "third")] == [(60,), (20,), (20,)]
    assert "each needs 1 %" in do("server set third --share 99", 3)


def test_a_server_is_removed_with_its_drains_but_not_the_last(do, gtm):
    do("drain mobile-1 --reason old")
    before = configuration(gtm)
    do("server remove mobile-1")
    assert "Mobile" not in str(configuration(gtm))
    gtm.undo(gtm.documents().revision)
    assert configuration(gtm) == before
    do("server remove mobile-1")
    do("server remove unicom-1")
    assert "telecom-1 is the only server" in do("server remove telecom-1", 3)


def test_mistakes_and_dry_runs_change_nothing(do, gtm):
    before = configuration(gtm)
    for command, exit_code, text in [
        (f"server add new {DEAD} --beside mobile-1 --dry-run", 0, f"at {DEAD}: refused"),
        (f"server set mobile-1 {BROKEN} --refuse-harm", 14, "warning: "),
        ("set monitor 'www check' port=1 --dry-run", 0, "warning: "),
        ("set monitor 'www check' port=1 --refuse-harm", 14, "refused, so a check of"),
        (f"server add new {BROKEN} --beside mobile-1 --refuse-harm", 14, "a faulty server"),
        (f"server set mobile-1 {BROKEN}", 14, "a faulty server"),
        (f"set address 'www Mobile 1' endpoint={BROKEN} --refuse-harm", 14, "HTTP 502"),
        (f"server set mobile-1 {TELECOM}", 3, "belongs to the server telecom-1"),
        ("server set mobile-1 ::1", 3, "no address that ::1 could replace"),
        ("server set mobile-1 --share 10", 3, "no pool divides"),
        (f"server add new {NEW} --beside mobile-1 --line mobile", 3, "has a pool for"),
        ("server remove mobile-1 --dry-run", 0, "- server mobile-1"),
        (f"server add new {NEW} --beside mobile-1 --line overse", 4, "did you mean oversea?"),
        ("drain mobile1 --reason disks", 4, "did you mean mobile-1?"),
        ("show mobil-1", 4, "did you mean mobile-1?"),
        ("server remove mobile-9", 4, "no server mobile-9"),
        ("delete address mobile-1", 3, "trunkline server remove mobile-1"),
        (f"set address mobile-1 endpoint={NEW}", 3, "trunkline server set mobile-1"),
    ]:
        assert do(command, exit_code).count(text) == 1, command
    assert configuration(gtm) == before


def test_a_preview_sends_no_credentials_and_says_so(do, web):
    do("set monitor 'www check' headers.X-Key=secret")
    assert "could not try 1 check" in do(f"server set mobile-1 {NEW} --dry-run")
    assert web[NEW].keys == {None}


@pytest.mark.slow
def test_what_stays_with_the_former_machine_is_named(do, gtm):
    do(f"set address 'www Mobile 1' 'monitors=[{{monitor: www check, endpoint: {UNICOM}}}]'")
    for option in ("--dry-run", ""):
        output = do(f"set address 'www Mobile 1' endpoint={NEW} {option}")
        assert f"{MOBILE} is still the endpoint of copy Mobile 1" in output
        assert f"checks still go to {UNICOM}" in output
    records = [*gtm.get("zone", "example.com").body["records"], {"name": "mail", "type": "A", "data": [TELECOM]}]
    gtm.patch("zone", "example.com", {"records": records})
    assert "of mail.example.com" in do("server remove telecom-1")


@pytest.mark.slow
def test_commas_separate_new_names(do, gtm):
    do("scenario multi-isp a.example.com,b.example.com, c.example.com --pools-of www.example.com --enable")
    assert set(gtm.server("mobile-1").names) == {*NAMES, "a.example.com", "b.example.com", "c.example.com"}


@pytest.mark.slow
def test_deleting_the_name_that_shared_checks_ask_for_warns(do):
    assert "still ask for" not in do("delete domain copy.example.com --yes")
    assert do("delete domain www.example.com --with-unused --yes").count("still ask for www.example.com") == 1


def test_a_ttl_is_set_for_the_names_on_the_same_pools(do, gtm):
    do("set domain www.example.com ttl=7 --with-shared")
    assert [gtm.get("access_domain", f"{name}/A").body["ttl"] for name in NAMES] == [7, 7, 15]


def test_a_carrier_with_only_a_standby_gets_a_server_back(do, gtm):
    do("set pool 'www Unicom' policy=sequence 'addresses=[www Unicom 1, www Telecom 1]'")
    do("server remove unicom-1")
    do(f"server add unicom-2 {NEW} --beside telecom-1 --line unicom")
    for name in NAMES:
        assert [row.answer for row in gtm.probe(name, lines=["unicom", "telecom"])] == [(NEW,), (TELECOM,)]
    do("drain unicom-2 --reason test")
    assert gtm.probe(NAMES[0], lines=["unicom"])[0].answer == (TELECOM,)


def test_a_new_server_is_warned_only_of_what_is_new_and_is_told_its_present_share(do, gtm):
    gtm.apply({"places": [{"name": line, "lines": [line]} for line in ("mobile", "telecom", "unicom")]})
    add = f"server add new {NEW} --beside unicom-1 --dry-run"
    assert "warning" not in do(f"{add} --share 10")
    assert "no location on oversea" in do(f"{add} --line oversea")
    do("override unicom-1 down --reason test")
    assert "for now new gets 100 % of the users" in do(f"{add} --share 10")


def test_a_probe_has_one_row_for_each_reason(do, run, gtm):
    for name in (NAMES[0], "unknown.example.org"):
        rows = run("probe", name, COLUMNS="300").stdout.splitlines()[1:]
        assert len(rows) == len({row.because for row in gtm.probe(name)}) <= 5


def test_a_move_says_how_long_the_old_machine_is_needed(do):
    assert "the TTL plus 60 s" not in do(f"server set mobile-1 {MOBILE}")
    assert "the TTL plus 60 s" not in do("server remove unicom-1 --dry-run")
    assert do(f"server set mobile-1 {NEW} --wait").count("the TTL plus 60 s") == 1


@pytest.mark.slow
def test_the_dry_run_of_undrain_names_a_dead_server_once(do, gtm):
    do("drain mobile-1 unicom-1 --reason disks")
    do(f"server set mobile-1 {DEAD}")
    output = eventually(lambda: do("undrain mobile-1 unicom-1 --dry-run"), lambda text: "mobile-1 is failing" in text)
    assert output.count("failing health checks") == 1
