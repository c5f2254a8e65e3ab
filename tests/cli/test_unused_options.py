"""An option that has no effect is named."""

import pytest

from tests.cli.conftest import Run
from tests.support import given
from trunkline.client import Client


@pytest.mark.parametrize(
    ("command", "option"),
    [
        ("doctor --reopen no_backup", "--quick"),
        ("override a clear", "--for 2h"),
        ("log incidents 20260102-030405", "--since 1h"),
    ],
)
def test_an_option_without_an_effect_is_named(run: Run, gtm: Client, command: str, option: str) -> None:
    gtm.put(given.address("a"))
    assert "has no effect" not in run(*command.split()).stderr
    assert f"warning: {option.split()[0]} has no effect" in run(*command.split(), *option.split()).stderr
