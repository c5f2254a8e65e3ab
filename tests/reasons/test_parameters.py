"""Every reason is made with the parameters of its text. `make check` runs these tests."""

import ast
from pathlib import Path

import pytest

import trunkline
from tests.support import forked
from tests.support.checked_reasons import mistake_in, take_mistakes
from tests.support.waiting import TIMEOUT
from trunkline.reasons.reason import Reason

SOURCE = Path(trunkline.__file__).parent


def reasons_in(source):
    """The line, the code and the names of the parameters of each `Reason("code", name=…)`."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "Reason":
            code = node.args[0]
            choices = [code.body, code.orelse] if isinstance(code, ast.IfExp) else [code]
            names = frozenset(keyword.arg for keyword in node.keywords if keyword.arg)
            yield from ((node.lineno, choice.value, names) for choice in choices if isinstance(choice, ast.Constant))


def mistakes_in(source):
    mistakes = ((line, mistake_in(code, *names)) for line, code, names in reasons_in(source))
    return [f"{line}: {mistake}" for line, mistake in mistakes if mistake]


@pytest.mark.slow
@pytest.mark.long_form  # `make check` runs it too
def test_the_source_makes_no_wrong_reason():
    sources = {path.relative_to(SOURCE): path.read_text() for path in SOURCE.rglob("*.py")}
    with_reasons = {path: source for path, source in sources.items() if "Reason(" in source}
    assert len(with_reasons) > 50
    assert [f"{path}:{mistake}" for path, source in with_reasons.items() for mistake in mistakes_in(source)] == []


@pytest.mark.parametrize(
    ("source", "mistakes"),
    [
        ('Reason("no_answer", seconds=3)', []),
        ('Reason("no_answer", secnds=3)', ["1: the reason no_answer lacks seconds"]),
        ('Reason("no_answer", seconds=3, port=53)', ["1: the text of the reason no_answer has no port"]),
        ('Reason("refused" if closed else "no_anwser")', ["1: the reason no_anwser has no text"]),
    ],
)
def test_a_wrong_reason_in_the_source_is_found(source, mistakes):
    assert mistakes_in(source) == mistakes


def make_wrong_reason():
    parameters = {"secnds": 3}
    Reason("no_answer", **parameters)


def make_wrong_reason_in_another_process():
    assert forked.run([], {}, TIMEOUT, entry=make_wrong_reason).returncode == 0


@pytest.mark.parametrize("make", [make_wrong_reason, make_wrong_reason_in_another_process])
def test_a_wrong_reason_that_a_test_creates_is_found(make):
    make()
    assert "the reason no_answer lacks seconds" in take_mistakes()
