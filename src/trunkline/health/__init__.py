"""Combines the results of health checks into the status of addresses, pools and access domains."""
