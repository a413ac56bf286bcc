"""INSERT, UPDATE and DELETE on whatever holds rows."""

from .expressions import condition, expression
from .queries import query
from .values import literal, parameter

CONFLICT = {"": 12, "OR REPLACE": 4, "OR IGNORE": 4, "OR FAIL": 1, "OR ABORT": 1, "OR ROLLBACK": 1}
MAX_BATCH = 12


class Parameters:
    """Values in the order of their placeholders; some are written into the text instead."""

    def __init__(self, draw):
        self.draw = draw
        self.values = []

    def value(self, kind):
        if self.draw.one_in(2):
            return literal(self.draw, kind)
        self.values.append(parameter(self.draw, kind))
        return "?"


def statement(sql, values=None, **fields):
    """As POST /v1/transactions takes it. Most may find no row."""
    return {"sql": sql, **({"params": values} if values else {}), "allow_no_rows": True, **fields}


def conflict(draw, table):
    return "" if table.form == "view" else draw.pick_weighted(CONFLICT)


def target_columns(draw, table, all_of_them=False):
    """Some are left out, so that defaults and new row ids are used."""
    columns = [column for column in table.writable if all_of_them or not draw.one_in(5)]
    if table.key and draw.one_in(2) and len(columns) > 1:
        columns = [column for column in columns if column.name != table.key]
    names = [(column.sql, column.kind) for column in columns or table.writable[:1]]
    if table.row_id and table.form != "view" and draw.one_in(8) and table.key is None:
        names.append((table.row_id, "integer"))
    return names


def returning(draw, table):
    if table.is_virtual or not draw.one_in(12):
        return ""
    return (
        f" RETURNING {draw.pick('*', draw.pick_from(table.names), expression(draw, table.names))}"
    )


def upsert(draw, table):
    if not table.is_plain or not table.writable or not draw.one_in(5):
        return ""
    if draw.one_in(3):
        return " ON CONFLICT DO NOTHING"
    column = draw.pick_from(table.writable)
    aim = f"({table.key})" if table.key and draw.one_in(2) else ""
    value = draw.pick(f"excluded.{column.sql}", f"{column.sql} + 1", literal(draw, column.kind))
    where = f" WHERE {condition(draw, [f'excluded.{column.sql}'])}" if draw.one_in(3) else ""
    clause = f" ON CONFLICT {aim} DO UPDATE SET {column.sql} = {value}{where}"
    if draw.one_in(6):  # most are refused, because the column is not unique
        first = f" ON CONFLICT ({draw.pick_from(table.names)}) DO NOTHING"
        return first * draw.number(1, 2) + clause
    return clause


def insert(draw, schema, table):
    columns = target_columns(draw, table)
    names = ", ".join(name for name, _ in columns)
    verb = "REPLACE" if draw.one_in(25) else f"INSERT {conflict(draw, table)}"
    head = f"{verb} INTO {table.sql} ({names}) "
    if draw.one_in(4):
        tail = "" if table.is_virtual else upsert(draw, table)
        source = query(draw, schema, len(columns))
        if tail:  # without WHERE the parser takes ON for a join
            source = f"SELECT * FROM ({source}) WHERE true"
        return statement(head + source + tail + returning(draw, table))
    if draw.one_in(12):
        rows = [
            [parameter(draw, kind) for _, kind in columns] for _ in range(draw.number(2, MAX_BATCH))
        ]
        marks = ", ".join("?" * len(columns))
        return {
            "sql": f"{head}VALUES ({marks}){upsert(draw, table)}",
            "params_batch": rows,
            "allow_no_rows": True,
        }
    if draw.one_in(60) and verb != "REPLACE" and table.is_plain:
        return statement(f"INSERT INTO {table.sql} DEFAULT VALUES")
    parameters = Parameters(draw)
    rows = [
        f"({', '.join(parameters.value(kind) for _, kind in columns)})"
        for _ in range(draw.pick(1, 1, 1, 2, 4))
    ]
    return statement(
        f"{head}VALUES {', '.join(rows)}{upsert(draw, table)}{returning(draw, table)}",
        parameters.values,
    )


def update(draw, schema, table):
    columns = draw.some(table.writable, 1, 3)
    parameters = Parameters(draw)
    names = table.names
    parts = []
    for column in columns:
        choice = draw.number(0, 5 if column.name != table.key else 3)
        value = (
            parameters.value(column.kind)
            if choice < 3
            else (
                f"{column.sql} + {draw.number(0, 3)}"
                if choice == 3 and column.kind == "integer"
                else expression(draw, names) if choice < 5 else f"({query(draw, schema, 1)})"
            )
        )
        parts.append(f"{column.sql} = {value}")
    if table.row_id and table.is_plain and draw.one_in(15):
        parts.append(f"{table.row_id} = {table.row_id} + {draw.number(-2, 40)}")
    source = ""
    if table.is_plain and draw.one_in(12):
        source = f" FROM ({query(draw, schema, 1)}) AS source"
    return statement(
        f"UPDATE {conflict(draw, table)} {table.sql} SET {', '.join(parts)}{source}"
        f"{where(draw, table)}{'' if source else returning(draw, table)}",
        parameters.values,
    )


def delete(draw, _schema, table):
    return statement(
        f"DELETE FROM {table.sql}{where(draw, table, every=12)}{returning(draw, table)}"
    )


def where(draw, table, every=20):
    """All rows once in `every` times."""
    names = table.names + ([table.row_id] if table.row_id else [])
    text = "" if draw.one_in(every) else f" WHERE {condition(draw, names)}"
    limited = table.is_plain and draw.one_in(15)  # an error with RETURNING
    return f"{text} ORDER BY {draw.pick_from(names)} LIMIT {draw.number(1, 5)}" if limited else text


def change(draw, schema, table):
    """One statement that writes to the table."""
    schema.written.add(table.name)
    if table.form == "view":
        return insert(draw, schema, table)
    kind = draw.pick_weighted({insert: 6, update: 3, delete: 1})
    return kind(draw, schema, table)
