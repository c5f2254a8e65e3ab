"""What benchmarks of several topics need: nodes, servers, clients and networks."""
