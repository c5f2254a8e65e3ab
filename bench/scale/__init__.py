"""A node with a large configuration, or over a long time."""
