"""Draws the inputs of a form, and writes what the user enters into the form's content."""

from collections.abc import Sequence
from dataclasses import replace

from nicegui import ui

from trunkline.client import Json
from trunkline.console.forms.escapes import with_escapes, without_escapes
from trunkline.console.forms.members import MemberTable
from trunkline.console.forms.related import FormContent, applicable, failover_time
from trunkline.console.labels.layout import LAYOUTS, SITE, TEAM, Field, can_stick
from trunkline.console.parts.choice import typed_choice
from trunkline.console.parts.fields import Fields, Schema, input_text
from trunkline.console.parts.formatting import field_label
from trunkline.console.parts.widgets import Text
from trunkline.console.sites.site_input import suggest_sites
from trunkline.console.teams import team_choices
from trunkline.documents.kinds import KINDS
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.monitors.tls import must_verify
from trunkline.errors import TrunklineError


def _parse_input(field: Field, schema: Schema, typed: str) -> Json:
    """Converts the text that the user typed to the field's value."""
    if field.entry == "escaped":
        return without_escapes(typed)
    return typed if field.entry in ("exact", "secret") else schema.read(typed)


class Controls:
    """The inputs for a document. Invalid input stays text, so that the node reports the error."""

    def __init__(self, form: FormContent, *, new: bool) -> None:
        self._form = form
        self._new = new
        self._t = form.t
        self._kind = form.kind
        self._values = form.values
        self._related = form.related
        with ui.element("div").classes("form-body") as self._body:
            self.draw()

    def show_error(self, error: TrunklineError) -> None:
        """Shows an error beside its fields."""
        self.fields.show_error(error)
        if self.fields.has_error(*(field.name for field in LAYOUTS[self._kind].under_more)):
            self._more.props("open")

    async def finish(self) -> bool:
        """Adds references that the user has typed but not yet confirmed with Enter. Returns False if such a text is
        unclear, so that the user has to decide what it means."""
        return self._members is None or await self._members.finish()

    def draw(self) -> None:
        """Draws all inputs from scratch. This is needed after the form's content was replaced, and after a change of a
        monitor's protocol, because each protocol has other fields."""
        self._body.clear()
        self._drawn: list[tuple[Field, ui.element]] = []
        layout = LAYOUTS[self._kind]
        model = KINDS[self._kind].model_for(self._values)
        self._schemas = Schema.of(model.model_json_schema()).properties
        names_in_layout = {layout.members, *(field.name for field in layout.fields)}
        other_names = [name for name in self._schemas if name not in names_in_layout]
        with self._body:
            self.fields = Fields(self._t)
            self._draw_fields(layout.above_table)
            self._members: MemberTable | None = None
            if layout.members:
                self._members = MemberTable(replace(self._form, changed=self._changed))
                self.fields.add(layout.members, self._members)
            self._draw_fields(layout.below_table)
            self._failover = Text("p", "", "failover quiet").props("role=status")
            with ui.element("details").classes("more") as self._more:
                Text("summary", self._t("More"))
                with ui.element("div").classes("form-fields"):
                    self._draw_fields([*layout.under_more, *map(self._from_schema, other_names)])
        self._show_applicable()

    def _from_schema(self, name: str) -> Field:
        """Describes a field that the layout does not list, with the hint from the document's schema."""
        return Field(name, field_label(self._t, name), self._schemas[name].description)

    def _draw_fields(self, fields: Sequence[Field]) -> None:
        for field in fields:
            if field is TEAM:
                self._draw_team()
            elif field.name in self._schemas and (self._new or not field.only_new):
                self._drawn.append((field, self._draw_field(field, self._schemas[field.name])))

    def _draw_team(self) -> None:
        """Draws the choice of the team, if there are teams. A new object starts with the first choice."""
        choices = team_choices(self._form.ctx)
        if not choices:
            return
        team = self._values.get("team") or next(iter(choices))
        if team:
            self._values["team"] = team
        select = ui.select({team: team} | choices, value=team, label=self._t(TEAM.label)).classes("wide")
        self.fields.add(TEAM.name, select)

        def store() -> None:
            self._values["team"] = select.value  # even if empty, because an object without the field keeps its team
            self._changed()

        select.on_value_change(store)

    def _draw_field(self, field: Field, schema: Schema) -> ui.element:
        label = self._t(field.label)
        hint = self._t(field.hint)
        value = self._values.get(field.name, schema.default)
        if schema.type == "boolean" and not field.choices:
            return ui.switch(label, value=bool(value), on_change=lambda event: self._set(field.name, bool(event.value)))
        if field.referenced_kind or field.choices or schema.enum:
            return self._draw_choice(field, schema, label, hint, value)
        is_multiline = schema.type in ("array", "object") or field.entry == "lines"
        draw = self.fields.lines if is_multiline else self.fields.text
        shown = input_text(value)
        if field.entry == "escaped":
            shown = with_escapes(shown)
        text = draw(field.name, label, value=shown, hint=hint)
        if field.entry == "secret":
            text.props("type=password autocomplete=new-password")
        if field is SITE:
            suggest_sites(self._t, text)
        text.props.set_optional("suffix", self._t(field.unit) if field.unit else None)
        return text.on_value_change(lambda event: self._set(field.name, _parse_input(field, schema, event.value or "")))

    def _draw_choice(self, field: Field, schema: Schema, label: str, hint: str, value: Json) -> ui.element:
        is_multiple = schema.type == "array"
        names_or_enum = self._related.names(field.referenced_kind) if field.referenced_kind else schema.enum
        if field.referenced_kind == Location.kind:  # a node is a location without an object
            names_or_enum = tuple(sorted({*names_or_enum, *(place.name for place in self._form.ctx.state.locations)}))
        selected = (value or ()) if is_multiple else (value,)
        # List `field.choices` first, then the document names or enum values, then any selected value that is missing.
        choices = {choice: self._t(text) for choice, text in field.choices.items()}
        for choice in names_or_enum:
            choices.setdefault(choice, str(choice))
        for choice in selected:
            choices.setdefault(choice, str(choice or "–"))
        if field.referenced_kind:
            select = typed_choice(choices, label, value, multiple=is_multiple)
        else:
            select = ui.select(choices, value=value, label=label, multiple=is_multiple)
        select.classes("wide").props("use-chips" if is_multiple else "")
        self.fields.add(field.name, select, hint)
        return select.on_value_change(lambda event: self._set(field.name, event.value))

    def _set(self, name: str, value: Json) -> None:
        """Stores the value of an input. An empty value removes the field, so that its default applies."""
        had_credentials = self._has_credentials
        if value in ("", None) and name == "retry_interval":
            self._values[name] = None  # no retries, which is not the default
        elif value in ("", None):
            self._values.pop(name, None)
        else:
            self._values[name] = value
        if name == "policy" and not can_stick(self._values):
            was_sticky = self._values.pop("sticky", False)
            if was_sticky:
                self.draw()  # the switch is hidden now, and must be off when it appears again
        if name == "protocol":
            self.draw()
        if self._has_credentials and not had_credentials:
            self._switch_on("verify")
        self._changed()

    @property
    def _has_credentials(self) -> bool:
        return must_verify(applicable(self._kind, self._values))

    def _switch_on(self, name: str) -> None:
        for field, element in self._drawn:
            if field.name == name and isinstance(element, ui.switch):
                element.set_value(True)

    def _changed(self) -> None:
        self._show_applicable()
        if self._members:
            self._members.show_applicable_columns()
        self._form.changed()

    def _show_applicable(self) -> None:
        """Shows only the fields that apply to the current values, and updates the sentence about the failover time."""
        for field, element in self._drawn:
            element.set_visibility(field.applies(self._values))
        failover = failover_time(self._kind, self._values, self._related)
        self._failover.set_text(self._t.reason(failover) if failover else "")
