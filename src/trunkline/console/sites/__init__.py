"""Sites in the console: their inputs, and the panel that shows who gets which site."""
