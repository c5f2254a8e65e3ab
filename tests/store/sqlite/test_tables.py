"""Statements for many rows at once."""

import sqlite3

from trunkline.store.sqlite.tables import MAX_VALUES, TABLES, delete_documents, find_documents, insert


def test_more_rows_than_a_statement_takes_are_written_found_and_deleted() -> None:
    connection = sqlite3.connect(":memory:")
    for table in TABLES:
        connection.execute(table)
    rows = [("pool", f"p{number}", "{}", number, None) for number in range(MAX_VALUES)]
    keys = [row[:2] for row in rows]
    insert(connection, "documents", iter(rows))
    assert sorted(find_documents(connection, [*keys, ("pool", "none"), ("address", "p1")])) == sorted(rows)
    delete_documents(connection, keys[1:])
    delete_documents(connection, [])
    assert connection.execute("SELECT * FROM documents").fetchall() == rows[:1]
