"""SELECTs that return a wanted number of columns and a bounded number of rows."""

from .expressions import condition, expression
from .values import literal

MAX_ROWS = 12
CATALOG = (
    "pragma_table_list",
    "sqlite_schema",
    "pragma_table_info('{}')",
    "pragma_index_list('{}')",
    "pragma_table_xinfo('{}')",
    "pragma_foreign_key_list('{}')",
    "pragma_collation_list",
    "pragma_integrity_check",
    "pragma_user_version",
    "pragma_index_info('{}')",
    "pragma_foreign_key_check",
)
CATALOG_COLUMNS = {
    "pragma_table_list": ("name", "ncol"),
    "sqlite_schema": ("name", "rootpage"),
    "pragma_collation_list": ("name", "seq"),
    "pragma_integrity_check": ("integrity_check",),
    "pragma_user_version": ("user_version",),
    "pragma_foreign_key_check": ("rowid", "parent"),
    "pragma_foreign_key_list('{}')": ("id", '"table"'),
    "pragma_index_list('{}')": ("name", "seq"),
    "pragma_index_info('{}')": ("cid", "name"),
}
# Without page numbers, the tables that Quorate hides, and the order in which a connection lists its tables.
REPEATABLE_CATALOG = {
    "pragma_table_list": "(SELECT name, ncol FROM pragma_table_list WHERE schema = 'main' "
    "AND type = 'table' AND name NOT GLOB '_cluster_*' AND name <> 'sqlite_stat1' "
    "ORDER BY name LIMIT 99)",
    "sqlite_schema": "(SELECT name, rootpage > 0 AS rootpage FROM sqlite_schema "
    "WHERE name NOT GLOB '_cluster_*' AND name <> 'sqlite_stat1')",
    "pragma_integrity_check": "pragma_integrity_check('{}')",
    "pragma_foreign_key_check": "pragma_foreign_key_check('{}')",
}
WINDOWS = (
    "row_number() OVER ({})",
    "rank() OVER ({})",
    "dense_rank() OVER ({})",
    "lag({1}) OVER ({0})",
    "lead({1},1,0) OVER ({0})",
    "sum({1}) OVER ({0} ROWS BETWEEN 1 PRECEDING AND CURRENT ROW)",
    "first_value({1}) OVER ({0})",
    "ntile(3) OVER ({0})",
    "count(*) FILTER (WHERE {1} > 2) OVER ({0})",
    "max({1}) OVER ({0} ROWS UNBOUNDED PRECEDING)",
)
AGGREGATES = (
    "count(*)",
    "sum({} % 1000)",
    "total({})",
    "avg({})",
    "min({})",
    "max({})",
    "count(DISTINCT {})",
    "substr(group_concat({}),1,80)",
    "substr(json_group_array(substr({},1,9)),1,200)",
)
MATCHES = ("'a'", "'a* OR node'", "'log NOT b'", "'\"a b\"'")
SERIES = "WITH RECURSIVE series(x) AS (VALUES(1) UNION ALL SELECT x + 1 FROM series WHERE x < {}) "


def query(draw, schema, width, shape=None):
    """A SELECT with `width` columns."""
    shapes = {
        from_table: 6,
        joined: 5,
        series: 2,
        compound: 2,
        windowed: 2,
        grouped: 2,
        from_json: 1,
        values: 1,
    }
    if "catalog" in draw.features:
        shapes[from_catalog] = 4
    return (shape or draw.pick_weighted(shapes))(draw, schema, width)


def readable(schema):
    """External content can be gone, and contentless tables return NULL: both are of interest."""
    return schema.those()


def finish(draw, text, columns):
    order = (
        f" ORDER BY {', '.join(draw.some(columns, 1, 2))}{draw.pick('', ' DESC')}"
        if columns and draw.one_in(4)
        else ""
    )
    offset = f" OFFSET {draw.number(1, 4)}" if draw.one_in(8) else ""
    return f"{text}{order} LIMIT {draw.number(1, MAX_ROWS)}{offset}"


def outputs(draw, columns, width):
    return ", ".join(
        draw.pick_from(columns) if columns and not draw.one_in(4) else expression(draw, columns)
        for _ in range(width)
    )


def from_table(draw, schema, width):
    tables = readable(schema)
    if not tables:
        return values(draw, schema, width)
    table = draw.pick_from(tables)
    columns = table.names + ([table.row_id] if table.row_id else [])
    where = f" WHERE {condition(draw, columns)}" if draw.one_in(2) else ""
    if table.form.startswith("fts") and draw.one_in(2):
        where = f" WHERE {table.sql} MATCH {draw.pick_from(MATCHES)}"
    return finish(draw, f"SELECT {outputs(draw, columns, width)} FROM {table.sql}{where}", columns)


def joined(draw, schema, width):
    """Which table the outer loop reads, and so the order of the rows, is the planner's choice."""
    tables = [table for table in readable(schema) if not table.is_virtual]
    if len(tables) < 2:
        return values(draw, schema, width)
    left, right = draw.some(tables, 2, 2)
    lefts, rights = [f"l.{name}" for name in left.names], [f"r.{name}" for name in right.names]
    on = f"{draw.pick_from(lefts)} = {draw.pick_from(rights)}"
    if draw.one_in(4):
        on += f" AND {condition(draw, lefts)}"
    kind = draw.pick_weighted({"JOIN": 6, "LEFT JOIN": 1, "FULL JOIN": 1, "CROSS JOIN": 1})
    source = f"{left.sql} l {kind} {right.sql} r ON {on}"
    text = f"SELECT {outputs(draw, lefts + rights, width)} FROM {source}"
    return text if draw.one_in(4) else finish(draw, text, lefts if draw.one_in(3) else [])


def series(draw, _schema, width):
    rows = draw.number(2, 9)
    return (
        SERIES.format(rows) + f"SELECT {outputs(draw, ['x'], width)} FROM series"
        if draw.one_in(2)
        else finish(
            draw, SERIES.format(40) + f"SELECT {outputs(draw, ['x'], width)} FROM series", ["x"]
        )
    )


def compound(draw, schema, width):
    first, second = (f"SELECT * FROM ({from_table(draw, schema, width)})" for _ in range(2))
    operator = draw.pick("UNION", "UNION ALL", "EXCEPT", "INTERSECT")
    return f"{first} {operator} {second} LIMIT {MAX_ROWS}"


def windowed(draw, schema, width):
    tables = readable(schema)
    if not tables:
        return values(draw, schema, width)
    table = draw.pick_from(tables)
    column = draw.pick_from(table.names)
    window = draw.pick("", f"PARTITION BY {column}% 3 ") + f"ORDER BY {draw.pick_from(table.names)}"
    parts = [draw.pick_from(WINDOWS).format(window, column) for _ in range(width)]
    return f"SELECT {', '.join(parts)} FROM {table.sql} LIMIT {MAX_ROWS}"


def grouped(draw, schema, width):
    tables = readable(schema)
    if not tables:
        return values(draw, schema, width)
    table = draw.pick_from(tables)
    parts = [draw.pick_from(AGGREGATES).format(draw.pick_from(table.names)) for _ in range(width)]
    group = draw.pick(
        "",
        f" GROUP BY {draw.pick_from(table.names)}",
        f" GROUP BY {draw.pick_from(table.names)} HAVING count(*) < 9",
    )
    return f"SELECT {', '.join(parts)} FROM {table.sql}{group} LIMIT {MAX_ROWS}"


def from_json(draw, _schema, width):
    source = draw.pick(
        "json_each('[1,2,\"a\",null,2.5]')", 'json_tree(\'{"a":[1,{"b":2}],"c":null}\')'
    )
    columns = ["key", "value", "type", "atom", "id", "fullkey"]
    return finish(draw, f"SELECT {outputs(draw, columns, width)} FROM {source}", [])


def from_catalog(draw, schema, width):
    # The order of this one is that in which a connection came to know the tables.
    source = "pragma_table_list" if draw.one_in(2) else draw.pick_from(CATALOG)
    columns = list(CATALOG_COLUMNS.get(source, ("name", "cid", "type")))
    if draw.is_repeatable:
        source = REPEATABLE_CATALOG.get(source, source)
    tables = schema.those()
    name = draw.pick_from(tables).name.replace("'", "''") if tables else "t"
    return finish(draw, f"SELECT {outputs(draw, columns, width)} FROM {source.format(name)}", [])


def values(draw, _schema, width):
    rows = [f"({', '.join(literal(draw) for _ in range(width))})" for _ in range(draw.number(1, 4))]
    return f"VALUES {', '.join(rows)}"
