"""What a feature adds to the cost of a query."""
