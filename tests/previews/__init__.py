"""Compares the previews of random changes with what a node then answers."""
