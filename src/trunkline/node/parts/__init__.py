"""The parts of which `Node` is put together. Each is complete when its constructor returns."""
