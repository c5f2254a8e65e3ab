"""How queries divide among addresses and pools."""
