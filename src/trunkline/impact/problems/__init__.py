"""What is wrong now, and for whom."""
