"""Access domains that differ only in the name are read quickly, with the same result and the same messages."""

import random
from collections.abc import Callable, Iterable

import pytest

from trunkline.documents.reading import known_domains, read
from trunkline.documents.reading.known_domains import MAX_KNOWN
from trunkline.documents.reading.read import ParsedDocument, read_data, read_texts
from trunkline.errors import DocumentError

SAME = "  - name: {}\n    type: A\n    pools: [North]\n"
ITEMS = [
    *[SAME] * 40,
    "  - name: {}\n    type: A\n    pools: [South]\n",
    "  - type: A\n    pools: [South]\n    name: {}\n",
    "  - name: {}\n",
    "  - name: '{}'\n    type: A\n    pools: [North]\n",
    "  - {{name: {}, type: A}}\n",
    '  - {{"remark": "name: {}", "n\\x61me": b.example}}\n',
    "  - name: {}\n    remark: 'name: a'\n",
    "  - name: {}\n    enabled: 1\n",
    "  - name: {}\n      .example\n    type: A\n",
    "  - name: {}\n\n      .example\n",
    "  # a comment\n",
    "\n",
    '  - name: {}\n    remark: "text\n',
    "  - name: {}\n    remark: |\n      - name: b.example\n",
    "  - name: {}\n    remark: |+\n      text\n\n",
    "  -  name: {}\n",
    "- name: {}\n",
]
ODD_NAMES = [
    *("a.example", "*.example", "10", "1.e5", "true", "-", "x y"),
    *("b.example # b", "A.example", f"{'a' * 64}.example", ".".join(["abcdefg"] * 40)),
]
BEFORE = [
    *("", "", "pools:\n  - name: North\n", "# text\n", 'settings:\n  - remark: "\n'),
    *("other: |\n  text\n", "{a: 1}\n", "---\n"),
]
AFTER = [
    "",
    "",
    "pools:\n  - name: North\n",
    '"\n',
    "access_domains:\n",
    "- a\n",
    "---\na: 1\n",
    "---\n",
    "...\n",
    "text",
]

FIELDS = {
    "type": ["A", "AAAA", "CNAME", "MX"],
    "ttl": [60, 5, 0, "60", True, 60.0],
    "enabled": [True, False, 1, "yes"],
    "policy": ["weight", "source_nearest"],
    "pools": [["P"], ["P", "Q"], [{"pool": "P", "lines": ["telecom"]}], [{"pool": "P", "serial": 2}, "Q"], [{}], "P"],
    "all_down_records": [["192.0.2.1"]],
    "remark": ["x" * 5000, "中"],
    "unknown": [1],
}
IN_DATA = [
    "a.example.com",
    "b.example.com",
    "*.example.com",
    "C.example.com",
    "中.example.com",
    "",
    7,
    " d.example.com",
]


def described(read_documents: Callable[[], Iterable[ParsedDocument]]) -> object:
    try:
        return [
            (repr(parsed.document), parsed.document.model_fields_set, parsed.warnings, parsed.locate(()))
            for parsed in read_documents()
        ]
    except DocumentError as error:
        return [str(problem) for problem in error.problems]


@pytest.fixture
def quick_and_slow(monkeypatch: pytest.MonkeyPatch) -> Callable[[Callable[[], Iterable[ParsedDocument]]], bool]:
    """Compares both ways to read something. Returns whether it is valid."""
    monkeypatch.setattr(known_domains, "_known", {})

    def compare(read_documents: Callable[[], Iterable[ParsedDocument]]) -> bool:
        quick = described(read_documents)
        with monkeypatch.context() as patched:
            patched.setattr(read, "domain_in_data", lambda data: None)
            slow = described(read_documents)
        assert quick == slow
        return isinstance(slow, list) and all(isinstance(result, tuple) for result in slow)

    return compare


@pytest.mark.slow_cases
@pytest.mark.parametrize("seed", range(4))
def test_random_texts_are_read_as_if_each_document_was_parsed(seed, quick_and_slow) -> None:
    chance = random.Random(seed)
    valid = 0
    for _ in range(400):
        names = [chance.choice(ODD_NAMES) if chance.random() < 0.1 else f"{letter}.example" for letter in "abcdefghi"]
        items = map(str.format, chance.choices(ITEMS, k=chance.randint(1, 9)), names, strict=False)
        text = f"{chance.choice(BEFORE)}access_domains:\n{''.join(items)}{chance.choice(AFTER)}"
        valid += quick_and_slow(lambda text=text: read_texts([("file", text)]))
    assert 30 < valid < 350


@pytest.mark.slow_cases
@pytest.mark.parametrize("seed", range(3))
def test_random_data_are_read_as_if_each_document_was_validated(seed, quick_and_slow, monkeypatch) -> None:
    chance = random.Random(seed)
    monkeypatch.setattr(known_domains, "MAX_KNOWN", 20)
    valid = 0
    for _ in range(300):
        fields = {
            name: chance.choice(FIELDS[name]) for name in chance.sample([*FIELDS], chance.choice([0, 1, 1, 2, 3]))
        }
        names = chance.sample(IN_DATA, chance.randint(1, 3)) if chance.random() < 0.2 else IN_DATA[:3]
        data = {"access_domains": [{"name": name, **fields} for name in names]}
        valid += quick_and_slow(lambda data=data: read_data(data))
    assert 100 < valid < 280


def test_access_domains_share_their_settings() -> None:
    text = "access_domains:\n" + "".join(SAME.format(f"n{number}.example") for number in range(2 * MAX_KNOWN))
    first, *others = (one.document for one in read_texts([("file", text)]))
    assert {other.settings for other in others} == {first.settings}
    assert first.pools is others[-1].pools
    changed = first.model_copy(update={"ttl": 5})
    assert changed.settings is not first.settings
    assert changed.model_copy(update={"ttl": 60}).settings is first.settings
