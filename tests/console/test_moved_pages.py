"""The addresses of earlier versions lead to the present pages, with their parameters."""

from __future__ import annotations

import httpx
import pytest

from tests.console.console_server import TutorialConsole
from tests.support.waiting import TIMEOUT


@pytest.mark.parametrize(
    ("former", "present"),
    [
        ("/explain?name=a.example.com&from=::1", "/probe?name=a.example.com&from=%3A%3A1&view=explain"),
        ("/simulate?address=a%26b,c&view=list", "/weak-points?address=a%26b%2Cc&view=simulate"),
        ("/settings?part=places", "/nodes"),
        ("/settings?part=nodes", "/settings?part=general"),
        ("/settings?part=channels", "/contacts"),
        ("/history?sought=web", "/events?sought=web&log=writes"),
        ("/alerts", "/events?log=alerts"),
        ("/health?address=a b", "/addresses/a%20b"),
    ],
)
def test_a_former_address_is_redirected(shared_console: TutorialConsole, former: str, present: str) -> None:
    response = httpx.get(shared_console.url + former, trust_env=False, verify=False, timeout=TIMEOUT)
    assert (response.status_code, response.headers["location"]) == (307, present)
