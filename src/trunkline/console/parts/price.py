"""Shows what checks cost servers."""

from collections.abc import Callable

from trunkline.console.page import PageContext
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import Text
from trunkline.reasons.reason import several
from trunkline.results.traffic import Price


def draw_price(ctx: PageContext, read: Callable[[], Price]) -> RefreshTask:
    """Draws a paragraph that the returned task fills, so that a slow server delays nothing else."""
    paragraph = Text("p", classes="price")

    async def fill() -> None:
        price = await ctx.call(read)
        if not paragraph.is_deleted:
            paragraph.set_text(ctx.t.sentence(several(price.reasons)) if price.reasons else "")

    return RefreshTask(fill)
