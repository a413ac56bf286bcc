"""The table of the fields that responses have gained since each release."""

from tools.added_fields import TABLE, Document, added, table_text

DOCUMENT = Document("components: {schemas: {Item: {properties: {old: {}, new: {}}}}}")
OLD = {"properties": {"old": {}}}
NEW = {"$ref": "#/components/schemas/Item"}


def test_the_table_is_current():
    assert TABLE.read_text() == table_text(), "run python3 -m tools.added_fields"


def test_fields_are_found_in_arrays_maps_and_alternatives():
    def around(item):
        return [{"properties": {"list": {"items": item}, "map": {"additionalProperties": item},
                                "either": {"oneOf": [{"type": "string"}, item]}}}]

    new = {"new": None}
    assert added(DOCUMENT, around(OLD), DOCUMENT, around(NEW)) == {"list": new, "map": {"*": new}, "either": new}


def test_an_object_that_was_open_keeps_all_fields():
    assert added(DOCUMENT, [{"type": "object"}], DOCUMENT, [NEW]) == {}
    assert added(DOCUMENT, [{**OLD, "additionalProperties": {}}], DOCUMENT, [NEW]) == {}
