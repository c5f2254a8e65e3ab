"""Random commands for servers, judged by a model of what each name should answer."""
