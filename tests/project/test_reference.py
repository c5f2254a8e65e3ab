"""The reference pages match the code."""

import json
import re
from pathlib import Path

import pytest
import write_reference
from reference_zh import CONSOLE_TEXTS, TEXTS, in_chinese

ROOT = Path(__file__).parents[2]

PAGES = ["documents.md", "api.md", "command-line.md", "sizes.md"]
PATHS = [
    *(f"reference/{name}" for name in (*PAGES, "lines.csv", "reasons.json", "trunkline.schema.json")),
    *write_reference.IMPORT_RULES,
    "zh-CN/reference/documents.md",
]


@pytest.fixture(scope="module")
def generated(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with the pages as `make docs` writes them now."""
    folder = tmp_path_factory.mktemp("reference")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(write_reference, "DOCS", folder)
        write_reference.main()
    return folder


@pytest.mark.parametrize("page", PATHS)
def test_reference_pages_are_up_to_date(page: str, generated: Path) -> None:
    assert (generated / page).read_text() == (ROOT / "docs" / page).read_text(), "run `make docs`"


def test_programs_can_read_the_message_and_remedy_of_each_reason() -> None:
    reasons = json.loads(write_reference.reasons())
    assert reasons["parent_without_glue"] == {
        "message": "the parent has no glue for {name}",
        "remedy": "enter its addresses at the registrar",
    }


@pytest.fixture(scope="module")
def english_texts() -> list[str]:
    """The texts of the configuration's page that need a translation."""
    texts: dict[str, str] = {}
    list(write_reference.documents(lambda text: texts.setdefault(text, text)))
    return list(texts)


@pytest.mark.translation
def test_every_text_of_the_configuration_is_translated(english_texts: list[str]) -> None:
    missing = [text for text in english_texts if not TEXTS.get(text) and text not in CONSOLE_TEXTS]
    entries = "".join(f'{json.dumps(text, ensure_ascii=False)}: "",\n' for text in missing)
    assert not missing, f"translate these into Chinese in scripts/reference_zh.py, then run `make docs`:\n{entries}"


@pytest.mark.translation
def test_every_translation_is_used(english_texts: list[str]) -> None:
    unused = "\n".join(text for text in TEXTS if text not in english_texts)
    assert not unused, (
        f"these English texts have changed or are gone; remove them from scripts/reference_zh.py:\n{unused}"
    )


def test_translations_have_the_same_numbers_code_and_names_of_fields(english_texts: list[str]) -> None:
    def literals(text: str) -> set[str]:
        return set(re.findall(r"`[^`]*`|{\w+}|[a-z]+(?:_[a-z]+)+|\d+(?:[,.]\d+)*", text))

    assert [text for text in english_texts if literals(text) != literals(in_chinese(text))] == []


def test_every_field_and_route_has_a_description() -> None:
    pages = [(ROOT / "docs" / "reference" / page).read_text() for page in PAGES]
    assert not [line for page in pages for line in page.splitlines() if line.endswith("|  |")]


def test_no_page_shows_python_values() -> None:
    text = "".join((ROOT / "docs" / "reference" / page).read_text() for page in PAGES)
    assert re.findall(r"\w+=(?:None|True|False|\(\))|`(?:None|True|False)`|<class ", text) == []


def test_fields_and_options_have_their_limits() -> None:
    configuration = "\n".join(write_reference.documents())
    commands = "\n".join(write_reference.command_line())
    assert "| `ttl` | whole number, 1 to 86,400 | `60` |" in configuration
    assert "| `name` | text of 1 to 128 characters | required |" in configuration
    assert re.search(r"`--every MINUTES` .* Values: at least 1\. Default: `10`", commands)


def test_common_options_of_scenarios_are_listed_once() -> None:
    assert "\n".join(write_reference.command_line()).count("| `--nameserver-addresses ONE,TWO,…` |") == 1
