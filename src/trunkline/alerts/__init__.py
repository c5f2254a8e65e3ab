"""Sends alerts to contact groups with Apprise."""
