"""The values of --dnstap."""

from pathlib import Path

import pytest
import typer

from trunkline.serve.dnstap_option import read_dnstap


def test_destinations_need_not_exist_and_paths_become_absolute() -> None:
    assert read_dnstap("") is None
    assert read_dnstap("unix:/missing/a:b") == ("unix", "/missing/a:b")
    assert read_dnstap("file:queries") == ("file", str(Path.cwd() / "queries"))
    assert read_dnstap("tcp:[0::1]:06000") == ("tcp", "[::1]:6000")


@pytest.mark.parametrize(
    ("text", "remedy"),
    [
        ("/run/dnstap/socket", "write unix:PATH, tcp:ADDRESS:PORT or file:PATH"),
        ("udp:127.0.0.1:6000", "write unix:PATH"),
        ("file:", "write unix:PATH"),
        ("file:/missing/", "add the name"),
        ("file:.", "add the name"),
        ("tcp:logs.example.com:6000", "write an IP address"),
        ("tcp:127.0.0.1:0", "needs a port"),
        ("unix:/" + "x" * 107, "at most 107 bytes"),
    ],
)
def test_what_can_never_work_is_refused_with_a_remedy(text: str, remedy: str) -> None:
    with pytest.raises(typer.BadParameter, match=remedy):
        read_dnstap(text)
