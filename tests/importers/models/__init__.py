import pytest

MORE_SEEDS = (pytest.mark.slow, pytest.mark.repeated)
