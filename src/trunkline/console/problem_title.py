"""Divides what the node says about a problem into a short title, and the sentences below it."""

from typing import Any, NamedTuple

from trunkline.console.i18n import Translator
from trunkline.reasons.catalogue import TEXTS
from trunkline.reasons.reason import Reason, several


class Titled(NamedTuple):
    """All but the title may be empty."""

    title: str
    outcome: str
    cause: str
    remedy: str = ""


def titled_summary(t: Translator, summary: Reason) -> Titled:
    """The templates of a summary say where its title ends, and which causes stand apart."""
    short, causes = _without_causes(t.retitled(summary))
    title, outcome = t.title_and_outcome(short)
    return Titled(title, outcome, _cause_text(t, causes), t.remedy(short))


def titled_failure(t: Translator, failure: Reason) -> Titled:
    """What has failed is the title, and the results of the checks are the cause."""
    parts = dict(failure.parameters)["reasons"] if failure.code == "several" else (failure,)
    names_incident = any(code.startswith("cause_") for code in parts[0].codes)
    if names_incident:  # the other parts are results of checks
        return Titled(t.sentence(parts[0]), "", _cause_text(t, list(parts[1:])))
    short, causes = _without_causes(failure)
    return Titled(t.sentence(short), "", _cause_text(t, causes))


def _cause_text(t: Translator, causes: list[Reason]) -> str:
    if all(cause.code == "up_for" for cause in causes):  # where a server works explains no failure
        return ""
    return t.reason(several([*dict.fromkeys(causes)]))


def _without_causes(reason: Reason) -> tuple[Reason, list[Reason]]:
    """The reason without the causes that stand apart, and those causes."""
    causes: list[Reason] = []

    def shortened(value: Any) -> Any:
        if isinstance(value, tuple):
            return tuple(map(shortened, value))
        if not isinstance(value, Reason):
            return value
        parameters = dict(value.parameters)
        if TEXTS[value.code].cause_apart and isinstance(parameters.get("cause"), Reason):
            causes.append(parameters.pop("cause"))
        return Reason(value.code, **{name: shortened(inner) for name, inner in parameters.items()})

    return shortened(reason), causes
