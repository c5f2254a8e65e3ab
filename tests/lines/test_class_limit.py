"""Tables with as many classes of clients as their numbers allow."""

import pytest

from tests.support.line_table import table
from trunkline.errors import DocumentError
from trunkline.lines.table import separate_private

TABLE = table({"1.1.0.0/16": ["mobile"], "1.2.0.0/16": ["telecom"]})


def test_a_custom_line_that_needs_too_many_classes_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("trunkline.lines.splice.CLASS_LIMIT", len(TABLE.classes) + 1)
    assert "office" in TABLE.with_custom_lines({"office": ["1.1.0.0/24"]}).find("1.1.0.1").lines
    with pytest.raises(DocumentError, match="line office"):
        TABLE.with_custom_lines({"office": ["1.1.0.0/24", "1.2.0.0/24"]})


def test_private_addresses_get_a_class_only_if_one_is_left(monkeypatch: pytest.MonkeyPatch) -> None:
    assert len(separate_private(TABLE).classes) == len(TABLE.classes) + 1
    monkeypatch.setattr("trunkline.lines.table.CLASS_LIMIT", len(TABLE.classes))
    assert separate_private(TABLE) is TABLE
