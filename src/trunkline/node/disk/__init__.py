"""What a node saves in its state folder, so that the next process can continue."""
