"""Stops servers of a site, and reads the problems, grids and messages that operators then get."""

from dataclasses import replace

from tests.impact.history.site import CARRIERS
from trunkline.alerts.compose import alerts_for
from trunkline.alerts.gate import MAX_WAIT, Gate
from trunkline.alerts.impacts import Situation
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.text import message_of_all
from trunkline.documents.contact_group import Event
from trunkline.health.events import StatusChange, StatusRecord
from trunkline.impact.problems.grid import GridMaker, LocationResult
from trunkline.impact.problems.object_problems import find_effects
from trunkline.node.status.problem_list import ProblemLister, ProblemSources


def stop(site, addresses):
    site.stop_servers(*addresses)
    site.run(30)


def problems(site, flapping=()):
    sources = ProblemSources(site.state, site.config, None, (), (), dict(flapping), open_incidents=site.record.open)
    return ProblemLister().list(sources).problems


def grid_of(site, problem):
    def results_of(name):
        return [LocationResult(line, (name, line) in site.broken, since=site.now) for line in CARRIERS]

    return GridMaker(site.state, {}, results_of).grid(problem, problem.addresses.__contains__)


def message_about(site, addresses, event=Event.ADDR_ALERT, language="en", has_news=True, **known):
    return message_of_all(alerts_about(site, addresses, event, has_news, **known), TextLimit(250, 32768), language)


def alerts_about(site, addresses, event=Event.ADDR_ALERT, has_news=True, **known):
    state = site.state
    situation = Situation(
        site.config,
        state.availability,
        effects=lambda names: find_effects(state.compiled, state.availability, names),
        news=site.news if has_news else None,
        **known,
    )
    changes = []
    for name in addresses:
        status = state.availability.addresses[name]
        record = StatusRecord(status.health, status.available, True, status.reason, at=site.now, lines=status.lines)
        changes.append(StatusChange(event, ("address", name), replace(record, held=name in situation.held)))
    gate = Gate()
    return alerts_for(changes, situation, gate, site.now) or alerts_for((), situation, gate, site.now + MAX_WAIT)
