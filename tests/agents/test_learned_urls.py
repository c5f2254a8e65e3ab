"""An agent sends its token only over connections that are as protected as those it was given."""

import pytest

from trunkline.agents.learned_urls import UrlRules
from trunkline.runtime.destinations import Destinations, read_networks

TLS = "https://ns1.example.com:8443"
PLAIN = "http://192.0.2.1:8300"
LOOPBACK = "http://127.0.0.1:8300"
PRIVATE = "http://10.0.0.1:8300"
PUBLIC = "http://11.0.0.1:8300"
NAMED = "http://ns2.example.com:8300"
SOCKET = "unix:/run/trunkline/api.sock"


@pytest.mark.parametrize(
    ("named_by", "url", "is_used"),
    [
        (TLS, "https://ns2.example.com:8443", True),
        (PLAIN, TLS, True),
        (LOOPBACK, TLS, True),
        (PLAIN, "http://192.0.2.2:8300", True),
        (LOOPBACK, "http://127.0.0.1:8301", True),
        (SOCKET, TLS, True),
        (SOCKET, "unix:/run/other/api.sock", True),
        (LOOPBACK, SOCKET, True),
        (PRIVATE, "http://[fd00::2]:8300", True),
        (PUBLIC, NAMED, True),
        (NAMED, PRIVATE, True),
        (SOCKET, LOOPBACK, False),
        (PRIVATE, PUBLIC, False),
        (PRIVATE, "http://[::ffff:11.0.0.1]:8300", False),
        (PRIVATE, NAMED, False),
        (TLS, PLAIN, False),
        (LOOPBACK, PLAIN, False),
        (PLAIN, LOOPBACK, False),
        (TLS, "https://localhost:8443", False),
        (TLS, "unix:/run/trunkline/api.sock", False),
        (PLAIN, "ftp://192.0.2.2", False),
        (TLS, "https://198.51.100.1:8443", False),
    ],
)
def test_which_urls_are_used(named_by: str, url: str, is_used: bool) -> None:
    rules = UrlRules(Destinations(denied=read_networks("198.51.100.0/24")))
    assert (not rules.objection(url, named_by)) is is_used


def test_token_of_the_state_folder_stays_on_the_machine() -> None:
    assert "--token-file" in UrlRules(is_token_local=True).objection(TLS, LOOPBACK)
