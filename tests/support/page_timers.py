"""Lets nodes ask for pages, and report them, several times as fast."""

import sys
from importlib import import_module

PACKAGES = "trunkline.node.", "trunkline.health.web."


def hasten(timers, speed, set_attribute=setattr):
    """Divides the constants with these names by `speed`, in each module that has or imports them."""
    import_module("trunkline.node.node")
    modules = [module for name, module in sys.modules.items() if name.startswith(PACKAGES)]
    for timer in timers:
        owners = [module for module in modules if timer in vars(module)]
        assert owners, f"no module has {timer}"
        for module in owners:
            set_attribute(module, timer, getattr(module, timer) / speed)
