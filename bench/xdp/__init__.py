"""AF_XDP over a veth pair: trunkline beside Knot DNS and an echo, and during a flood."""
