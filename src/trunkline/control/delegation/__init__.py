"""The delegation of a zone: its check and watch, its DS records, and moves between providers."""
