"""What it costs to plan, write and import changes of the configuration."""
