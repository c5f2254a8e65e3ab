"""Taking servers out and putting them back: drains, planned maintenance, forced states and silences."""
