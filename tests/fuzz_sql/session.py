"""SQL whose effect lasts for one transaction: TEMP objects, savepoints and PRAGMAs."""

from collections.abc import Callable

from .changes import change, statement
from .definitions import alter, create_index, create_trigger, create_view, define
from .draw import Draw
from .outcomes import Json
from .schema import Draft
from .tables import create_table

# Returns a statement that reads or changes rows.
RowStatement = Callable[[Draw, Draft], Json]

STORAGE_PRAGMAS = (
    "journal_mode = delete",
    "journal_mode = WAL",
    "synchronous = OFF",
    "cache_size = 10",
    "temp_store = MEMORY",
    "busy_timeout = 100",
    "incremental_vacuum",
    "incremental_vacuum(2)",
)
SWITCHES = ("defer_foreign_keys", "legacy_alter_table", "recursive_triggers")
SAVEPOINTS = ("a", "b", "A")


def session_statements(draw: Draw, schema: Draft, row_statement: RowStatement) -> list[Json]:
    """`schema` must have a table."""
    kind = draw.pick_weighted({temporary: 4, savepoint: 4, switch: 3, other_pragma: 1})
    statements: list[Json] = kind(draw, schema, row_statement)
    return statements


def scratch(schema: Draft) -> Draft:
    """Returns a draft for definitions that do not last."""
    return Draft(schema.tables, schema.take_number)


def some_rows(draw: Draw, schema: Draft, row_statement: RowStatement) -> list[Json]:
    return [row_statement(draw, schema) for _ in range(draw.number(1, 2) if schema.tables else 0)]


def temporary(draw: Draw, schema: Draft, row_statement: RowStatement) -> list[Json]:
    local = scratch(schema)
    table = draw.pick_from(local.those(lambda table: table.is_plain) or local.those())
    kind = draw.number(0, 5)
    if kind == 0:
        texts = [create_trigger(draw, local, table)]
    elif kind == 1:  # hides the table of that name
        texts = [f"CREATE TABLE {table.sql} AS SELECT * FROM main.{table.sql} LIMIT 5"]
    else:
        texts = create_view(draw, local) if kind == 2 else [create_table(draw, local)]
        [table] = local.those(lambda table: table.name not in schema.tables)
    statements = [statement(text.replace("CREATE", "CREATE TEMP", 1)) for text in texts]
    if kind == 3:
        statements.append(statement(create_index(draw, Draft({table.name: table}, schema.take_number))))
    statements += [change(draw, local, table) for _ in range(draw.number(1, 2) if table.writable else 0)]
    statements += [*some_rows(draw, local, row_statement), statement(f"SELECT * FROM {table.sql} LIMIT 20")]
    if kind == 1 and not draw.one_in(5):
        statements.append(statement(f"DROP TABLE temp.{table.sql}"))
    return statements


def savepoint(draw: Draw, schema: Draft, row_statement: RowStatement) -> list[Json]:
    name = draw.pick_from(SAVEPOINTS)
    if draw.one_in(15):  # of a savepoint that an earlier transaction may have left open
        return [statement(f"{draw.pick('RELEASE', 'ROLLBACK TO')} {name}")]
    is_undone = draw.one_in(2)
    local = scratch(schema) if is_undone else schema
    inner = define(draw, local) if draw.one_in(4) else []
    if local.tables and draw.one_in(4):
        inner += session_statements(draw, scratch(local), row_statement)
    inner += some_rows(draw, local, row_statement)
    ends = [f"ROLLBACK TO {name}"] * is_undone + [f"RELEASE {name}"] * (not draw.one_in(3))
    return [statement(f"SAVEPOINT {name}"), *inner, *map(statement, ends)]


def switch(draw: Draw, schema: Draft, row_statement: RowStatement) -> list[Json]:
    name = draw.pick_from(SWITCHES)
    statements = [statement(f"PRAGMA {name} = {draw.pick('ON', 'ON', '1', 'OFF')}")]
    if name == "legacy_alter_table":
        statements.append(statement(alter(draw, schema)))
    return statements + some_rows(draw, schema, row_statement)


def other_pragma(draw: Draw, _schema: Draft, _row_statement: RowStatement) -> list[Json]:
    """Reads a switch, which no earlier transaction may have left on, or sets what is ignored."""
    return [statement(f"PRAGMA {draw.pick_from(draw.pick(SWITCHES, STORAGE_PRAGMAS))}")]
