"""The JSON Schema of configuration files, for editors. Unlike that of the API, it has the short forms."""

import json

from pydantic.json_schema import GenerateJsonSchema, JsonSchemaValue
from pydantic_core import core_schema

from trunkline.api.documents import Documents
from trunkline.documents.reference import Reference

DRAFT = "http://json-schema.org/draft-07/schema#"
"""The newest draft that all common editors know."""

TEXT = {"type": "string"}

LISTS_FROM_TEXT = ("_from_one", "_accept_single_text", "_from_text", "_from_pasted")
"""The validators that take a text in place of a list."""

WITHOUT_OWN_FORM = ("_from_bare_name", "normalize_entry", "_parse_asn", "_with_keys_of_this_zone", "_read_floods")
"""The other validators that see a value before its type is checked. Their forms are in the schema already, or are
accepted only for old files."""


class _FileSchema(GenerateJsonSchema):
    def function_before_schema(self, schema: core_schema.BeforeValidatorFunctionSchema) -> JsonSchemaValue:
        validator = schema["function"]["function"].__name__
        full_form = super().function_before_schema(schema)
        if validator in LISTS_FROM_TEXT:
            return {"anyOf": [full_form, {**TEXT}]}
        if validator == "_line_code":  # a line can also be written by its name
            return {**TEXT}
        if validator == "_normalize_page":  # YAML reads a status as a number, and `no` as false
            return {"anyOf": [full_form, {"type": "integer"}, {"const": False}]}
        if validator not in WITHOUT_OWN_FORM:
            raise ValueError(f"say in {__file__} which forms the validator {validator} accepts")
        return full_form

    def model_schema(self, schema: core_schema.ModelSchema) -> JsonSchemaValue:
        fields = super().model_schema(schema)
        return {**fields, "type": ["object", "string"]} if issubclass(schema["cls"], Reference) else fields

    def tagged_union_schema(self, schema: core_schema.TaggedUnionSchema) -> JsonSchemaValue:
        """With conditions, an editor marks the wrong field. With `oneOf`, it would mark the whole object."""
        field = str(schema["discriminator"])
        conditions = [
            {"if": {"properties": {field: {"const": tag}}, "required": [field]}, "then": self.generate_inner(choice)}
            for tag, choice in schema["choices"].items()
        ]
        tags = {"enum": sorted(map(str, schema["choices"]))}
        return {"type": "object", "required": [field], "properties": {field: tags}, "allOf": conditions}

    def datetime_schema(self, schema: core_schema.DatetimeSchema) -> JsonSchemaValue:
        """Files may have more notations than the format `date-time`."""
        return {"type": ["string", "number"]}

    def field_title_should_be_set(self, schema: object) -> bool:
        return False


def file_schema() -> str:
    """The schema as JSON."""
    schema = Documents.model_json_schema(schema_generator=_FileSchema)
    for section in schema["properties"].values():
        section["type"] = ["array", "null"]
    schema |= {"title": "trunkline configuration", "type": ["object", "null"]}
    return json.dumps({"$schema": DRAFT, **schema}, ensure_ascii=False, indent=1) + "\n"
