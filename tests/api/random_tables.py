"""Two random tables that a foreign key connects, with the same rows in Quorate and in Python's sqlite3."""

import base64
import contextlib
import dataclasses
import math
import random
import sqlite3
from typing import Any

TYPES = ["INTEGER", "REAL", "DECIMAL(9, 2)", "TEXT", "VARCHAR(9)", "BLOB", "", "", "ANY"]
STRICT_TYPES = ["ANY", "ANY", "TEXT"]
COLLATIONS = ["", "", " COLLATE NOCASE", " COLLATE RTRIM"]
# Versions of SQLite write these reals alike.
NUMBERS = [0, 1, -1, 5, 10, 1067, 2**53 + 1, -(2**63), 0.5, 1.0, 5.0, 9.99, -2.5, 1e100]
TEXTS = ["", " ", "a", "A", "a ", "ab", "aB", "b", "é", "a,b", "1", "5", "5.0", "9.99", "9.990", "01067", "1e1", "+1"]
VALUES: list[Any] = [None, None, None, b"", b"a", b"5", math.inf, *NUMBERS, *TEXTS]
# Each is the definition of a key and the table's options. The last has a key that is finer than its column.
KEYS = [
    ([], "", ""),
    (["k"], "PRIMARY KEY (k)", ""),
    (["k"], "PRIMARY KEY (k)", "WITHOUT ROWID"),
    (["k", "a"], "PRIMARY KEY (k, a)", ""),
    (["a", "k"], "PRIMARY KEY (a, k DESC)", "WITHOUT ROWID"),
    (["n"], "PRIMARY KEY (n)", ""),
    (["k"], "PRIMARY KEY (k COLLATE BINARY)", "WITHOUT ROWID"),
]
COLUMNS = ["k", "a", "b", "link"]
ROWS = 40


def as_json(value: Any) -> Any:
    if isinstance(value, bytes):
        return {"base64": base64.b64encode(value).decode()}
    return {"real": "Infinity"} if value == math.inf else value


@dataclasses.dataclass
class Table:
    """Has the columns of COLUMNS, and `n`, which numbers the rows."""

    name: str
    types: dict[str, str]
    key: list[str]
    # What ends every ORDER BY.
    ties: list[str]
    definition: list[str]


def random_table(rng: random.Random, name: str, kind: int, link: str) -> Table:
    key, constraint, option = KEYS[kind % len(KEYS)]
    is_strict = rng.random() < 0.2
    types = {column: rng.choice(STRICT_TYPES if is_strict else TYPES) for column in COLUMNS}
    # INTEGER would make it the row id.
    types["k"] = types["k"].replace("INTEGER", "INT")
    parts = [f"{column} {types[column]}{rng.choice(COLLATIONS)}" for column in COLUMNS]
    parts = ["n INTEGER", *parts[:-1], f"{parts[-1]} {link}", *([constraint] if constraint else [])]
    options = ", ".join(filter(None, [option, "STRICT" if is_strict else ""]))
    definition = [f"CREATE TABLE {name} ({', '.join(parts)}) {options}"]
    for number in range(rng.randrange(4)):
        terms = [
            column + rng.choice(["", "", " DESC", " COLLATE NOCASE"])
            for column in rng.sample(COLUMNS, rng.randint(1, 3))
        ]
        definition.append(f"CREATE INDEX {name}_{number} ON {name} ({', '.join(terms)})")
    ties = key + ([f"{column} COLLATE BINARY" for column in key] if option else ["rowid"])
    return Table(name, {**types, "n": "INTEGER"}, key, ties, definition)


class Pair:
    """`statements` make both tables. `plain` has them without their indexes."""

    def __init__(self, rng: random.Random, seed: int) -> None:
        self.parent = random_table(rng, f"parent{seed}", seed, "UNIQUE")
        self.child = random_table(rng, f"child{seed}", seed + 4, f"REFERENCES parent{seed} (LINK)")
        self.plain = sqlite3.connect(":memory:", isolation_level=None)
        self.plain.executescript("PRAGMA foreign_keys = ON; PRAGMA automatic_index = OFF")
        self.plain.execute(self.parent.definition[0])
        self.plain.execute(self.child.definition[0])
        self.statements: list[Any] = []
        for table in (self.parent, self.child):
            self._fill(rng, table)

    def _fill(self, rng: random.Random, table: Table) -> None:
        # Few values in `a` make runs of equal ones that are longer than a page.
        choices = [VALUES, [None, *rng.sample(VALUES, 2), "a", "A"], rng.sample(VALUES, 12), VALUES]
        sql = f"INSERT INTO {table.name} VALUES (?, ?, ?, ?, ?)"
        rows: list[list[Any]] = []
        for _ in range(ROWS * 5):
            row = [len(rows) + 1, *map(rng.choice, choices)]
            with contextlib.suppress(sqlite3.IntegrityError):
                self.plain.execute(sql, row)
                rows.append(list(map(as_json, row)))
            if len(rows) == ROWS:
                break
        self.statements += [(sql, row) for row in rows]

    def rows(self, table: Table, where: str, values: list[Any], order: list[str]) -> list[dict[str, Any]]:
        columns = ["n", *COLUMNS] + ([] if table.key else ["rowid"])
        sql = f"SELECT {', '.join(columns)} FROM {table.name} WHERE {where} ORDER BY {', '.join(order + table.ties)}"
        return [dict(zip(columns, row, strict=True)) for row in self.plain.execute(sql, values)]

    def parent_of(self, child: dict[str, Any]) -> dict[str, Any] | None:
        """As a foreign key finds it: a parameter has neither an affinity nor a collation."""
        return next(iter(self.rows(self.parent, "link = ?", [child["link"]], [])), None)
