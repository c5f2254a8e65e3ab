"""The password that is sent is the one in the URL, or the URL is refused with the right spelling."""

import string
from urllib.parse import quote

import pytest

from trunkline.alerts.channels import url_problem
from trunkline.alerts.send import error_of, plugin_of

FORMS = {
    "mail": "mailto://gtm:{}@127.0.0.1:2525?from=gtm%40example.com&to=ops%40example.com",
    "mail with an address as user": "mailto://gtm%40example.com:{}@mail.example.com?to=ops@example.com",
    "mail with an unquoted address as user": "mailto://gtm@example.com:{}@mail.example.com?to=ops%40example.com",
    "mail with a field": "mailto://127.0.0.1:2525?user=gtm&pass={}&from=gtm%40example.com&to=ops%40example.com",
    "a webhook": "json://gtm:{}@127.0.0.1:2525/hook",
    "another service": "ntfys://gtm:{}@ntfy.example.com/topic",
}
SPECIAL = f"{string.punctuation} é"


@pytest.mark.slow_cases
@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("around", ["ab{}cd", "12{}zz", "{}x", "x{}"])
def test_special_characters_in_a_password_are_sent_or_refused(form: str, around: str) -> None:
    for character in SPECIAL:
        password = around.format(character)
        url = FORMS[form].format(password)
        problem = url_problem(url)
        assert problem or getattr(plugin_of(url), "password", None) == password, url
        assert password not in str(problem)


@pytest.mark.parametrize("form", ["mail", "mail with an address as user", "a webhook", "another service"])
def test_encoded_characters_are_always_accepted(form: str) -> None:
    for character in SPECIAL:
        password = f"12{character}34"
        url = FORMS[form].format(quote(password, safe=""))
        assert url_problem(url) is None, url
        assert getattr(plugin_of(url), "password", None) == password, url


@pytest.mark.parametrize(
    ("form", "password", "remedy"),
    [
        ("mail", "a#b", "write # as %23"),
        ("mail", "12?34", "write ? as %3F"),
        ("mail", "a/b", "write / as %2F"),
        ("mail", "a:b@c", "write : as %3A and @ as %40"),
        ("mail", "a%b2c", "write % as %25"),
        ("mail with a field", "12;34", "write ; as %3B"),
        ("mail with a field", "12&34", "write & as %26"),
        ("mail with an unquoted address as user", "x", "write @ as %40"),
    ],
)
def test_the_right_spelling_is_named(form: str, password: str, remedy: str) -> None:
    url = FORMS[form].format(password)
    problem = url_problem(url)
    assert problem is not None
    assert problem.parts == ("contains special characters in the user name or password", remedy)
    assert error_of(url, lambda limit: pytest.fail("sent"), "info")


@pytest.mark.parametrize(
    "url",
    [
        "tgram://123456789:abcdefg_hijklmnop/@channel",
        "mailto://mail:25/ops@example.com?from=gtm%40example.com",
        "mailto://mail.example.com?from=gtm@example.com&to=ops@example.com",
        "rocket://user:password@hostname/#Channel",
        "json://hook:8080/a@b",
    ],
)
def test_special_characters_elsewhere_are_no_problem(url: str) -> None:
    assert url_problem(url) is None


@pytest.mark.parametrize(
    "url",
    [
        "mailto://127.0.0.1:2525?from=gtm@example.com&to=a@example.com;b@example.com",
        "json://127.0.0.1:2525/hook?-token=a;b&-x=y",
    ],
)
def test_a_semicolon_does_not_cut_off_recipients_or_tokens(url: str) -> None:
    assert str(url_problem(url)).endswith("write ; as %3B)")
    assert url_problem(url.replace(";", "%3B")) is None
    assert url_problem(url.replace(";", "&-other=")) is None


def test_a_mail_server_is_required() -> None:
    assert str(url_problem("mailto://?from=gtm%40example.com&to=ops%40example.com")).startswith(
        "is not a complete mailto"
    )
