"""What the rows do to the servers, the network and the agents. An action gets the world and the installation."""

import random
import signal
import socket
import time

from network import NAME, SERVERS

from tests.faults.testbed.clock import Clock, library
from tests.outages.ipv6 import take_address
from tests.outages.users import REQUESTS
from tests.outages.world import PATIENCE, ZONE, NotReadyError, wait_until

UPLINK_FLAPS = 6

HALF_DEAD_SECONDS = 240
"""For how long a server is half dead. It is long enough to see whether users are sent back to it."""

CRASH_SECONDS = 20
"""For how long a server that crashes in a loop is dead, and then well."""

PAUSE_SECONDS = 3
PAUSES = 8
PAUSE_PERIOD = 31
"""No multiple of an interval, so that the pauses meet the checks at different moments."""


def stop(*machines):
    def act(world, _):
        for machine in machines:
            world.programs[machine].stop()

    return act


def power_off(*machines):
    return lambda world, _: world.power_off(*machines)


def cut_from(carrier, *machines):
    return lambda world, _: world.cut([f"users-{carrier}", f"agent-{carrier}"], machines)


def hang(*machines):
    def act(world, _):
        for machine in machines:
            world.programs[machine].process.send_signal(signal.SIGSTOP)

    return act


def pause_now_and_then(world, _):
    server = world.programs["server-mobile"].process
    for _ in range(PAUSES):
        server.send_signal(signal.SIGSTOP)
        time.sleep(PAUSE_SECONDS)
        server.send_signal(signal.SIGCONT)
        time.sleep(PAUSE_PERIOD - PAUSE_SECONDS)


def answer_502(world, _):
    (world.folder / "server-mobile" / "broken").touch()


def answer_404(world, _):
    (world.folder / "server-mobile" / "missing").touch()


def break_name(name, *carriers):
    """The servers of these carriers answer 502 for that name."""

    def act(world, _):
        for carrier in carriers:
            (world.folder / f"server-{carrier}" / f"broken-{name}").touch()

    return act


def lose_ipv6(*machines):
    return lambda world, _: world.disconnect_ipv6(*machines)


def restart_with_certificate(kind):
    def act(world, _):
        world.install_certificate("server-mobile", kind)
        interrupt(world.programs["server-mobile"], 0)

    return act


def give_first_name(kind):
    """All servers get this certificate for the first name, without a restart."""

    def act(world, _):
        for machine in ALL_SERVERS:
            world.install_certificate(machine, kind, ["first.pem"])

    return act


def restart_agent(world, variables):
    agent = world.programs["agent-mobile"]
    agent.stop(signal.SIGTERM)
    agent.variables = variables
    agent.start()


def without_roots(world):
    return {"SSL_CERT_FILE": str(world.folder / "other-roots.pem")}


def with_wrong_clock(world):
    if not library():
        raise NotReadyError("this row needs libfaketime, which `make tools` installs")
    clock = Clock(world.folder / "clock")
    clock.set(-7 * 24 * 3600)
    return clock.environment


def take_ipv6_from_agent(world, installation):
    take_address(world.hosts["agent-mobile"])
    require_warnings_of_agent(installation)


def drop_ipv6_of_agent(world, installation):
    """To the nodes, this looks as if the whole carrier had lost its IPv6, so they record an incident."""
    world.disconnect_ipv6("agent-mobile")
    require_warnings_of_agent(installation)


def require_warnings_of_agent(installation):
    for command in (["doctor"], ["set", "domain", f"shop.{ZONE}/AAAA", "remark=new", "--dry-run"]):

        def tells(command=command):
            return "the agent mobile reaches no IPv6" in installation.command("ns2", *command, accepted=range(256))

        wait_until(tells, f"the warning of {command[0]}")


def lose_back_end(*carriers):
    """Other visitors come at random moments. Without them, two name servers would take turns once the users have
    left, and all checks of one of them would pass."""

    def act(world, _):
        for carrier in carriers:
            (world.folder / f"server-{carrier}" / "half-broken").touch()
        end = time.monotonic() + HALF_DEAD_SECONDS
        while time.monotonic() < end:
            with socket.create_connection((SERVERS[random.choice(carriers)], 80), PATIENCE) as connection:
                connection.sendall(REQUESTS[NAME])
                connection.recv(1500)
            time.sleep(random.uniform(0, 1 / len(carriers)))

    return act


def fail_some_checks(world, _):
    for carrier in SERVERS:
        (world.folder / f"server-{carrier}" / "unlucky-checks").touch()


def fill_uplink(world, _):
    world.lose_packets(50, "server-mobile")


def crash_in_a_loop(world, _):
    server = world.programs["server-mobile"]
    for _ in range(HALF_DEAD_SECONDS // (2 * CRASH_SECONDS)):
        interrupt(server, CRASH_SECONDS)
        time.sleep(CRASH_SECONDS)


def interrupt(server, seconds):
    server.stop()
    time.sleep(seconds)
    server.start()


def restart_servers(schedule, seconds):
    def act(world, _):
        start = time.monotonic()
        for second, carrier in schedule.items():
            time.sleep(max(start + second - time.monotonic(), 0))
            interrupt(world.programs[f"server-{carrier}"], seconds)

    return act


def restart_server(world, _):
    interrupt(world.programs["server-mobile"], 15)


def cut_agent_from_primary(world, _):
    world.cut(["agent-mobile"], ["ns1"])


def repair(world, _):
    world.repair()


def lose_check(world, _):
    world.lose_one_check("mobile")


def flap_uplink(world, _):
    """Each return falls into a check that began while the uplink was gone."""
    for _ in range(UPLINK_FLAPS):
        world.disconnect("ns1")
        time.sleep(5.5)
        world.repair()
        time.sleep(5)


def unicom_server(world):
    return SERVERS["unicom"] if world.is_plain else "unicom-1"


def undrain(world, installation):
    """The replica may still have to write the drain, and refuses writes until it has found the primary again.

    Each node's token is another user, so ending a drain from the primary needs a confirmation.
    """

    def is_undrained():
        installation.command("ns2", "undrain", unicom_server(world), "--yes", accepted=range(256))
        return installation.is_settled()

    wait_until(is_undrained, "the end of the drain")


ALL_SERVERS = [f"server-{carrier}" for carrier in SERVERS]
