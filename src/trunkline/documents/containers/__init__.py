"""Data structures that keep large configurations small, and their changes quick."""
