"""What an operator can do with a running node: change the configuration, ask for status, diagnose."""
