"""Words in the commands that messages suggest."""

import shlex

import pytest

from trunkline.reasons.shell import shell_word


@pytest.mark.parametrize("text", ["", "web-1", "two words", "it's", "back\\slash", "$HOME", "上海 电信"])
def test_a_shell_reads_a_quoted_text_as_that_one_word(text: str) -> None:
    assert shlex.split(shell_word(text)) == [text]
