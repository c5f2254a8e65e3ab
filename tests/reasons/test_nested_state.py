"""The parameter `state` is usually a word, but in the warnings about orders it is a reason."""

from trunkline.console.i18n import Translator
from trunkline.reasons.reason import Reason, read_reason


def test_a_state_that_is_a_reason_is_read_and_translated():
    warning = Reason("site_order_inherited", site="东京", state=Reason("server_is_out"))
    assert read_reason(warning.as_json(), "") == warning
    assert not any(map(str.isascii, Translator("zh").reason(warning).replace(" ", "")))
