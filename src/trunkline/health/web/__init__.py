"""Whether web sites work for their users, beyond passing their checks. No answer depends on this package."""
