"""Checks servers and looks up flattened hosts, and collects the results of all locations."""
