"""Counts queries: their rates, their sum at all nodes, the agreed demand, and series for charts."""
