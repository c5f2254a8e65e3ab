"""Lengthens the short time limits after which a node or a command continues without a result.

Otherwise a busy machine would decide whether an override is stored when its request returns, or Tab completes a
name. A test of such a limit sets its own.
"""

import pytest

from trunkline.__main__ import main

LONG_LIMIT = 15.0

SHORT_LIMITS = (
    "trunkline.cli.kinds.COMPLETION_TIMEOUT",
    "trunkline.control.diagnostics.probe.SELF_QUERY_TIMEOUT",
    "trunkline.control.doctor.QUICK_SEARCH_SECONDS",
    "trunkline.control.writes.submit.ORDERED_TIMEOUT",
    "trunkline.control.writes.submit.URGENT_TIMEOUT",
)

PATIENT_COMPLETION = f"import trunkline.cli.kinds; trunkline.cli.kinds.COMPLETION_TIMEOUT = {LONG_LIMIT}"
"""Python code for a new process, which must not load the modules of a node."""


def lengthen_limits(patch: pytest.MonkeyPatch) -> None:
    for name in SHORT_LIMITS:
        patch.setattr(name, LONG_LIMIT)


def patient_main() -> None:
    """The `entry` of a forked process."""
    lengthen_limits(pytest.MonkeyPatch())
    main()
