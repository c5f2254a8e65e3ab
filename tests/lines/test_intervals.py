"""Overlapping ranges are flattened; compared with a search for each address."""

from itertools import pairwise

from hypothesis import given, settings
from hypothesis import strategies as st

from trunkline.lines.ranges import flatten

unhurried = settings(deadline=None, derandomize=True)

Piece = tuple[int, int, str]


def pieces() -> st.SearchStrategy[list[Piece]]:
    border = st.integers(0, 31)
    piece = st.tuples(border, border, st.sampled_from("abc")).map(lambda p: (min(p[:2]), max(p[:2]), p[2]))
    return st.lists(piece, max_size=8)


def labels_at(given_pieces: list[Piece], address: int) -> tuple[str, ...]:
    covering = sorted((last - first, label) for first, last, label in given_pieces if first <= address <= last)
    return tuple(dict.fromkeys(label for _, label in covering))


@unhurried
@given(pieces())
def test_an_interval_has_the_labels_of_all_ranges_around_it(given_pieces: list[Piece]) -> None:
    spans = flatten(given_pieces)
    for address in range(32):
        covering_labels = [span.labels for span in spans if span.first <= address <= span.last]
        assert covering_labels == ([labels_at(given_pieces, address)] if labels_at(given_pieces, address) else [])


@unhurried
@given(pieces())
def test_intervals_are_ascending_and_joined(given_pieces: list[Piece]) -> None:
    spans = flatten(given_pieces)
    for span, next_one in pairwise(spans):
        assert span.first <= span.last < next_one.first
        assert span.last + 1 < next_one.first or span.labels != next_one.labels
