"""Turns changes of health, answers and problems into alerts and log entries."""
