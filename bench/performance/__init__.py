"""Measures the figures of the manual's page Performance, and writes that page and the README's section."""
