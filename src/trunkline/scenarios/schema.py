"""The parameters of a scenario as a JSON schema, from which its route, its command and its form are made."""

from typing import Any

from trunkline.scenarios.scenario import Scenario


def schema_of(model: type[Scenario]) -> dict[str, Any]:
    """The JSON schema of a scenario's parameters, with all definitions inlined."""
    schema = model.model_json_schema()
    models = schema.pop("$defs", {})
    return {name: _inlined(part, models) for name, part in schema.items()}


def _inlined(part: Any, models: dict[str, Any]) -> Any:
    """Replaces each `$ref` in a part of a schema with its definition. Keys next to a `$ref` override the definition."""
    if isinstance(part, list):
        return [_inlined(member, models) for member in part]
    if not isinstance(part, dict):
        return part
    definition = {}
    if "$ref" in part:
        model_name = part["$ref"].rpartition("/")[2]
        definition = _inlined(models[model_name], models)
    return definition | {key: _inlined(value, models) for key, value in part.items() if key != "$ref"}
