"""What a change of the configuration would do to users."""
