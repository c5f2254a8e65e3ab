"""Transfers secondary zones from their primary servers, and keeps the secondary servers of zones up to date."""
