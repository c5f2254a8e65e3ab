"""Helpers that the tests of several folders share. A helper of one folder is in that folder."""
