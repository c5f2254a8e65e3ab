"""The rules of `trunkline doctor`: what works today, but will go wrong. `rules.py` lists them."""
