"""The tutorial, for `trunkline demo`: a node and three web servers, one for each carrier."""
