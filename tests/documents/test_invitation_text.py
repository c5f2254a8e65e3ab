"""An invitation survives being pasted, and a damaged one is refused with its cause."""

import textwrap
from dataclasses import replace

import pytest

from trunkline.documents.role import MemberRole
from trunkline.documents.values.invitation_text import InvitationText, read_invitation
from trunkline.errors import Unauthorized
from trunkline.reasons.reason import reason_of
from trunkline.reasons.shell import shell_word

URLS = ("https://192.0.2.1:8443", "https://[2001:db8::2]:8443")
INVITATION = InvitationText(MemberRole.AGENT, URLS, key_hash="ab" * 32, secret="0f" * 16)
WORD = INVITATION.encode()
PIECES = textwrap.wrap(WORD, 40, break_on_hyphens=False)


def test_an_invitation_needs_no_quotes_and_its_object_shows_no_secret() -> None:
    assert shell_word(WORD) == WORD
    assert INVITATION.secret not in repr(INVITATION)


@pytest.mark.parametrize(
    "text",
    [
        WORD,
        f"  sudo trunkline join {WORD}\n",
        f"'{WORD}'",
        f"“{WORD}”.",
        f"`{WORD}`",
        f'{{"invitation": "{WORD}", "name": "beijing"}}',
        "\r\n  ".join(PIECES),
        " \\\n".join(PIECES),
        "\n> ".join(PIECES),
        "\N{ZERO WIDTH SPACE}".join(PIECES),
        f"root@ctl1.example.com:~# cat invitation\n{WORD}root@ctl1.example.com:~# ",
        f"Please run on ctl2.example.com:\n{WORD}\nThanks\n\n> {WORD}",
        f"{WORD}\r\n".encode("utf-16").decode(errors="replace"),
    ],
)
def test_what_pasting_adds_is_ignored(text: str) -> None:
    assert read_invitation(text) == INVITATION


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("", "invitation_missing"),
        (WORD[3:], "invitation_missing"),
        ("tl1.", "invitation_damaged"),
        ("tl1.AAAAAA", "invitation_damaged"),
        (PIECES[0], "invitation_damaged"),
        (f"{WORD}\nsudo trunkline join {replace(INVITATION, secret='00' * 16).encode()}", "several_invitations"),
        (WORD.lower(), "invitation_damaged"),
        ("".join([PIECES[0], *PIECES[2:]]), "invitation_damaged"),
        (replace(INVITATION, urls=("http://192.0.2.1:8300",)).encode(), "invitation_damaged"),
        (WORD.replace("tl1.", "tl2."), "invitation_version"),
    ],
)
def test_another_text_is_refused_and_not_repeated(text: str, code: str) -> None:
    with pytest.raises(Unauthorized) as refusal:
        read_invitation(text)
    assert reason_of(refusal.value).code == code
    assert WORD[10:30] not in str(refusal.value)
