"""Explains, probes and simulates answers. No function in this package changes anything."""
