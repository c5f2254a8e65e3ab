"""The dialog that renames a server."""

from collections.abc import Awaitable, Callable

from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, field_error, fill_in
from trunkline.console.parts.widgets import Text


async def ask_and_rename(ctx: PageContext, kind: str, name: str) -> str | None:
    """Returns the new name, or None if the user cancels."""
    t = ctx.t

    def draw(fields: Fields) -> Callable[[], Awaitable[str]]:
        Text("p", t("What refers to it follows, and answers stay the same. Use the new name in files, too."))
        name_input = fields.text("name", t("New name"), value=name).props("autofocus")
        reason_input = fields.text("why", t("Reason (saved in the history)"))

        async def rename() -> str:
            new_name: str = name_input.value.strip()
            if not new_name:
                raise field_error("name", t("Enter a name."))
            await ctx.write(ctx.client.rename, kind, name, new_name, why=reason_input.value.strip())
            return new_name

        name_input.on("keydown.enter", fields.submit)
        return rename

    return await fill_in(ctx, t("Rename {name}", name=name), t("Rename"), draw)
