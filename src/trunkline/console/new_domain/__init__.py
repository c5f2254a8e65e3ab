"""The parts of the page New access domain."""
