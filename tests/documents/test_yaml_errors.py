"""Broken YAML: the line, the character that it breaks at, and what to write instead."""

import pytest

from trunkline.documents.reading.yaml_text import read_yaml
from trunkline.errors import DocumentError

BROKEN = [
    ("a:\n  - name: *.example.com\n", 2, "* at the start of an unquoted value", 'quote "*.example.com"'),
    ("a: [{name: *.example.com, b: 1}]\n", 1, "* at the start of an unquoted value", 'quote "*.example.com"'),
    ("a:\n  - {name: @, type: NS}\n", 2, "@ at the start of an unquoted value", 'quote "@"'),
    ("```yaml\na: 1\n```\n", 1, "``` belongs to the page", "delete the lines"),
    ("a: 1\n```\n", 2, "``` belongs to the page", "delete the lines"),
    ("a: %x\n", 1, "% at the start", 'quote "%x"'),
    ("a:\n\t- name: x\n", 2, "a tab character", "indent with spaces"),
    ("a:\n  b: 1\n\tc: 1\n", 3, "a tab character", "indent with spaces"),
    ("a: \\# 1 00: b\n", 1, "a colon followed by a space", "put the value in quotes"),
    ('a: "v=DKIM1\\; k=rsa"\n', 1, "\\; is not a valid escape inside double quotes in YAML", "single quotes"),
    ('a: "x\nb: 1\n', 1, 'this " is not closed', "quotes"),
    ("a: [1, 2\nb: 3\n", 1, "this [ is not closed", "brackets"),
    ("a: {b: 1", 1, "this { is not closed", "brackets"),
    ("a: [\n", 2, "a bracket is not closed", "brackets"),
    ("a:\n  b\n  c: 1", 3, "", ""),
    ("a: 'it's'\n", 1, "text follows the closing '", "double quotes"),
    ("a:\n  b: 1\n c: 2\n", 3, "the indentation of this line matches no line above", "equally"),
    ("a: 1\nb: \x07\n", 2, "the control character U+0007 is not allowed", "delete it"),
]


@pytest.mark.parametrize(("text", "line", "message", "remedy"), BROKEN)
def test_yaml_errors_name_the_character_and_a_remedy(text: str, line: int, message: str, remedy: str) -> None:
    with pytest.raises(DocumentError) as caught:
        read_yaml("gtm.yaml", text)
    (problem,) = caught.value.problems
    assert problem.place == f"gtm.yaml:{line}"
    assert message in problem.message
    assert remedy in problem.remedy
