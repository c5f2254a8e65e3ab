"""Finds weak points: failures after which clients have no server, a server is overloaded, or nothing reacts."""
