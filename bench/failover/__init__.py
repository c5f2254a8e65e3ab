"""What health checks cost, and how soon and how well answers follow a failure."""
