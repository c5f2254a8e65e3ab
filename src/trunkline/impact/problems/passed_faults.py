"""Finds what is wrong with a site although its checks pass, so that no alert announces a recovery."""

from __future__ import annotations

from collections.abc import Iterable

from trunkline.documents.config import Config
from trunkline.health.observation import Report
from trunkline.health.web.response import Response
from trunkline.health.web.symptoms import Baselines, Symptom
from trunkline.health.web.visits import visit_of
from trunkline.reasons.reason import Reason, several


def fault_in_passes(reports: Iterable[Report], config: Config, baselines: Baselines) -> Reason | None:
    """The 4xx status or the refused certificate, if all passed web checks among these reports have one."""
    found = []
    for report in reports:
        if response := Response.of_pass(config.monitors[report.task.monitor], report.reason):
            visit = visit_of(report, config)
            flaws = (flaw for flaw in response.flaws if baselines.is_fault(visit, Symptom.of_flaw(flaw)))
            found += [response._replace(flaws=tuple(flaws)).faults] if response.status else []
    return several(found[0]) if found and all(found) else None
