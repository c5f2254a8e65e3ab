"""Changes the configuration: one path for all changes (`submit`), and the operations that use it."""
