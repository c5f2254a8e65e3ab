"""The failures, and which servers users must get after them.

Mobile's server shares its site with the primary ns1, Telecom's with the replica ns2, and Unicom's with Unicom's agent.
The nodes' addresses are on those carriers.
"""

import signal
import time
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from math import inf

from network import NAME, SERVERS

from tests.outages.actions import (
    ALL_SERVERS,
    HALF_DEAD_SECONDS,
    PAUSE_PERIOD,
    PAUSES,
    answer_404,
    answer_502,
    break_name,
    crash_in_a_loop,
    cut_agent_from_primary,
    cut_from,
    drop_ipv6_of_agent,
    fail_some_checks,
    fill_uplink,
    flap_uplink,
    give_first_name,
    hang,
    lose_back_end,
    lose_check,
    lose_ipv6,
    pause_now_and_then,
    power_off,
    repair,
    restart_agent,
    restart_server,
    restart_servers,
    restart_with_certificate,
    stop,
    take_ipv6_from_agent,
    undrain,
    unicom_server,
    with_wrong_clock,
    without_roots,
)
from tests.outages.cdn import LIFETIME
from tests.outages.installation import Layout
from tests.outages.ipv6 import give_address
from tests.outages.judge import ALERT_TIME
from tests.outages.users import PERIOD, USERS_PER_CARRIER
from tests.outages.world import OTHER_DOMAIN, SHOP, wait_until

PLAIN = Layout(is_plain=True)
"""For the rows of other name servers, and for those whose loads and rates are chosen for one name."""

CDN = replace(PLAIN, has_cdn=True)

THREE_NAMES = Layout(sharing_names=3, shared_page="/")
"""The check asks for the first name's home page, as in docs/going-live.md."""

RESTART_SECONDS = 12
DEPLOYMENT = {0: "mobile", 15: "telecom", 30: "unicom", 50: "mobile", 65: "telecom", 80: "unicom"}
"""The second at which each server is restarted in a rolling deployment, and then in its rollback."""

SLOW_RESTART_SECONDS = 20
"""Every name server notices such a restart, whenever it begins."""

SLOW_DEPLOYMENT = {0: "mobile", 30: "telecom", 60: "unicom"}

CALM_SECONDS = 1080
"""Strikes add up, so the first minutes with failing checks show too few needless failovers."""

CAPACITY = USERS_PER_CARRIER + 2
"""A server with more users than this answers 502 to every second request."""

NODE_NOT_REACHED = 15
"""The exit code of `drain --wait` when caches have expired, but a node has not confirmed the drain."""


@dataclass(frozen=True)
class Step:
    """`act` gets the world and the installation. `moves` has the server of each carrier whose users are not at home
    afterwards. If it is None, users may get any server.

    A planned step allows no failed request. In a hopeless one no server works, and answers must have all of them.
    Users are watched for `longer_by` more seconds than usual, or else for so many `seconds` from the step's start. If a
    server `is_half_dead`, the share of their failed requests is judged. The time of `--within` applies only if the
    step `is_promised`; `served_after` is another such time. Those who have moved must be `back_after` so many seconds.
    In a step that `counts_moves`, the share of the requests that go to another carrier is noted.

    Users whose habit the step does not `hit` must notice nothing. `ends_on_ipv6`, unless it is None, says which IP
    version the others must have at its end. If it `ends_at_home`, they must then have only their carrier's server.
    A step `for_others` judges the users who are not hit. If it `is_refused`, they must end without a page.

    If their name `fails_everywhere`, users must keep their server. A critical alert about the name `critical_for` must
    arrive within ALERT_TIME.
    """

    act: Callable
    moves: Mapping[str, str] | None = field(default_factory=dict)
    is_planned: bool = False
    is_hopeless: bool = False
    is_half_dead: bool = False
    is_promised: bool = True
    longer_by: float = 0
    seconds: float = 0
    served_after: float = 0
    back_after: float = 0
    counts_moves: bool = False
    hit: Callable = lambda habit: True
    ends_on_ipv6: bool | None = None
    ends_at_home: bool = False
    for_others: Step | None = None
    is_refused: bool = False
    fails_everywhere: bool = False
    critical_for: str = ""


@dataclass(frozen=True)
class Row:
    """`before` happens before the users begin, and `undo` after the world is repaired. The row is left out for
    a promise of fewer than `shortest_promise` or more than `longest_promise` seconds.

    `causes` is the number of failures that may have messages, if that is not one for each step. If one carrier's server
    has `only_failed`, no alert may be about another. A row that `needs_going_live` cannot run in a plain world.

    If `checks_may_differ`, they get a response that users need not get, so alerts may call the effect unknown.
    """

    description: str
    steps: tuple[Step, ...]
    layout: Layout = field(default_factory=Layout)
    before: Callable | None = None
    undo: Callable | None = None
    shortest_promise: int = 0
    longest_promise: float = inf
    causes: int = 0
    only_failed: str = ""
    needs_going_live: bool = False
    checks_may_differ: bool = False

    def suits(self, promise):
        return self.shortest_promise <= promise <= self.longest_promise


def with_loss(description, step):
    """At 10 s the timeout of a check is as short as the wait for a lost SYN, so loss alone moves users."""
    return Row(
        f"{description}, with 5 % loss", (step,), before=lambda world, _: world.lose_packets(5), shortest_promise=30
    )


def leave_cdn(act, *carriers):
    """The users of these carriers must move to the origin, and stay there while the CDN changes its IP addresses."""
    return (Step(act, dict.fromkeys(carriers, "origin"), longer_by=6 * LIFETIME),)


def refuse_checks(mark, carriers, moves=None, **fields):
    """A step in which these servers refuse only the checks. No request may fail, and `status` must name the cause."""

    def act(world, installation):
        def names_cause():
            words = installation.command("ns2", "status", accepted=range(256)).split()
            return "a firewall or a rate limit" in " ".join(words)

        for carrier in carriers:
            (world.folder / f"server-{carrier}" / mark).touch()
        wait_until(names_cause, "the likely cause in the status")

    return Step(act, moves, is_planned=True, counts_moves=True, **fields)


def names_fail(description, names, count, seconds, *, powered_off=()):
    """Of so many names that share one check, these answer 502 on Mobile's server."""

    def act(world, _):
        for name in names:
            (world.folder / "server-mobile" / f"broken-{name}").touch()
        for machine in powered_off:
            world.power_off(machine)

    step = Step(act, MOBILE_MOVES, seconds=seconds + 5, served_after=seconds, hit=lambda habit: habit.name in names)
    return at_30_seconds(description, step, layout=Layout(sharing_names=count), needs_going_live=True)


def of_three_names(description, *steps, **fields):
    return at_30_seconds(description, *steps, layout=THREE_NAMES, needs_going_live=True, **fields)


def for_shop(act, moves, **fields):
    """A step that hits only the users of one shared name."""
    return Step(act, moves, seconds=ALERT_TIME + 5, hit=visits_shop, **fields)


def visits_shop(habit):
    return habit.name == SHOP


def prefers_ipv6(habit):
    return habit.prefers_ipv6


def of_going_live(description, *steps, **fields):
    return Row(description, steps, needs_going_live=True, **fields)


def bad_certificate(description, kind, **fields):
    step = Step(restart_with_certificate(kind), MOBILE_MOVES)
    return of_going_live(description, step, undo=restart_with_certificate("site"), only_failed="mobile", **fields)


def unnoticed(act, **fields):
    """A step in which no request may fail, and after which users have their own carrier's server."""
    return Step(act, None, is_planned=True, counts_moves=True, ends_at_home=True, **fields)


def misled_agent(description, variables_in):
    """Mobile's agent refuses all certificates. The status and an alert must point to it."""
    advice = "the root certificates and the clock of the location mobile"

    def act(world, installation):
        def status_points_to_agent():
            return advice in " ".join(installation.command("ns2", "status", accepted=range(256)).split())

        restart_agent(world, variables_in(world))
        wait_until(lambda: any(advice in alert["message"] for alert in world.alerts), "the advice in an alert")
        wait_until(status_points_to_agent, "the advice in the status")

    return of_going_live(description, unnoticed(act), undo=lambda world, _: restart_agent(world, {}))


def half_dead(description, act, *, has_redirect=False, is_promised=False):
    step = Step(act, MOBILE_MOVES, is_half_dead=True, is_promised=is_promised, seconds=HALF_DEAD_SECONDS)
    return Row(description, (step,), replace(PLAIN, has_redirect=has_redirect), shortest_promise=30)


def without_drains(schedule):
    """A step that counts the failed and the moved requests of all users while servers restart, and afterwards."""
    act = restart_servers(schedule, SLOW_RESTART_SECONDS)
    served_after = max(schedule) + 30
    return half_dead_servers(act, HALF_DEAD_SECONDS, served_after=served_after, counts_moves=True, ends_at_home=True)


def under_load(act, seconds, **fields):
    """A step in which the load of each server follows the answers that users get."""

    def act_and_follow_load(world, installation):
        end = time.monotonic() + seconds
        act(world, installation)
        while time.monotonic() < end:
            user_counts = Counter(user.server for user in world.users)
            for carrier in SERVERS:
                mark = world.folder / f"server-{carrier}" / "half-broken"
                if user_counts[carrier] > CAPACITY:
                    mark.touch()
                else:
                    mark.unlink(missing_ok=True)
            time.sleep(PERIOD)

    return half_dead_servers(act_and_follow_load, seconds, **fields)


def at_30_seconds(description, *steps, layout=PLAIN, **fields):
    """A row whose times suit only `--within 30s`."""
    return Row(description, steps, layout, shortest_promise=30, longest_promise=30, **fields)


def half_dead_servers(act, seconds, **fields):
    """A step in which several servers are half dead, and users may get any."""
    return Step(act, None, is_half_dead=True, is_promised=False, seconds=seconds, **fields)


def lose_uplink(node):
    return Step(lambda world, _: world.disconnect(node)), Step(repair)


def restart(machine):
    def act(world, installation):
        world.programs[machine].stop(signal.SIGTERM)
        world.programs[machine].start()
        wait_until(installation.is_settled, f"the restart of {machine}")

    return Step(act)


def drain(node, accepted=(0,)):
    def act(world, installation):
        options = ["--reason", "new disks", "--wait"]
        if "--browser-cache" in installation.command(node, "drain", "--help"):
            options += ["--browser-cache", "0s"]  # these users keep an answer only for its TTL
        installation.command(node, "drain", unicom_server(world), *options, accepted=accepted)
        world.power_off("server-unicom")

    return Step(act, {"unicom": "mobile"}, is_planned=True)


MOBILE_MOVES = {"mobile": "telecom"}
TELECOM_MOVES = {"telecom": "mobile"}
ALL_GET_MOBILE = {"telecom": "mobile", "unicom": "mobile"}

ROWS = {
    "refuses": Row("a server refuses connections", (Step(stop("server-mobile"), MOBILE_MOVES),), PLAIN),
    "hangs": Row("a server hangs", (Step(hang("server-mobile"), MOBILE_MOVES),)),
    "off": Row("a server is powered off", (Step(power_off("server-mobile"), MOBILE_MOVES),), PLAIN),
    "off-both": of_going_live("the same, with twenty names and IPv6", Step(power_off("server-mobile"), MOBILE_MOVES)),
    "ipv6": of_going_live(
        "a server loses only its IPv6",
        Step(lose_ipv6("server-mobile"), MOBILE_MOVES, hit=prefers_ipv6, ends_on_ipv6=True),
    ),
    "ipv6-all": of_going_live(
        "all servers lose their IPv6, and get it back",
        Step(lose_ipv6(*ALL_SERVERS), None, hit=prefers_ipv6, ends_on_ipv6=False),
        Step(repair, None, hit=prefers_ipv6, ends_on_ipv6=True, longer_by=10),
    ),
    "ipv6-agent": of_going_live(
        "an agent has no IPv6",
        Step(take_ipv6_from_agent, hit=prefers_ipv6, ends_on_ipv6=True),
        undo=lambda world, _: give_address(world.hosts["agent-mobile"]),
    ),
    "ipv6-uplink": of_going_live(
        "an agent's IPv6 leads nowhere",
        Step(drop_ipv6_of_agent, None, is_planned=True, counts_moves=True, hit=prefers_ipv6, ends_on_ipv6=True),
    ),
    "502-shop": of_going_live(
        "a server answers 502 for the name with own checks",
        Step(break_name(SHOP, "mobile"), MOBILE_MOVES, hit=visits_shop),
    ),
    "name-of-3": names_fail("one of three shared names fails on a server", [SHOP], 3, 60),
    "name-of-20": names_fail("one of twenty does", [SHOP], 20, 120),
    "names-of-20": names_fail("three of twenty do", [NAME, SHOP, OTHER_DOMAIN], 20, 120),
    "name-no-primary": names_fail("one of twenty does, and the primary is lost", [SHOP], 20, 120, powered_off=["ns1"]),
    "name-last-server": of_three_names(
        "the checked page fails on a name's last server",
        for_shop(break_name(SHOP, "telecom", "unicom"), ALL_GET_MOBILE, served_after=60),
        for_shop(
            break_name(NAME, "mobile"),
            ALL_GET_MOBILE,
            is_planned=True,
            critical_for=SHOP,
            for_others=Step(break_name(NAME, "mobile"), MOBILE_MOVES),
        ),
    ),
    "name-everywhere": of_three_names(
        "one of three shared names fails on all servers",
        for_shop(break_name(SHOP, *SERVERS), {}, fails_everywhere=True, critical_for=SHOP),
    ),
    "502": Row("a server answers 502 for the users' name", (Step(answer_502, MOBILE_MOVES),)),
    "404": of_going_live("a server's site turns to 404", Step(answer_404, MOBILE_MOVES), checks_may_differ=True),
    "403": of_going_live("a server's firewall refuses the checks", refuse_checks("firewall", ["mobile"], MOBILE_MOVES)),
    "403-all": of_going_live(
        "all firewalls refuse the checks", refuse_checks("firewall", SERVERS, ends_at_home=True, ends_on_ipv6=False)
    ),
    "403-off": of_going_live(
        "the same, and then a server is powered off",
        refuse_checks("firewall", SERVERS),
        Step(power_off("server-mobile"), None, served_after=30),
        longest_promise=30,
        checks_may_differ=True,
    ),
    "429": of_going_live(
        "a server's rate limit refuses most checks", refuse_checks("strict-limit", ["mobile"], longer_by=30)
    ),
    "429-all": of_going_live(
        "all rate limits refuse most checks", refuse_checks("strict-limit", SERVERS, longer_by=30)
    ),
    "cert-expired": bad_certificate("a server's certificate has expired", "expired"),
    "cert-untrusted": bad_certificate("a server's certificate is not trusted", "untrusted", checks_may_differ=True),
    "cert-name": bad_certificate("a server's certificate is for another name", "misnamed"),
    "cert-all": of_going_live(
        "the checked name's certificate expires everywhere",
        unnoticed(
            give_first_name("expired"),
            hit=lambda habit: habit.name != NAME,
            for_others=Step(give_first_name("expired"), is_refused=True),
        ),
        layout=Layout(changes_certificates=True),
        undo=give_first_name("site"),
    ),
    "agent-roots": misled_agent("an agent lacks the root certificate", without_roots),
    "agent-clock": misled_agent("an agent's clock is a week behind", with_wrong_clock),
    "site-primary": Row("site lost: server and primary", (Step(power_off("server-mobile", "ns1"), MOBILE_MOVES),)),
    "site-replica": Row("site lost: server and replica", (Step(power_off("server-telecom", "ns2"), TELECOM_MOVES),)),
    "site-agent": Row(
        "site lost: server and agent", (Step(power_off("server-unicom", "agent-unicom"), {"unicom": "mobile"}),)
    ),
    "site-no-agents": Row(
        "site lost: server and replica, without agents",
        (Step(power_off("server-telecom", "ns2"), TELECOM_MOVES),),
        Layout(has_agents=False),
    ),
    "path": Row("a carrier loses a server", (Step(cut_from("unicom", "server-unicom"), {"unicom": "mobile"}),), PLAIN),
    "path-node": Row(
        "the same, while a node beside it still reaches it",
        (Step(cut_from("telecom", "server-telecom"), TELECOM_MOVES),),
    ),
    "path-primary": Row(
        "a carrier loses a server and the primary", (Step(cut_from("mobile", "server-mobile", "ns1"), MOBILE_MOVES),)
    ),
    "path-replica": Row(
        "it loses a server; its agent reaches only the replica",
        (Step(cut_from("mobile", "server-mobile"), MOBILE_MOVES),),
        before=cut_agent_from_primary,
    ),
    "two": Row(
        "two servers, one after the other",
        (
            Step(stop("server-mobile"), MOBILE_MOVES),
            Step(stop("server-telecom"), {"mobile": "unicom", "telecom": "unicom"}),
        ),
    ),
    "all": Row("all three servers, and back", (Step(stop(*ALL_SERVERS), None, is_hopeless=True), Step(repair, None))),
    "crowd": Row(
        "a server is powered off while 600 others hang",
        (Step(power_off("server-mobile"), MOBILE_MOVES),),
        Layout(has_hanging_servers=True),
    ),
    "cdn": Row("a CDN with changing IP addresses hangs", leave_cdn(hang(*ALL_SERVERS), *SERVERS), CDN),
    "cdn-carrier": Row("it hangs for one carrier", leave_cdn(hang("server-mobile"), "mobile"), CDN),
    "cdn-path": Row(
        "a carrier loses its path to the CDN",
        leave_cdn(lambda world, _: world.cut_from_cdn("mobile"), "mobile"),
        CDN,
    ),
    "cdn-no-agents": Row(
        "the CDN hangs for one carrier, without agents",
        leave_cdn(hang("server-mobile"), "mobile"),
        replace(CDN, has_agents=False),
    ),
    "drain": Row("drain --wait, then the server is powered off", (drain("ns1"),), undo=undrain),
    "drain-no-primary": Row(
        "the same while the primary of three nodes is off",
        (drain("ns2", accepted=(0, NODE_NOT_REACHED)),),
        Layout(node_count=3),
        before=power_off("ns1"),
        undo=undrain,
    ),
    "lost-check": Row("one check is lost", (Step(lose_check),)),
    "restart-agent": Row("an agent restarts", (restart("agent-mobile"),)),
    "restart-primary": Row("the primary restarts", (restart("ns1"),)),
    "restart-replica": Row("the replica restarts", (restart("ns2"),)),
    "uplink-primary": Row("the primary loses its uplink, and gets it back", lose_uplink("ns1")),
    "uplink-replica": Row("the replica loses its uplink, and gets it back", lose_uplink("ns2")),
    "uplink-flaps": Row("the primary's uplink comes and goes", (Step(flap_uplink),)),
    "off-loss": with_loss("a server is powered off", Step(power_off("server-mobile"), MOBILE_MOVES)),
    "site-loss": with_loss("site lost: server and replica", Step(power_off("server-telecom", "ns2"), TELECOM_MOVES)),
    "path-loss": with_loss("a carrier loses a server", Step(cut_from("telecom", "server-telecom"), TELECOM_MOVES)),
    "redirect": half_dead("a server redirects to a dead HTTPS site", answer_502, has_redirect=True, is_promised=True),
    "half-502": half_dead("a server answers 502 to every second request", lose_back_end("mobile")),
    "half-loss": half_dead("a server's uplink loses half of its packets", fill_uplink),
    "crash-loop": half_dead("a server is dead and well for 20 s in turn", crash_in_a_loop),
    "calm": at_30_seconds(
        "all servers work, but 5 % of the checks fail",
        Step(fail_some_checks, None, is_planned=True, seconds=CALM_SECONDS, counts_moves=True),
    ),
    "pauses": at_30_seconds(
        "a server pauses for 3 s, twice a minute",
        Step(pause_now_and_then, None, is_promised=False, seconds=PAUSES * PAUSE_PERIOD, counts_moves=True),
    ),
    "restart": at_30_seconds("a server restarts, without a drain", without_drains({0: "mobile"})),
    "deployment": at_30_seconds("all servers restart in turn, without drains", without_drains(SLOW_DEPLOYMENT)),
    "rollback": at_30_seconds(
        "a deployment, its rollback, then a server is off",
        Step(restart_servers(DEPLOYMENT, RESTART_SECONDS), None, is_promised=False, seconds=100),
        Step(power_off("server-telecom"), None, seconds=90, served_after=30),
        causes=len(DEPLOYMENT) + 1,
    ),
    "overload": at_30_seconds(
        "a failover overloads the next server",
        under_load(stop("server-mobile"), 90),
        under_load(repair, 180, served_after=60),
        causes=2 * len(SERVERS),  # each may be overloaded before and after the repair
    ),
    "rate-limit": at_30_seconds(
        "a server restarts behind a rate limit",
        Step(restart_server, MOBILE_MOVES, seconds=180, back_after=75),
        layout=replace(PLAIN, has_rate_limit=True),
        only_failed="mobile",
    ),
    "standby": at_30_seconds(
        "two are half dead; the third has another monitor",
        half_dead_servers(lose_back_end("mobile", "telecom"), HALF_DEAD_SECONDS, served_after=90),
        layout=replace(PLAIN, has_standby_monitor=True),
        causes=2,
    ),
}

PEER_GROUPS = {
    "dead": ("refuses", "off", "path"),
    "errors": ("redirect", "half-502"),
    "unsteady": ("half-loss", "crash-loop"),
    "restarts": ("restart", "deployment"),
    "calm": ("calm", "pauses"),
}
PEER_ROWS = [row for group in PEER_GROUPS.values() for row in group]
"""The rows for other name servers, unless others are chosen."""
