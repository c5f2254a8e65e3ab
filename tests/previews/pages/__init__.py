"""Random changes and outages, judged by the pages that users load."""
