"""The pages of the console. Each module has a `PAGE`, or several `PAGES`."""

from importlib import import_module
from pkgutil import iter_modules

from trunkline.console.page import Group, Page


def all_pages() -> tuple[Page, ...]:
    """The pages of all modules of this package. Pages of the menu come first, in the order of the menu."""
    pages: list[Page] = []
    for module_info in iter_modules(__path__, f"{__name__}."):
        module = import_module(module_info.name)
        pages += module.PAGES if hasattr(module, "PAGES") else [module.PAGE]
    return tuple(sorted(pages, key=_menu_order))


def _menu_order(page: Page) -> tuple[bool, int, int, str]:
    is_outside_menu = page.position is None
    return is_outside_menu, list(Group).index(page.group), page.position or 0, page.path
