"""The benchmark can still switch off each patch of a library."""

import ast

import pytest
from startup.patches import PATCHES, source_without


@pytest.mark.parametrize("name", PATCHES)
def test_a_patch_is_where_the_benchmark_expects_it(name: str) -> None:
    ast.parse(source_without(PATCHES[name]))
