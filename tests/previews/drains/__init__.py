"""Random drains, judged by a model of what people were told."""
