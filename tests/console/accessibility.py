"""What axe finds on a page, of any severity."""

from axe_playwright_python.base import AXE_SCRIPT
from playwright.sync_api import Page

RUN = """async ([within, options]) => {
  const ending = () => document.getAnimations().filter((one) => one.effect.getComputedTiming().endTime < Infinity);
  while (ending().length) await Promise.all(ending().map((one) => one.finished.catch(() => {})));  // one starts others
  const {violations} = await axe.run(within, {resultTypes: ["violations"], ...options});
  return violations.flatMap((one) => one.nodes.slice(0, 3).map((node) => `${one.id}: ${node.html.slice(0, 200)}`));
}"""

IS_DARK = "document.body.classList.contains('body--dark')"


def findings(page: Page, within: str = "html", **options: object) -> list[str]:
    """Each as its rule and its element. `options` are those of `axe.run`."""
    if not page.evaluate("'axe' in window"):
        page.evaluate(AXE_SCRIPT)
    return page.evaluate(RUN, [within, options])


def findings_in_both_themes(page: Page) -> list[str]:
    """Themes differ only in colours, so only the rules about those run twice."""
    violations = findings(page)
    is_dark = page.evaluate(IS_DARK)
    page.emulate_media(color_scheme="light" if is_dark else "dark")
    try:
        page.wait_for_function(f"dark => {IS_DARK} !== dark", arg=is_dark)
        return violations + findings(page, runOnly=["color-contrast", "link-in-text-block"])
    finally:
        page.emulate_media(color_scheme="dark" if is_dark else "light")
