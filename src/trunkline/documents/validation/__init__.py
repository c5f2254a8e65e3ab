"""Rules and warnings that concern several documents."""
