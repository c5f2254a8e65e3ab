"""The move of a signed zone from or to another provider: what the servers answer, and the step that follows."""
