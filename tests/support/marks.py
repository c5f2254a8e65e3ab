"""Marks that tests of several folders share."""

import pytest

LONG_RUN = (pytest.mark.slow, pytest.mark.repeated)
"""For the larger case of a test that also has a small one. The scheduled workflow runs it, and `.ci/run` does not."""
