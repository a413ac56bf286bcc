"""Responses may gain fields without breaking a generated client."""

import pytest

from contract import DOCUMENT, check, operations, resolve


def parts_of(node, seen):
    """Every object in a part of the document, and in what it refers to."""
    if isinstance(node, dict) and id(node := resolve(node)) not in seen:
        seen.add(id(node))
        yield node
        node = list(node.values())
    for child in node if isinstance(node, list) else []:
        yield from parts_of(child, seen)


def test_every_response_may_gain_fields():
    schemas = DOCUMENT["components"]["schemas"]
    # The schema Value names these two in words only.
    roots = [schemas["Base64Value"], schemas["RealValue"], *(each["responses"] for _, _, each in operations())]
    parts = list(parts_of(roots, set()))
    assert schemas["Node"] in parts
    assert [part for part in parts if part.get("additionalProperties") is False] == []


def test_our_own_tests_still_notice_a_field_that_is_not_documented():
    schema = {"$ref": "#/components/schemas/TransactionState"}
    check({"key": "k", "state": "in_doubt"}, schema)
    with pytest.raises(AssertionError, match="'more' was unexpected"):
        check({"key": "k", "state": "in_doubt", "more": 1}, schema)
