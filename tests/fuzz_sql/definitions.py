"""All other definitions: indexes, views, triggers, ALTER TABLE, and what maintains a schema."""

import dataclasses

from .changes import change, statement
from .expressions import condition, expression
from .queries import query
from .schema import MAX_TABLES, MIN_TABLES, Column, Table
from .tables import create_table
from .values import pure_default
from .virtual_tables import create_virtual

MAX_COLUMNS = 10
STATISTICS = (
    "ANALYZE",
    "ANALYZE",
    "ANALYZE {}",
    "DELETE FROM sqlite_stat1",
    "DROP TABLE sqlite_stat1",
    "UPDATE sqlite_stat1 SET stat = '1000 1'",
    "INSERT INTO sqlite_stat1 VALUES ({!r}, NULL, '100000')",
)


def define(draw, schema):
    """Statements that define one thing. `schema` is changed as it would be by them."""
    sql = definition(draw, schema)
    return [statement(text) for text in ([sql] if isinstance(sql, str) else sql)]


def definition(draw, schema):
    tables = schema.those()
    virtual = {"full_text", "rtree"} & draw.features
    if len(tables) < MIN_TABLES:
        return (
            create_virtual(draw, schema)
            if virtual and draw.one_in(3)
            else create_table(draw, schema)
        )
    kinds = {
        create_index: 6,
        create_trigger: 5,
        create_view: 2,
        alter: 5,
        drop: 4 if len(tables) > MAX_TABLES else 1,
        reindex: 1,
    }
    if len(tables) <= MAX_TABLES:
        kinds[lambda *_: create_table(draw, schema)] = 4
        if virtual:
            kinds[lambda *_: create_virtual(draw, schema)] = 3
    if "statistics" in draw.features and not draw.is_repeatable:  # see whole_transaction()
        kinds[analyze] = 3
    return draw.pick_weighted(kinds)(draw, schema)


def plain_table(draw, schema):
    return draw.pick_from(schema.those(lambda table: table.is_plain) or schema.those())


def create_index(draw, schema):
    table = plain_table(draw, schema)
    parts = [
        f"{name}{draw.pick('', ' DESC', ' COLLATE NOCASE')}"
        for name in draw.some(table.names, 1, 3)
    ]
    if draw.one_in(4):
        parts[0] = expression(draw, table.names, 1, pure=True)
    where = f" WHERE {condition(draw, table.names, pure=True)}" if draw.one_in(4) else ""
    head = f"CREATE {draw.pick('', '', '', 'UNIQUE')} INDEX {schema.new_name('i')}"
    return f"{head} ON {table.sql} ({', '.join(parts)}){where}"


def create_view(draw, schema):
    width = draw.number(1, 3)
    columns = tuple(map(Column, ("a", "b", "c")[:width]))
    source = query(draw, schema, width)
    view = Table(schema.new_name("v"), columns, "view")
    trigger = create_trigger(draw, schema, view)
    schema.add(view)
    return [f"CREATE VIEW {view.sql} ({', '.join(view.names)}) AS {source}", trigger]


def create_trigger(draw, schema, view=None):
    """It writes to its own table or to one of higher rank, so that triggers do not go in circles."""
    table = view or plain_table(draw, schema)
    event = "INSERT" if view else draw.pick("INSERT", "INSERT", "UPDATE", "DELETE")
    scope = [
        f"{row}.{name}"
        for row in (
            ("new",) if event == "INSERT" else ("old",) if event == "DELETE" else ("old", "new")
        )
        for name in table.names
    ]
    moment = "INSTEAD OF" if table.form == "view" else draw.pick("BEFORE", "AFTER")
    head = f"CREATE TRIGGER {schema.new_name('g')} {moment}"
    when = f" WHEN {condition(draw, scope)}" if draw.one_in(4) else ""
    numbers = [column.sql for column in table.writable if column.kind == "integer"]
    if event == "INSERT" and table.form != "view" and numbers and draw.one_in(6):
        column = draw.pick_from(numbers)
        return (
            f"{head} INSERT ON {table.sql} "
            f"WHEN typeof(new.{column}) = 'integer' AND new.{column} BETWEEN 1 AND 6 BEGIN "
            f"INSERT OR IGNORE INTO {table.sql} ({column}) VALUES (new.{column} - 1); END"
        )
    actions = [action(draw, schema, table, scope) for _ in range(draw.number(1, 2))]
    return f"{head} {event} ON {table.sql}{when} BEGIN {' '.join(actions)} END"


def action(draw, schema, table, scope):
    higher = schema.those(
        lambda other: other.form != "view"
        and other.writable
        and (other.rank > table.rank or other.is_virtual)
    )
    if table.is_plain and table.writable and draw.one_in(5):
        higher = [table]  # no trigger calls itself, so this comes to an end too
    if not higher or draw.one_in(6):
        kind = draw.pick("IGNORE", "ABORT, 'no'", "FAIL, 'no'", "ROLLBACK, 'no'")
        return (
            f"SELECT RAISE({kind}) WHERE {condition(draw, scope)} AND {draw.pick_from(scope)} > 20;"
        )
    other = draw.pick_from(higher)
    columns = draw.some(other.writable, 1, 3)
    kind = draw.number(0, 4)
    if kind == 0 and other.is_plain:
        match = f"{draw.pick_from(other.names)} = {draw.pick_from(scope)}"
        return f"DELETE FROM {other.sql} WHERE {match};"
    if kind == 1 and other.is_plain:
        return (
            f"UPDATE OR IGNORE {other.sql} SET {columns[0].sql} = {draw.pick_from(scope)} "
            f"WHERE {draw.pick_from(other.names)} = {draw.pick_from(scope)};"
        )
    values = [
        draw.pick_from(scope) if draw.one_in(2) else expression(draw, scope, 1) for _ in columns
    ]
    verb = draw.pick("INSERT OR IGNORE", "INSERT OR REPLACE", "INSERT")
    names = ", ".join(column.sql for column in columns)
    return f"{verb} INTO {other.sql} ({names}) VALUES ({', '.join(values)});"


def alter(draw, schema):
    table = draw.pick_from(schema.those(lambda table: table.form != "view") or schema.those())
    head = f"ALTER TABLE {table.sql}"
    schema.remove(table)
    kind = draw.number(0, 3)
    if kind == 0 or table.is_virtual:
        new = schema.add(dataclasses.replace(table, name=schema.new_name(table.name[0] + "r")))
        return f"{head} RENAME TO {new.sql}"
    if kind == 1 and len(table.columns) < MAX_COLUMNS:
        column = Column(
            schema.new_name("n"), draw.pick("integer", "text", "any"), writable=not draw.one_in(5)
        )
        schema.add(dataclasses.replace(table, columns=(*table.columns, column)))
        names = {
            "integer": "INT",
            "text": "TEXT",
            "any": "ANY" if "STRICT" in table.options else "",
        }
        rest = (
            f" DEFAULT {pure_default(draw, column.kind)}{draw.pick('', ' NOT NULL')}"
            if column.writable and draw.one_in(2)
            else (
                ""
                if column.writable
                else f" GENERATED ALWAYS AS ({draw.pick_from(table.names)}) VIRTUAL"
            )
        )
        return f"{head} ADD COLUMN {column.sql} {names[column.kind]}{rest}"
    place = draw.number(0, len(table.columns) - 1)
    old = table.columns[place]
    if kind == 2:
        new = dataclasses.replace(old, name=schema.new_name("m"))
        columns = (*table.columns[:place], new, *table.columns[place + 1 :])
        schema.add(
            dataclasses.replace(
                table, columns=columns, key=new.name if table.key == old.name else table.key
            )
        )
        return f"{head} RENAME COLUMN {old.sql} TO {new.sql}"
    if len(table.columns) > 2:
        schema.add(
            dataclasses.replace(table, columns=table.columns[:place] + table.columns[place + 1 :])
        )
    return f"{head} DROP COLUMN {old.sql}"


def drop(draw, schema):
    table = draw.pick_from(schema.those())
    schema.remove(table)
    return f"DROP {'VIEW' if table.form == 'view' else 'TABLE'} {table.sql}"


def reindex(draw, schema):
    return draw.pick("REINDEX", f"REINDEX {plain_table(draw, schema).sql}", "REINDEX NOCASE")


def analyze(draw, schema):
    return draw.pick_from(STATISTICS).format(plain_table(draw, schema).name)
