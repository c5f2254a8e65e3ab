"""`trunkline join`: makes this machine a node or an agent of the installation that has invited it."""
