"""Whole requests: transactions that mix definitions and rows, many of them meant to fail, and rows
without SQL."""

import urllib.parse

from .changes import change, delete, insert, statement
from .definitions import analyze, define
from .history import Request
from .queries import query
from .schema import MIN_TABLES, quote_text
from .session import session_statements
from .virtual_tables import change_virtual

MAX_STATEMENTS = 6


def failing_statement(draw, schema):
    """One that is refused, after the others have been run."""
    tables = schema.those(lambda table: table.is_plain)
    general = [
        "INSERT INTO nowhere VALUES (1)",
        "SELECT abs(1 << 63)",
        "SELECT json('{')",
        "BEGIN",
        draw.pick("COMMIT", "ROLLBACK"),
        draw.pick("ATTACH ':memory:' AS other", "SELECT count(*) FROM sqlite_dbpage"),
        "PRAGMA ignore_check_constraints = ON",
        "SELECT 1; SELECT 2",
        "DROP TABLE nowhere",
        "INSERT INTO _cluster_meta VALUES (1)",
        "SELEC 1",
    ]
    if not tables or draw.one_in(2):
        return {"sql": draw.pick_from(general)}
    table = draw.pick_from(tables)
    choice = draw.number(0, 3)
    if choice == 0:  # a version conflict
        return {"sql": f"DELETE FROM {table.sql} WHERE 0"}
    if choice == 1:
        return {**insert(draw, schema, table), "expect_rows": 77}
    if choice == 2:
        return {**delete(draw, schema, table), "params": [1, 2, 3]}
    return statement(f"SELECT {table.names[0]}, abs(1 << 63) FROM {table.sql}")


def transaction(draw, schema):
    """A request, and the draft that `schema` has to adopt if it is committed."""
    draft = schema.draft()
    if draft.repair:
        return Request("/v1/transactions", {"statements": [{"sql": draft.repair}]}), draft
    if statements := whole_transaction(draw, draft):
        return Request("/v1/transactions", {"statements": statements}), draft
    if len(draft.tables) < 5 or draw.one_in(15):
        statements += define(draw, draft)
    count = draw.pick(1, 1, 2, 3, MAX_STATEMENTS) - len(statements)
    tables = draft.those()
    statements += [row_statement(draw, draft) for _ in range(count if tables else 0)]
    if "session" in draw.features and draft.tables and draw.one_in(6):
        place = draw.pick(len(statements), draw.number(0, len(statements)))
        statements[place:place] = session_statements(draw, draft, row_statement)
    has_definition = len(draft.tables) >= MIN_TABLES and draft.tables != draft.before
    if draw.one_in(3 if has_definition else 8):  # what a definition leaves behind is of interest
        statements.append(failing_statement(draw, draft))
    if draw.one_in(10):
        statements = draw.shuffled(statements)
    if draw.is_repeatable and any(each["sql"].startswith("DROP TABLE") for each in statements):
        # With this PRAGMA, Quorate drops a table as if foreign keys were off (docs/reference/sql.md).
        statements = [each for each in statements if "defer_foreign_keys" not in each["sql"]]
    body = {"statements": statements}
    if draw.one_in(15):
        body["mode"] = "dual_write"
    key = f"k{draw.random.getrandbits(48):x}" if draw.one_in(6) else None
    return Request("/v1/transactions", body, key=key), draft


def whole_transaction(draw, schema):
    """Now and then, statements that need a transaction of their own; else none."""
    has_session = "session" in draw.features
    if has_session and draw.one_in(300):
        return [statement("VACUUM")]
    if "statistics" not in draw.features or not schema.tables or not draw.one_in(150):
        return []
    texts = [analyze(draw, schema)]
    if has_session and draw.one_in(3):
        # Which tables it analyzes depends on the earlier queries of the connection.
        texts = ["PRAGMA optimize", *["ANALYZE"] * draw.is_repeatable]
    if draw.is_repeatable:
        # A connection plans with the statistics that it has read last. This makes all read them.
        name = schema.new_name("z")
        texts = [f"CREATE TABLE {name} (a)", *texts, f"ALTER TABLE {name} ADD b", f"DROP TABLE {name}"]
    return [statement(text) for text in texts]


def row_statement(draw, schema):
    tables = schema.those()
    if draw.one_in(12):
        return {"sql": query(draw, schema, draw.number(1, 3))}
    if draw.one_in(25):
        return trim(draw, schema)
    if draw.one_in(40):
        return maintenance(draw, schema)
    table = draw.pick_from([table for table in tables if table.writable] or tables)
    return change_virtual(draw, schema, table) if table.is_virtual else change(draw, schema, table)


def maintenance(draw, schema):
    """What the API permits besides rows and definitions."""
    table = draw.pick_from(schema.those())
    kinds = [
        f"UPDATE sqlite_sequence SET seq = {draw.number(0, 60)}",
        f"DELETE FROM sqlite_sequence WHERE name = {quote_text(table.name)}",
    ]
    if "catalog" in draw.features:
        one = draw.pick("table_info", "table_xinfo", "index_list", "foreign_key_check")
        every = draw.pick("integrity_check", "quick_check", "foreign_key_check", "table_list")
        kinds += [
            f"PRAGMA {one}({table.sql})",
            f"PRAGMA {every}({table.sql})" if draw.is_repeatable else f"PRAGMA {every}",
            f"EXPLAIN QUERY PLAN SELECT * FROM {table.sql}",
        ]
    return statement(draw.pick_from(kinds))


def trim(draw, schema):
    """Keeps tables small, so that the next statements stay quick."""
    table = draw.pick_from(schema.those(lambda table: table.form != "view") or schema.those())
    return statement(
        f"DELETE FROM {table.sql}"
        + ("" if draw.one_in(3) or not table.row_id else f" WHERE {table.row_id} % 3")
    )


def row_request(draw, schema):
    """Rows as resources; None while there is no table for it."""
    tables = schema.draft().those(lambda table: table.is_plain)
    if not tables:
        return None
    if not draw.one_in(10):
        tables = [table for table in tables if "version" in table.names] or tables
    table = draw.pick_from(tables)
    path = f"/v1/tables/{urllib.parse.quote(table.name)}/rows"
    row = {column.name: draw.pick(None, 1, 7, "a", 2.5) for column in draw.some(table.writable)}
    if draw.one_in(2):
        return Request(path, row)
    method = draw.pick("PUT", "PATCH", "DELETE")
    return Request(f"{path}/{draw.number(0, 20)}", None if method == "DELETE" else row, method)
