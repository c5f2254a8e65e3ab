"""Scripts that protect unsaved input, both when the user leaves the page and when the connection is lost."""

from nicegui import app, ui

LAST_WARNINGS = "last_warnings"
"""The key under which the texts of the last write's warnings are kept for the next page."""

SHOWN_WARNINGS = "shown_warnings"
"""The key under which a page keeps the warnings that its last preview has shown."""

LAST_WRITE = "last_write"
"""The name under which a page stores the revision that it offers to undo. The browser's storage carries it to the next
page."""

CONFIRM_LEAVING_SCRIPT = """<script>
  (() => {
    const forms = ".filled-in, .dialog:not(.plan, .kept), .settings-form, tr.editing", changed = new Set();
    addEventListener("input", (event) => event.target.closest(forms) && changed.add(event.target), true);
    addEventListener("click", (event) => {
      const form = event.target.closest("[role=option]") && document.querySelector(forms);
      if (form) changed.add(form);
    }, true);
    window.hasUnsavedInput = () => [...changed].some((one) => one.isConnected);
    addEventListener("beforeunload", (event) => {
      if (hasUnsavedInput()) event.preventDefault();
    });
    window.forgetInput = () => changed.clear();
  })();
</script>"""
"""Asks for confirmation before the user leaves a page with unsaved input.

Input in a form that was closed does not count, because its elements are no longer part of the page (`isConnected`).
Clicks on options need a listener of their own, because the options of a select are drawn outside its form."""

RESEND_INPUT_SCRIPT = """<script>
  addEventListener("DOMContentLoaded", () => {
    const unconfirmed = new Map(), emit = socket.emit;
    const isValue = ({id, listener_id}) =>
      mounted_app.elements[id]?.events.some((one) => one.listener_id === listener_id && one.type.startsWith("update:"));
    socket.emit = function (name, message, ...rest) {
      if (name !== "event" || !isValue(message)) return emit.call(this, name, message, ...rest);
      unconfirmed.set(message.listener_id, message);
      return emit.call(this, name, message, () => {
        if (unconfirmed.get(message.listener_id) === message) unconfirmed.delete(message.listener_id);
      });
    };
    socket.on("disconnect", () => [...unconfirmed.values()].forEach((message) => socket.emit("event", message)));
  });
</script>"""
"""Sends input again after a lost connection. Without this, a form would save an outdated value, and a button that waits
for a typed name would never be enabled.

Only new values of fields are sent again, because repeating a value is harmless and repeating a click is not. The values
are queued as soon as the connection ends, so they arrive before all later clicks."""

FORGET_INPUT_SCRIPT = "forgetInput();"
"""JavaScript that lets the page be left without the prompt about unsaved input."""


def leave_page(path: str | None = None) -> None:
    """Goes to another page, or reloads this one, without the prompt: the input was saved, or discarded on purpose."""
    ui.run_javascript(FORGET_INPUT_SCRIPT)
    if revision := ui.context.client.storage.get(LAST_WRITE):
        app.storage.user[LAST_WRITE] = revision
        app.storage.user[LAST_WARNINGS] = ui.context.client.storage.get(LAST_WARNINGS, [])
    if path is None:
        ui.navigate.reload()
    else:
        ui.navigate.to(path)
