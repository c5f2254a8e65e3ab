"""The parts of the pages Probe and Weak points."""
