"""How the cost of everyday operations grows with the number of names."""
