"""Finds the pages that fail although their servers pass the checks.

ask, read_checks ──► record ──► report ──► problems, incidents and alerts
 └──► count ──► store ──► the answers of all nodes
"""
