"""Compares the answers of the engine with those of Knot DNS, for random zones and queries."""
