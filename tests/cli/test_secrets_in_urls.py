"""Passwords and tokens in URLs, and a token in place of a file, are not repeated in errors."""

import pytest
import typer

from tests.cli.conftest import Run
from trunkline.cli.node_address import read_token_file, read_url
from trunkline.replication.etcd.url import PASSWORD_VARIABLE, EtcdUrl
from trunkline.runtime.destinations import plain_http_warning, shown_url

SECRET = "s3cr3tmark"
URLS = [
    f"http://gtm:{SECRET}@127.0.0.1:1",
    f"http://{SECRET}@127.0.0.1:1/",
    f"http://127.0.0.1:1/?token={SECRET}",
    f"http://127.0.0.1:1/#{SECRET}@x",
]


@pytest.mark.parametrize("url", URLS)
def test_the_url_of_a_node(run: Run, url: str) -> None:
    assert shown_url(url).rstrip("/") == "http://127.0.0.1:1"
    ended = run("show", "--url", url)
    assert ended.exit_code == 7
    assert "no node answers at http://127.0.0.1:1" in ended.output
    assert SECRET not in ended.output + plain_http_warning([url.replace("127.0.0.1", "192.0.2.1")])


@pytest.mark.parametrize("text", [f"gtm:{SECRET}@127.0.0.1", f"ftp://gtm:{SECRET}@127.0.0.1", f"127.0.0.1?{SECRET}"])
def test_what_is_no_url_of_a_node(text: str) -> None:
    with pytest.raises(typer.BadParameter, match="is not a URL") as refused:
        read_url(text)
    assert SECRET not in str(refused.value)


@pytest.mark.parametrize(
    "url",
    [
        f"etcd://root:{SECRET}@127.0.0.1:2379/x",
        f"etcd://127.0.0.1:2379/x?password={SECRET}",
        f"redis://root:{SECRET}@127.0.0.1:1",
    ],
)
def test_the_url_of_etcd(url: str) -> None:
    with pytest.raises(ValueError, match=f"not an etcd URL .*set the password in {PASSWORD_VARIABLE}") as refused:
        EtcdUrl.parse(url)
    assert SECRET not in str(refused.value)


def test_a_token_in_place_of_its_file() -> None:
    with pytest.raises(typer.BadParameter, match="give its path, not the token") as refused:
        read_token_file(SECRET)
    assert SECRET not in str(refused.value)
