"""How tests of several folders tell the long form from the short one."""

import os

import pytest

LONG_RUN = (pytest.mark.slow, pytest.mark.long_form)
"""For the larger case of a test that also has a small one. The scheduled workflow runs it, and `.ci/run` does not."""

SKIP_TRANSLATIONS = os.environ.get("SKIP_TRANSLATIONS") == "true"
"""The workflows set it for pull requests, whose authors need not write Chinese."""


def runs(count: int) -> int:
    """The number of examples or seeds for a property: `count` in the long form of `make test-all`, or else a third."""
    return count if os.environ.get("LONG_RUNS") else count // 3
