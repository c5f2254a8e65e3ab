"""What it costs to start a command or a node."""
