"""Finds what is wrong with a site although its checks pass, so that no alert announces a recovery."""

from __future__ import annotations

from collections.abc import Iterable

from trunkline.documents.config import Config
from trunkline.health.observation import Report
from trunkline.health.web.symptoms import Baselines, Symptom
from trunkline.health.web.unexpected_status import passed_status
from trunkline.health.web.visits import visit_of
from trunkline.impact.trial.responses import Response
from trunkline.reasons.reason import Reason, several


def fault_in_passes(reports: Iterable[Report], config: Config, baselines: Baselines) -> Reason | None:
    """The 4xx status or the refused certificate, if all passed web checks among these reports have one."""
    found = [_faults_of(report, config, baselines) for report in reports if passed_status(report.reason)]
    return several(found[0]) if found and all(found) else None


def _faults_of(report: Report, config: Config, baselines: Baselines) -> tuple[Reason, ...]:
    """A private authority is no fault, nor is a flaw that operators have accepted."""
    response = Response.of_check(config.monitors[report.task.monitor], report.reason, passes=True)
    visit = visit_of(report, config)
    refusals = (flaw for flaw in response.refusals or () if baselines.is_fault(visit, Symptom.of_flaw(flaw)))
    return response._replace(refusals=tuple(refusals)).faults
