"""The archive in which a node gets another node's line table."""

import gzip

import pytest

from trunkline.errors import LineTableUnreadable
from trunkline.line_tables.generation import pack_table, unpack_table


def test_a_compressed_archive_is_refused_because_its_size_says_nothing(tmp_path):
    (tmp_path / "table").write_bytes(bytes(100_000))
    archive = pack_table(tmp_path)
    unpack_table(archive, tmp_path / "plain")
    with pytest.raises(LineTableUnreadable):
        unpack_table(gzip.compress(archive), tmp_path / "compressed")
