"""How drains and other orders for servers begin, overlap and end."""
