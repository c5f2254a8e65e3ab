"""Incidents in the console: their list, their timelines, and the availability of a name."""
