"""Runs rows one after the other in one installation, in a process with its own network."""

import json
import random
import shutil
import signal
import subprocess
import time
from collections import defaultdict
from contextlib import ExitStack, suppress
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.outages.incidents import are_all_over, are_all_resolved, incident_problems
from tests.outages.installation import Installation
from tests.outages.judge import Outcome, judge, judge_alert
from tests.outages.messages import alert_problems, blame_problems, count_problems, messages_since
from tests.outages.peers import PEERS, Peer
from tests.outages.rows import ROWS, Step
from tests.outages.users import start_users
from tests.outages.world import NotReadyError, World, wait_until

LOGS = Path("build/outages")
"""The logs of the programs are copied there after a row with problems."""

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)

WORLD_FEATURES = ("is_plain", "has_cdn", "has_redirect", "has_rate_limit", "changes_certificates", "sharing_names")

WATCHED_BEYOND = 5
"""Seconds for which users are watched after the promised time."""

RECOVERY_TIME = 300
"""Seconds after a repair within which the name servers must use all servers again."""


@dataclass(frozen=True)
class Run:
    """The seed decides the ages of the caches, and the moment of the failure between two checks."""

    row: str
    within: int
    seed: int
    judges_incidents: bool = False


def interrupt(*_):
    """Ignores further signals, which would end the cleaning up and leave programs running."""
    for number in STOP_SIGNALS:
        signal.signal(number, signal.SIG_IGN)
    raise KeyboardInterrupt


def run_batch(runs, subject, setup_turn, results):
    """Sends an outcome for each run, until a new installation is needed. `subject` is a peer or `Programs`.

    Setting up needs much CPU time, so only the holder of `setup_turn` does it.
    """
    layout = layout_of(runs[0], subject)
    with suppress(KeyboardInterrupt), TemporaryDirectory(prefix="outages-") as folder, ExitStack() as stack:
        installation = None
        for run in runs:
            outcome = Outcome()
            try:
                if installation is None:
                    with setup_turn:
                        features = {name: getattr(layout, name) for name in WORLD_FEATURES}
                        world = World(Path(folder), stack, layout.node_count, **features)
                        installation = _install(world, layout, run.within, subject)
                    wait_until(installation.is_settled, "the first checks")
                installation.forget_failures()
                _measure(run, world, installation, outcome)
            except (NotReadyError, OSError, subprocess.SubprocessError) as error:
                outcome.problems.append(str(error))
                _report(run, subject, outcome, Path(folder), results)
                return
            _report(run, subject, outcome, Path(folder), results)
            if subject in PEERS:
                return  # a new one starts sooner than gdnsd takes a server back
            if _may_flap(run):
                return  # its next failure would continue the incident


def layout_of(run, subject):
    """It is plain if the subject cannot have the installation of Going live, and for a promise of 10 s, whose 60 TLS
    handshakes a second would keep two slow cores busy."""
    layout = ROWS[run.row].layout
    can_go_live = subject not in PEERS and run.within >= 30 and subject.has_named_servers
    return layout if can_go_live else replace(layout, is_plain=True)


def _may_flap(run):
    return run.judges_incidents and any(step.seconds for step in ROWS[run.row].steps)


def _install(world, layout, within, subject):
    if subject in PEERS:
        return PEERS[subject](world, within)
    return Installation(world, layout, within, subject)


def _measure(run, world, installation, outcome):
    row = ROWS[run.row]
    chance = random.Random(f"Run(row={run.row!r}, within={run.within}, seed={run.seed})")
    ttl = installation.ttl()
    may_flap = _may_flap(run)
    if may_flap:
        installation.detect_flapping(is_on=True)
    if row.before:
        row.before(world, installation)
    with ExitStack() as stack:
        users = world.users = start_users(world, stack, ttl, chance)
        wait_until(lambda: all(user.is_at_home(since=0) for user in users), "the first pages")
        time.sleep(chance.uniform(0, run.within / 6))
        world.alerts.clear()
        moves = {}
        failures = []
        began = time.time()
        processes = {node: world.programs[node].process for node in world.nodes if node in world.programs}
        for step in row.steps:
            start = time.monotonic()
            step.act(world, installation)
            if step.seconds:
                visits = _watch(users, start, max(start + step.seconds - time.monotonic(), 0))
            else:
                visits = _watch(users, start, run.within + WATCHED_BEYOND + step.longer_by)
            _log_failures(world.folder, run, visits, start)
            hit = [visit for user, visit in zip(users, visits, strict=True) if step.hit(user.habit)]
            spared = [visit for user, visit in zip(users, visits, strict=True) if not step.hit(user.habit)]
            outcome.add(judge(step, moves, hit, start, run.within))
            outcome.add(judge(step.for_others or Step(step.act), {}, spared, start, run.within))
            if step.critical_for:
                outcome.add(judge_alert(step.critical_for, world.alerts, start))
            if not (failures and moves is None):  # after a hopeless step, users still suffer from that
                failures.append(defaultdict(list))
            _note_failed_requests(visits, failures[-1])
            moves = step.moves
        if isinstance(installation, Peer):
            return
        outcome.alerts = [message["title"].removeprefix("trunkline: ") for message in world.alerts]
        world.repair()
        if row.undo:
            row.undo(world, installation)
        wait_until(installation.is_settled, "the recovery", RECOVERY_TIME)
        settled = time.monotonic()
        wait_until(lambda: all(user.is_at_home(since=settled) for user in users), "the users' return")
    if not run.judges_incidents or outcome.moved:
        return
    running = [node for node, process in processes.items() if process.poll() is None]
    failures = [*filter(None, failures)]
    is_promised = all(step.is_promised for step in row.steps)

    def read_incidents():
        return {node: [one for one in installation.incidents(node) if one["detected"] >= began] for node in running}

    with suppress(NotReadyError):
        wait_until(lambda: are_all_resolved(world.alerts), "the alerts about the recovery")
        if is_promised:  # users who have not moved are served again before the nodes notice the repair
            wait_until(lambda: are_all_over(read_incidents()), "the end of the incidents", run.within)
    incidents = read_incidents()
    (world.folder / "incidents.log").write_text(json.dumps(incidents, indent=1))
    messages = messages_since(world.alerts, began)
    if may_flap:
        installation.detect_flapping(is_on=False)
    outcome.alerts = [message["title"].removeprefix("trunkline: ") for message in messages]
    outcome.incidents = max(map(len, incidents.values()), default=0)
    causes = row.causes or max(1, len(failures))
    is_half_dead = any(step.is_half_dead for step in row.steps)
    outcome.problems += count_problems(messages, causes, len(world.nodes), is_half_dead=is_half_dead)
    if row.only_failed:
        outcome.problems += blame_problems(messages, row.only_failed)
    if is_promised:
        outcome.problems += _incident_problems(incidents, failures, messages, world.names, row)
    elif not messages:
        outcome.problems.append("there is no alert")


def _note_failed_requests(visits, by_carrier):
    clock_offset = time.time() - time.monotonic()
    for carrier, requests in visits:
        for request in requests:
            if not request.is_served:
                by_carrier[carrier].append(request.start + clock_offset)


def _incident_problems(incidents_by_node, failures, messages, names, row):
    """What is wrong with the incidents at the nodes that ran all the time, and with their alerts."""
    problems = []
    for node, incidents in incidents_by_node.items():
        problems += [f"{node}: {problem}" for problem in incident_problems(failures, incidents[::-1])]
    if failures:
        problems += alert_problems(messages, names, may_be_unproven=row.checks_may_differ)
    return problems


def _watch(users, start, seconds):
    """The carrier of each user, and the requests from `start` until so many seconds from now."""
    time.sleep(seconds)
    end = time.monotonic()

    def have_ended():
        return all(request.is_served is not None for user in users for request in user.requests if request.start < end)

    wait_until(have_ended, "the last requests")
    return [(user.carrier, user.between(start, end)) for user in users]


def _log_failures(folder, run, visits, start):
    with (folder / "users.log").open("a") as log:
        print(f"{run}, a step that ended at {time.strftime('%X', time.gmtime())} UTC", file=log)
        for number, (carrier, requests) in enumerate(visits):
            for request in requests:
                if not request.is_served:
                    cause = f"no page from {', '.join(request.servers)}" if request.servers else "no address"
                    print(f"user {number} on {carrier}, after {request.start - start:.1f} s: {cause}", file=log)


def _report(run, subject, outcome, folder, results):
    if outcome.problems:
        target = LOGS / (subject if subject in PEERS else "") / f"{run.row}-{run.within}s-{run.seed}"
        target.mkdir(parents=True, exist_ok=True)
        for log in folder.glob("*.log"):
            shutil.copy(log, target)
    results.send(outcome)
