"""The console itself refuses a body that is too large, whatever the browser checks."""

from contextlib import closing
from http.client import HTTPConnection
from itertools import chain, repeat

import httpx
import pytest
from playwright.sync_api import Page, expect

from tests.console.conftest import Open
from tests.console.console_server import TutorialConsole

MIB = 1 << 20
ZONE_PAGE = "/zones/example.com"
FORM = {"Content-Type": "multipart/form-data; boundary=end"}
FORM_START = b'--end\r\nContent-Disposition: form-data; name="file"; filename="a.zone"\r\n\r\n'
FORM_END = b"\r\n--end--\r\n"


def upload_path(page: Page) -> str:
    elements = page.evaluate("Object.values(mounted_app.elements).map(element => element.props?.url)")
    (path,) = filter(None, elements)
    return str(path)


def status_of_upload(url: str, size: int) -> int:
    """Sends a file without saying its length."""
    content = chain([FORM_START], repeat(bytes(MIB), size // MIB), [bytes(size % MIB), FORM_END])
    return httpx.post(url, content=content, headers=FORM, timeout=60, trust_env=False).status_code


@pytest.mark.parametrize(("path", "size"), [(ZONE_PAGE, 66 * MIB), ("/lines", 1026 * MIB)])
def test_an_upload_that_announces_too_much_is_refused_before_it_is_sent(
    open_page: Open, console: TutorialConsole, path: str, size: int
) -> None:
    page = open_page(path)
    with closing(HTTPConnection(console.url.removeprefix("http://"), timeout=20)) as connection:
        connection.request("POST", upload_path(page), headers={**FORM, "Content-Length": str(size)})
        assert connection.getresponse().status == 413


@pytest.mark.parametrize(("path", "status"), [(ZONE_PAGE, 413), ("/lines", 200)])
def test_each_upload_has_the_limit_of_its_button(
    open_page: Open, console: TutorialConsole, path: str, status: int
) -> None:
    page = open_page(path)
    assert status_of_upload(console.url + upload_path(page), 66 * MIB) == status


def test_a_file_with_one_byte_too_many_is_not_read(open_page: Open, console: TutorialConsole) -> None:
    page = open_page(ZONE_PAGE)
    status_of_upload(console.url + upload_path(page), 64 * MIB + 1)
    expect(page.get_by_text("The file is too large. The maximum is 64 MB.")).to_be_visible()


def test_the_login_takes_no_large_body(console: TutorialConsole) -> None:
    assert status_of_upload(f"{console.url}/session", 2 * MIB) == 413
