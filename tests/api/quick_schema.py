"""Accepts the usual values of a JSON Schema (draft 4) many times sooner than jsonschema, which decides all others."""

import jsonschema

TYPES = {
    type(None): {"null"},
    bool: {"boolean"},
    int: {"integer", "number"},
    float: {"number"},
    str: {"string"},
    list: {"array"},
    dict: {"object"},
}
OWN_KEYWORDS = {"type", "items", "properties", "additionalProperties", "required", "allOf", "anyOf"}
VALIDATOR = jsonschema.Draft4Validator({})
OTHER_KEYWORDS = {name: rule for name, rule in VALIDATOR.VALIDATORS.items() if name not in OWN_KEYWORDS}


def surely_fits(value, schema):
    """False also where it cannot tell. The schema has no references."""
    if not isinstance(schema, dict) or type(value) not in TYPES:
        return schema is True
    for keyword, argument in schema.items():
        if keyword == "type":
            fits = not TYPES[type(value)].isdisjoint([argument] if isinstance(argument, str) else argument)
        elif keyword == "anyOf":
            fits = any(surely_fits(value, each) for each in argument)
        elif keyword == "allOf":
            fits = all(surely_fits(value, each) for each in argument)
        else:
            rule = OTHER_KEYWORDS.get(keyword)
            fits = rule is None or not list(rule(VALIDATOR, argument, value, schema) or ())
        if not fits:
            return False
    if isinstance(value, list):
        return "items" not in schema or all(surely_fits(item, schema["items"]) for item in value)
    if isinstance(value, dict):
        named, others = schema.get("properties", {}), schema.get("additionalProperties", True)
        is_complete = all(name in value for name in schema.get("required", ()))
        return is_complete and all(surely_fits(member, named.get(name, others)) for name, member in value.items())
    return True
