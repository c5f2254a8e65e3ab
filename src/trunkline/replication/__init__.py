"""Lets nodes share documents and health reports. Each node keeps a copy, and sends its writes to a primary or etcd."""
