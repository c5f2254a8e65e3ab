"""Commands for a server that follow each other: what they answer, and what they say."""

import time

import pytest

from tests.previews.pages.terminal import Command, Request, Terminal
from tests.previews.servers.stage import running_stage
from tests.support.waiting import wait_until

IP = "198.51.100."
SERVERS = f"--mobile {IP}1,2001:db8::1 --telecom {IP}2,2001:db8::2 --unicom {IP}3,2001:db8::3"
UNSHARE = "unshare pay.example.com"
RETIRE = "delete domain pay.example.com --yes"
ADD_NAME = "scenario multi-isp pay.example.com --pools-of www.example.com --enable"
PART = "'pay Unicom 1'"
DRAIN = "drain unicom-1 --reason work"
DRAIN_PART = f"drain {PART} --reason work"
ADD = f"server add unicom-2 {IP}4 --beside unicom-1"
STANDBY = "set pool 'www Unicom' policy=sequence 'addresses=[www Unicom 1, www Telecom 1]'"
MOVE_PART = f"set address 'www Unicom 1' endpoint={IP}5"


class Site:
    def __init__(self, stage, folder):
        self.stage = stage
        self.terminal = Terminal(stage, folder)

    def do(self, *lines):
        """`undo` takes back the line with a star."""
        texts = []
        marked = None
        for line in lines:
            reply = self.terminal.make(Command(f"undo {marked}" if line == "undo" else line.lstrip("*")))
            assert reply.outcome == "done", reply.text
            texts += reply.text.split()
            marked = self.stage.revision if line.startswith("*") else marked
        return " ".join(texts)

    def answers(self):
        """The numbers of the servers that Unicom's users get, for www and for pay."""
        self.stage.settle()
        shares = (self.stage.shares(name, 4, "unicom", draws=400) for name in ("www", "pay"))
        return " ".join("".join(sorted(ip[-1] for ip in ips)) for ips in shares)


@pytest.fixture
def site(tmp_path):
    with running_stage(tmp_path) as stage:
        site = Site(stage, tmp_path)
        site.do(f"scenario multi-isp www.example.com --zone example.com {SERVERS} --protocol tcp --enable")
        site.do(ADD_NAME)
        yield site


SEQUENCES = {
    "reboot": ([UNSHARE, DRAIN_PART, DRAIN, "undrain unicom-1"], "3 1", "still not available"),
    "part during reboot": ([UNSHARE, DRAIN, DRAIN_PART, f"undrain {PART}"], "1 1", "still not available"),
    "forced": ([UNSHARE, DRAIN_PART, "override unicom-1 down --reason x", "override unicom-1 clear"], "3 1", ""),
    "forced up": ([UNSHARE, DRAIN_PART, "override unicom-1 up --reason x"], "3 3", "replaces an earlier order"),
    "disabled": ([UNSHARE, f"disable {PART}", "disable unicom-1", "enable unicom-1"], "3 1", "stays so"),
    "advice": ([UNSHARE, MOVE_PART, f"server set unicom-1 {IP}5"], "5 5", f"server set unicom-1 {IP}5"),
    "undo add": ([f"*{ADD} --share 10", UNSHARE, "drain unicom-2 --reason x", "undo"], "3 3", ""),
    "undo line": (
        [
            RETIRE,
            "server remove unicom-1",
            f"*server add u {IP}4 --beside mobile-1 --line unicom",
            ADD_NAME,
            UNSHARE,
            "undo",
        ],
        "1 1",
        "",
    ),
    "undo set": ([f"*server set unicom-1 {IP}5", UNSHARE, "undo"], "3 3", ""),
    "undo share": ([UNSHARE, "*share --pools-of www.example.com", "disable unicom-1", "undo"], "1 1", ""),
    "undo remove": (
        [
            RETIRE,
            "*server remove unicom-1",
            ADD_NAME,
            "undo",
        ],
        "3 3",
        "",
    ),
    "undo leaves": ([ADD, "*server remove unicom-2", UNSHARE, "undo"], "34 3", "does not cover all names of unicom-2"),
    "standby, share": ([UNSHARE, STANDBY, f"{ADD} --share 10"], "34 34", ""),
    "standby of both": ([STANDBY, ADD, "drain unicom-1 unicom-2 --reason x"], "2 2", ""),
    "share, standby": (
        [f"{ADD} --share 10", STANDBY.replace("1,", "1, www Unicom 2,"), "server set unicom-2 --share 10"],
        "34 34",
        "unicom-2 loses its share",
    ),
    "no share": ([UNSHARE, "set pool 'www Unicom' policy=sequence", f"{ADD} --share 10"], "3 34", "not get this share"),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize(("lines", "answers", "text"), SEQUENCES.values(), ids=SEQUENCES)
def test_a_command_covers_the_server_or_says_what_it_leaves(site, lines, answers, text):
    assert text in site.do(*lines)
    assert site.answers() == answers


@pytest.mark.slow
def test_the_end_of_maintenance_leaves_the_drain_of_a_part(site):
    site.do(UNSHARE, DRAIN_PART)
    names = [f"{name} {version}Unicom 1" for name in ("www", "pay") for version in ("", "AAAA ")]
    work = {"reason": "patches", "starts": time.time() - 1, "ends": time.time() + 3600}
    revision = site.stage.revision
    site.terminal.output_of(Request("POST", "/apply", {"maintenance": [{"name": name, **work} for name in names]}))
    site.stage.runner.run(wait_until(lambda: site.stage.revision > revision + 1))
    site.do("undrain unicom-1")
    assert site.answers() == "3 1"


def test_a_team_cannot_end_the_drain_of_a_whole_server(site, tmp_path):
    site.terminal.output_of(Request("PUT", "/teams/pay", {"names": ["pay.example.com"]}))
    site.do(UNSHARE, DRAIN)
    team = Terminal(site.stage, tmp_path, site.stage.token_of("pay"))
    assert "admin has drained unicom-1" in team.make(Command("undrain unicom-1")).text
    assert site.answers() == "1 1"


def test_a_spare_with_one_ip_version_warns_that_lists_move_apart(site):
    servers = f"--primary {IP}6,2001:db8::6 --standby {IP}7,2001:db8::7 --sequence-mode non_preemptive"
    warning = "A and AAAA may stay on different servers"
    assert warning not in site.do(f"scenario active-standby db.example.com {servers} --protocol tcp --enable")
    assert warning in site.do(f"server add spare {IP}8 --beside {IP}7")
