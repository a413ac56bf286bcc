"""CREATE TABLE in all its forms."""

import dataclasses

from .expressions import condition, expression
from .queries import query
from .schema import Column, Table, quote
from .values import literal

STRICT_TYPES = {
    "INTEGER": "integer",
    "INT": "integer",
    "REAL": "real",
    "TEXT": "text",
    "BLOB": "blob",
    "ANY": "any",
}
LOOSE_TYPES = {
    "INTEGER": "integer",
    "INT": "integer",
    "BIGINT": "integer",
    "TEXT": "text",
    "VARCHAR(10)": "text",
    "REAL": "real",
    "DOUBLE PRECISION": "real",
    "NUMERIC": "any",
    "BLOB": "blob",
    "": "any",
    "DATETIME": "text",
}
PLAIN_NAMES = ("a", "b", "c", "d", "e", "f")
ODD_NAMES = (
    "rowid",
    "oid",
    "_rowid_",
    "select",
    "two words",
    'quo"te',
    "naïve",
    "old",
    "x'y",
    "Ä",
    "version",
)
ACTIONS = ("CASCADE", "SET NULL", "SET DEFAULT", "RESTRICT", "NO ACTION")
ROW_ID_NAMES = ("rowid", "_rowid_", "oid")


def create_table(draw, schema):
    """Returns the statement and adds the table to `schema`."""
    if draw.one_in(7) and schema.tables:
        return create_as(draw, schema)
    strict, without_row_id = draw.one_in(5), draw.one_in(4)
    names = [
        draw.pick_from(ODD_NAMES) if draw.one_in(14) else name
        for name in PLAIN_NAMES[: draw.number(2, 6)]
    ]
    if draw.one_in(4):
        names.append("version")
    if draw.one_in(50):  # nothing is left to call the row id by
        names[:0] = ROW_ID_NAMES
    names = list(dict.fromkeys(names))
    types = STRICT_TYPES if strict else LOOSE_TYPES
    declared = {name: draw.pick_from(list(types)) for name in names}
    key, clause, table_key = choose_key(draw, names, without_row_id)
    if clause.startswith("INTEGER"):
        declared[key] = "INTEGER"
        clause = clause.removeprefix("INTEGER")
    columns, definitions = [], []
    for name in names:
        column = Column(name, types[declared[name]])
        if name == "version" and name != key:
            columns.append(dataclasses.replace(column, kind="integer"))
            definitions.append("version INTEGER NOT NULL DEFAULT 1")
            continue
        text = f"{column.sql} {declared[name]}"
        text += clause if name == key else constraints(draw, schema, column)
        columns.append(column)
        definitions.append(text)
    name = schema.new_name(draw.pick_weighted({"t": 12, "Tä": 1}))
    if key and draw.one_in(5):  # a tree
        definitions[draw.number(0, len(definitions) - 1)] += refer_to(draw, quote(name), key)
    add_generated(draw, columns, definitions, "TEXT" if strict else "")
    definitions += table_key + table_constraints(draw, schema, columns)
    options = ["WITHOUT ROWID"] * without_row_id + ["STRICT"] * strict
    row_id = (
        None if without_row_id else next((name for name in ROW_ID_NAMES if name not in names), None)
    )
    table = schema.add(
        Table(
            name,
            tuple(columns),
            "without_rowid" if without_row_id else "rows",
            row_id,
            key,
            frozenset(options),
            rank=schema.take_number(),
        )
    )
    return f"CREATE TABLE {table.sql} ({', '.join(definitions)}) {', '.join(options)}"


def choose_key(draw, names, without_row_id):
    """The column that is the key, what its definition says, and the key of several columns as a
    list of at most one."""
    key = draw.pick_from(names)
    if without_row_id:
        if len(names) > 1 and draw.one_in(2):
            parts = [
                Column(name).sql
                + draw.pick("", " COLLATE NOCASE", " COLLATE RTRIM")
                + draw.pick("", " DESC")
                for name in draw.some(names, 2, 3)
            ]
            return None, "", [f"PRIMARY KEY ({', '.join(parts)})"]
        return (
            key,
            draw.pick(" PRIMARY KEY", " PRIMARY KEY DESC", " COLLATE NOCASE PRIMARY KEY"),
            [],
        )
    clause = draw.pick_weighted(
        {
            "INTEGER PRIMARY KEY": 6,
            "INTEGER PRIMARY KEY AUTOINCREMENT": 3,
            "INTEGER PRIMARY KEY DESC": 1,
            "INTEGER PRIMARY KEY ON CONFLICT REPLACE": 1,
            " PRIMARY KEY": 2,
            " PRIMARY KEY ON CONFLICT REPLACE": 1,
            "": 3,
        }
    )
    return (key if clause else None), clause, []


def constraints(draw, schema, column):
    text = ""
    if draw.one_in(8):
        text += " NOT NULL" + draw.pick("", " ON CONFLICT IGNORE", " ON CONFLICT REPLACE")
    if draw.one_in(4) or "NOT NULL" in text:
        constant = f"({literal(draw, column.kind)})"
        changing = () if draw.is_repeatable else ("(random() % 100)", "CURRENT_TIMESTAMP")
        text += f" DEFAULT {draw.pick(constant, *changing, '7')}"
    if draw.one_in(6):
        text += " UNIQUE" + draw.pick(
            "", "", " ON CONFLICT REPLACE", " ON CONFLICT IGNORE", " ON CONFLICT ROLLBACK"
        )
    if draw.one_in(10):
        check = condition(draw, [column.sql], pure=True)
        text += f" CHECK ({check} OR {column.sql} IS NULL OR {column.sql} > 1)"
    if draw.one_in(8):
        text += draw.pick(" COLLATE NOCASE", " COLLATE RTRIM", " COLLATE BINARY")
    if draw.one_in(12):
        text += references(draw, schema)
    return text


def references(draw, schema):
    parents = schema.those(lambda table: table.is_plain and table.key)
    if not parents:
        return ""
    parent = draw.pick_from(parents)
    return refer_to(draw, parent.sql, parent.key)


def refer_to(draw, table, key):
    return (
        f" REFERENCES {table} ({Column(key).sql}) ON DELETE {draw.pick_from(ACTIONS)}"
        f" ON UPDATE {draw.pick_from(ACTIONS)}{draw.pick('', ' DEFERRABLE INITIALLY DEFERRED')}"
    )


def add_generated(draw, columns, definitions, kind):
    """Generated columns, before, between and after the others."""
    for number in range(draw.pick(0, 0, 0, 1, 2)):
        sources = [column.sql for column in columns if column.writable]
        column = Column(f"g{number}", "any", writable=False)
        place = draw.number(0, len(columns))
        columns.insert(place, column)
        value = expression(draw, sources, 1, pure=True)
        definitions.insert(
            place,
            f"{column.sql} {kind} GENERATED ALWAYS AS ({value}) {draw.pick('VIRTUAL', 'STORED')}"
            f"{draw.pick('', '', ' UNIQUE')}",
        )


def table_constraints(draw, _schema, columns):
    names = [column.sql for column in columns]
    found = []
    if draw.one_in(8):
        found.append(
            f"UNIQUE ({', '.join(draw.some(names, 1, 2))}){draw.pick('', ' ON CONFLICT REPLACE')}"
        )
    if draw.one_in(12):
        found.append(f"CHECK (({condition(draw, names, pure=True)}) IS NOT 0)")
    return found


def create_as(draw, schema):
    width = draw.number(1, 4)
    names = PLAIN_NAMES[:width]
    source = query(draw, schema, width)
    table = schema.add(
        Table(
            schema.new_name("t"),
            tuple(map(Column, names)),
            row_id="rowid",
            rank=schema.take_number(),
        )
    )
    renamed = f"WITH source({', '.join(names)}) AS ({source}) SELECT * FROM source"
    return f"CREATE TABLE {table.sql} AS {renamed}"
