"""How well clients are placed, and whether they get a server near them."""
