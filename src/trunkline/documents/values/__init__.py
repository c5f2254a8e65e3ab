"""Parses the values of fields: names, addresses, URLs and other typed text."""
