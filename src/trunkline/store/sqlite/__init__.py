"""The store in a SQLite file. Start with `store.py`."""
