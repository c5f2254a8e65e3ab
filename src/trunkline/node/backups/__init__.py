"""Saves the state folder of a node in one file, and restores it."""
