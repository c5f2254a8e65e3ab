"""Health by line with real packets: random combinations of broken paths between three carriers, at two nodes."""

import argparse
import random
import sys
import time

from namespaces import NoNamespacesError
from network import NETWORKS_PER_CARRIER, QUERY_RATE, running

from tests.support.three_carriers import CARRIERS, broken_paths, expected, reached

LIMIT = 3.0
"""Seconds until every answer must be right."""

WATCHED = 3.2
"""Seconds for which answers are watched after a change."""

EXPIRED = 5.5
"""Seconds after which the reports of a silent location have expired, and the next report of another one has come."""

COUNTED = 120.0
"""Seconds within which spill-over must know the demand. It needs about ten. But the engine restarts the counters of a
name whose lines change, and if that loses the first queries, the rate is too low until a whole window has passed."""

TOLERANCE = 10
"""Points by which the share among a few hundred networks may differ from the published share."""


def answers(network):
    return {(carrier, node): network.answer(carrier, node) for carrier in CARRIERS for node in network.nodes}


def change(network, broken):
    """Returns the seconds after which all answers were right and stayed so, and what went wrong."""
    before = network.broken
    wanted = {carrier: expected(carrier, broken) for carrier in CARRIERS}
    unmoved = [carrier for carrier in CARRIERS if reached(carrier, before) and reached(carrier, broken)]
    unmoved = [carrier for carrier in unmoved if expected(carrier, before) == wanted[carrier]]
    network.set_broken(broken)
    began = time.monotonic()
    right_since = None
    problems = set()
    while (elapsed := time.monotonic() - began) < WATCHED:
        wrong = {key: answer for key, answer in answers(network).items() if answer != wanted[key[0]]}
        problems |= {
            f"{carrier} moved to {sorted(answer)} at {node}"
            for (carrier, node), answer in wrong.items()
            if carrier in unmoved
        }
        if wrong:
            right_since = None
        elif right_since is None:
            right_since = time.monotonic() - began
        if elapsed > LIMIT:
            problems |= {
                f"{carrier} still gets {sorted(answer)} at {node}" for (carrier, node), answer in wrong.items()
            }
        time.sleep(0.02)
    if right_since is not None and right_since > LIMIT:
        problems.add(f"right only after {right_since:.2f} s")
    return right_since or 0.0, sorted(problems)


def silent_location(network):
    """Mobile's location does not reach its server, and then no node either: its users stay away from it."""
    problems = change(network, {("mobile", "mobile")})[1]
    with network.silenced("mobile"):
        time.sleep(EXPIRED)
        wrong = {key: answer for key, answer in answers(network).items() if answer != expected(key[0], network.broken)}
        problems += [f"silent: {key} gets {sorted(answer)}" for key, answer in wrong.items()]
    return problems


def published_shares(network):
    (domain,) = network.client.statuses("access_domain")
    return {share.address.removeprefix("server-"): share.percent for row in domain.answers for share in row.shares}


def is_true_within(seconds, condition):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.2)
    return True


def spill_over(network):
    """Mobile's users lose their server, and do not all fit on Telecom's. Returns their shares and what went wrong."""

    def is_forecast():
        return any(change.shares_after for change in network.client.simulate(["server-mobile"]).answers)

    def is_answered():
        published = published_shares(network)
        answered = network.traffic.percentages("mobile")
        if not published.keys() == answered.keys() == {"telecom", "unicom"}:
            return False
        return abs(published["telecom"] - answered["telecom"]) <= TOLERANCE

    network.set_spill_over(is_on=True)
    problems = [] if is_true_within(COUNTED, is_forecast) else ["simulate forecasts no shares"]
    network.set_broken({("mobile", "mobile")})
    if not is_true_within(LIMIT + NETWORKS_PER_CARRIER / QUERY_RATE, is_answered):
        problems.append(f"the published shares are {published_shares(network)}")
    own_lines = ("telecom", "unicom")
    problems += [f"{carrier} moved" for carrier in own_lines if network.traffic.percentages(carrier) != {carrier: 100}]
    shares = network.traffic.percentages("mobile")
    network.traffic.stop()
    network.set_spill_over(is_on=False)
    network.set_broken(())
    if not is_true_within(LIMIT, lambda: all(answer == {carrier} for (carrier, _), answer in answers(network).items())):
        problems.append("Mobile's users do not return")
    return shares, problems


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--samples", type=int, default=50)
    parser.add_argument("--seed", type=int, default=0)
    options = parser.parse_args()
    seed = options.seed or random.randrange(1, 1_000_000)
    slowest = 0.0
    failed = 0
    with running(nodes=2) as network:
        shares, spill_problems = spill_over(network)
        print(f"spill-over of Mobile's users, {shares}: {'; '.join(spill_problems) or 'ok'}", flush=True)
        cut_off = 0b111  # the location on Mobile reaches no server
        for number in (cut_off, *random.Random(seed).sample(range(512), options.samples)):
            seconds, problems = change(network, broken_paths(number))
            slowest = max(slowest, seconds)
            failed = failed + bool(problems)
            print(f"{number:09b}  {seconds:.2f} s  {'; '.join(problems) or 'ok'}", flush=True)
        problems = silent_location(network)
        print(f"a silent location: {'; '.join(problems) or 'ok'}")
    print(f"seed {seed}: {failed} of {options.samples + 1} failed; slowest {slowest:.2f} s, limit {LIMIT:g} s")
    return 1 if failed or problems or spill_problems else 0


try:
    sys.exit(main())
except NoNamespacesError as error:
    print(f"NOT TESTED: health by line with real packets, because {error}")
