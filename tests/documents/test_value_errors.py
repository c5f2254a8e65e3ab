"""Messages for invalid values say what to write, without terms of the validator."""

import re
from typing import Annotated, Any, Literal

import pytest
from pydantic import Field, FutureDate, TypeAdapter, ValidationError

from trunkline.documents.document import Part
from trunkline.documents.reading.value_errors import value_error

VALIDATOR = re.compile(r"Tuple|Input|valid |instance|dictionary|greater than|less than|unable|string")

CASES: list[tuple[Any, Any, str]] = [
    (Annotated[tuple[int, ...], Field(max_length=2)], [1, 2, 3], "should have at most 2 items, not 3"),
    (Annotated[tuple[int, ...], Field(min_length=1)], [], "should have at least 1 item, not 0"),
    (Annotated[str, Field(max_length=1)], "ab", "should have at most 1 character, not 2"),
    (Annotated[str, Field(min_length=2)], "a", "should have at least 2 characters, not 1"),
    (Annotated[float, Field(ge=0.05)], 0, "should be 0.05 or more, not 0"),
    (Annotated[float, Field(le=60)], 61, "should be 60 or less, not 61"),
    (Annotated[int, Field(gt=0)], 0, "should be more than 0, not 0"),
    (Annotated[int, Field(lt=9)], 9, "should be less than 9, not 9"),
    (Annotated[float, Field(allow_inf_nan=False)], "inf", "should be a finite number, not 'inf'"),
    (int, "many", "should be a whole number, not 'many'"),
    (int, 1.5, "should be a whole number, not 1.5"),
    (float, "many", "should be a number, not 'many'"),
    (bool, "perhaps", "should be true or false, not 'perhaps'"),
    (str, 1, "should be text, not 1"),
    (tuple[str, ...], "a", "should be a list, not 'a'"),
    (list[str], "a", "should be a list, not 'a'"),
    (dict[str, str], "a", "should be a mapping, not 'a'"),
    (Part, "a", "should be a name or a mapping of fields, not 'a'"),
    (FutureDate, "2000-01-01", "date should be in the future, not '2000-01-01'"),
    (Literal["A", "AAAA"], "MX", "should be 'A' or 'AAAA', not 'MX'"),
]


@pytest.mark.parametrize(("type", "given", "message"), CASES, ids=[case[2] for case in CASES])
def test_messages_for_invalid_values(type: Any, given: Any, message: str) -> None:
    with pytest.raises(ValidationError) as refused:
        TypeAdapter(type).validate_python(given)
    (error,) = refused.value.errors()
    assert value_error(error).parts[0] == message
    assert not VALIDATOR.search(message.replace("less than 9", ""))
