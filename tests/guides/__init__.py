"""Runs the commands of the README and the guides as a reader pastes them."""
