"""Changed copies of large mappings are like changed dictionaries."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.documents.containers import copy_on_write
from trunkline.documents.containers.copy_on_write import with_changes

KEYS = st.integers(0, copy_on_write.MAX_COPIED_SIZE + 20).map(
    lambda number: number * 7 % (copy_on_write.MAX_COPIED_SIZE + 21)
)
CHANGES = st.lists(st.tuples(st.dictionaries(KEYS, st.text(max_size=2), max_size=30), st.sets(KEYS, max_size=30)))


@given(size=st.sampled_from([0, 5, copy_on_write.MAX_COPIED_SIZE + 10]), changes=CHANGES)
@pytest.mark.slow
def test_a_changed_copy_is_like_a_changed_dictionary(size: int, changes: list[tuple[dict[int, str], set[int]]]) -> None:
    wanted = dict.fromkeys(range(size), "first")
    copies = [(with_changes(wanted, {}), wanted)]
    for put, removed in changes:
        removed -= put.keys()
        wanted = {key: value for key, value in (wanted | put).items() if key not in removed}
        copies.append((with_changes(copies[-1][0], put, removed), wanted))
    for copy, wanted in copies:  # later changes do not show in earlier copies
        assert copy == wanted
        assert len(copy) == len(wanted) == len([*copy])
        assert [*copy.items()] == [*zip(copy, copy.values(), strict=True)] == [(key, wanted[key]) for key in copy]
        assert [key in copy for key in range(size)] == [key in wanted for key in range(size)]
        assert [copy.get(key) for key in range(size)] == [wanted.get(key) for key in range(size)]


def test_without_a_change_it_is_the_same_object() -> None:
    large = with_changes(dict.fromkeys(range(10_000), 0), {1: 1})
    assert with_changes(large, {}, [10_001]) is large
    assert type(large) is not dict
    assert [*with_changes(large, {10_001: 2, 5: 3}, [0])] == [*range(1, 10_000), 10_001]


def test_a_copy_that_shares_entries_has_its_own_values() -> None:
    copy = with_changes(dict.fromkeys(range(2000), "first"), {1: "changed", 2000: "added"}, [0])
    assert (copy[1], copy[2], copy[2000]) == ("changed", "first", "added")
    assert [*copy.values()] == ["changed", *["first"] * 1998, "added"]
    with pytest.raises(KeyError):
        copy[0]
