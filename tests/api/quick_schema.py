"""Accepts the usual values of a JSON Schema (draft 4) many times sooner than jsonschema, which decides all others."""

import functools
import itertools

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
# By a schema's id and a type of value. Each entry holds its schema, so that the id stays in use.
KNOWN_CHECKS = {}


def surely_fits(value, schema):
    """False also where it cannot tell. The schema has no references, and does not change."""
    checks = checks_for(type(value), schema)
    if checks is None:
        return False
    for check in checks:  # noqa: SIM110  (all() takes twice as long)
        if not check(value):
            return False
    return True


def checks_for(kind, schema):
    """Returns what is left to check in a value of this type, or None if no such value surely fits."""
    key = id(schema), kind
    if key not in KNOWN_CHECKS:
        KNOWN_CHECKS[key] = find_checks(kind, schema), schema
    return KNOWN_CHECKS[key][0]


def find_checks(kind, schema):
    if not isinstance(schema, dict) or kind not in TYPES:
        return [] if schema is True else None
    types = schema.get("type", TYPES[kind])
    if TYPES[kind].isdisjoint([types] if isinstance(types, str) else types):
        return None
    checks = [functools.partial(obeys, OTHER_KEYWORDS[keyword], argument, schema)
              for keyword, argument in schema.items() if keyword in OTHER_KEYWORDS]
    checks += [functools.partial(surely_fits, schema=each) for each in schema.get("allOf", ())]
    if "anyOf" in schema and all(checks_for(kind, each) != [] for each in schema["anyOf"]):
        checks.append(lambda value: any(surely_fits(value, each) for each in schema["anyOf"]))
    if kind is list and "items" in schema:
        checks.append(lambda items: all(map(surely_fits, items, itertools.repeat(schema["items"]))))
    if kind is dict:
        required = set(schema.get("required", ()))
        named, others = schema.get("properties", {}), schema.get("additionalProperties", True)
        checks.append(lambda members: required <= members.keys() and all(
            surely_fits(member, named.get(name, others)) for name, member in members.items()))
    return checks


def obeys(rule, argument, schema, value):
    return not list(rule(VALIDATOR, argument, value, schema) or ())
