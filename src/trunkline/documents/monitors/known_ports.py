"""The usual ports of databases."""

from __future__ import annotations

DATABASE_PORTS: frozenset[int] = frozenset({1433, 1521, 3306, 5432, 6379, 27017})
"""SQL Server, Oracle, MySQL and MariaDB, PostgreSQL, Redis and MongoDB."""
