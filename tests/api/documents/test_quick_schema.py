"""The shortcut in the check of responses must agree with jsonschema."""

import jsonschema
from contract import SCHEMAS
from quick_schema import surely_fits

SCALARS = [None, True, -1, 1, 1.0, 1.5, "", "7", "leader"]
VALUES = [*SCALARS, [], {}, [1, {}], [[None, []]], {"base64": "AA=="}, {"base64": 1}, {"sql": "x", "unknown": 1}]


def test_it_agrees_on_every_schema_and_member_of_the_document():
    verdicts = set()
    for name, schema in SCHEMAS.items():
        # Without the required members, one member decides.
        optional = {keyword: argument for keyword, argument in schema.items() if keyword != "required"}
        members = [{member: value} for member in schema.get("properties", {}) for value in VALUES]
        for checked, values in ((schema, VALUES), (optional, members)):
            validator = jsonschema.Draft4Validator(checked)
            for value in values:
                verdicts.add(verdict := surely_fits(value, checked))
                assert verdict == validator.is_valid(value), (name, value)
    assert verdicts == {True, False}
