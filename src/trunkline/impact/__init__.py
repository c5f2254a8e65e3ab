"""What failures and changes mean for users: outages, harm, loads, simulations and weak points."""
