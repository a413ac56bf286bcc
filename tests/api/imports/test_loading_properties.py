"""Random tables and files, through exports and imports. QUORATE_LOADING_SEEDS raises their number."""

import base64
import csv
import io
import os
import random
import struct

import pytest
from loading import export, has_table, load_csv, names_of, upload

SEEDS = int(os.environ.get("QUORATE_LOADING_SEEDS", "20"))

PARTS = ["a", "Zoë", "留", "b c", " ", ",", ";", "\t", "|", '"', "'", "\n", "\r\n", "\r", "\\", "=", "+", "-", "@", "#"]
WORDS = ["", "+49 30 123", "'+49 30 123", "''=1", "'tis", "=SUM(1,2)", "-5 degrees", "x'00ff'", "NULL", "TRUE", "007",
         "1,5", "1.10", "12", "a;b", "c;d", " x", "Infinity", "name", "id"]
NAMES = ["id", "name", "first name", "Why?", "a;b", "x,y", 'say "hi"', "@type", "über", "p|q", "two\nlines"]


def random_text(rng):
    return rng.choice(WORDS) if rng.random() < 0.5 else "".join(rng.choices(PARTS, k=rng.randint(1, 4)))


def random_real(rng):
    bits = struct.unpack("d", rng.randbytes(8))[0]
    return rng.choice([bits if abs(bits) < 1e308 else 0.5, 1.234, -1e-5, 2.0, {"real": "-Infinity"}])


def random_blob(rng):
    return {"base64": base64.b64encode(rng.randbytes(rng.randint(0, 9))).decode()}


VALUES = {
    "TEXT": random_text,
    "INTEGER": lambda rng: rng.choice([0, -7, 2**63 - 1, -2**63, rng.randint(-10**6, 10**6)]),
    "REAL": random_real,
    "BLOB": random_blob,
    "BOOLEAN": lambda rng: rng.randint(0, 1),
    "JSON": lambda rng: rng.choice(['{"a": [1.10]}', '"01067"', "true", '"true"', "word", 7, 1.5]),
}


def make_tables(server, rng, is_typed):
    """Fills `source`, and makes an empty `t` like it. Unless it `is_typed`, a column has values of any type."""
    names = rng.sample(NAMES, rng.randint(1, 4))
    types = [rng.choice([*VALUES, "TEXT", "TEXT", *([] if is_typed else [""])]) for _ in names]
    columns = [f'"{name.replace(chr(34), chr(34) * 2)}" {kind}' for name, kind in zip(names, types, strict=True)]
    if rng.random() < 0.2:
        columns.append("computed AS (7)")
    rows = [[None if rng.random() < 0.25 else VALUES[kind if is_typed else rng.choice(list(VALUES))](rng)
             for kind in types] for _ in range(rng.randint(0, 8))]
    if set(types) == {"TEXT"}:
        rows.append(names)
    insert = f"INSERT INTO source VALUES ({', '.join('?' * len(names))})"
    server.must_write("DROP TABLE IF EXISTS source", "DROP TABLE IF EXISTS t",
                      *(f"CREATE TABLE {table} ({', '.join(columns)})" for table in ("source", "t")),
                      *((insert, row) for row in rows))


def contents(server, table):
    """As text, in which 2 and 2.0 differ."""
    return repr(server.rows(f"SELECT * FROM {table} ORDER BY rowid"))


@pytest.mark.parametrize("way", ["shell", "shell exact", "api", "browser"])
def test_a_table_is_the_same_after_csv(server, tmp_path, way):
    for seed in range(SEEDS):
        rng = random.Random(f"{way} {seed}")
        make_tables(server, rng, is_typed=True)
        data = export(way, server, tmp_path, "SELECT * FROM source ORDER BY rowid")
        loader = "shell" if seed % 4 == 0 else "api"
        options = {"empty_rows": "keep"}
        is_done, said = load_csv(loader, server, tmp_path, data, **options)
        # If values need quotes anyway, nothing tells a row from a repeated header, or whose an apostrophe is.
        for name, choice in (("repeated_headers", "keep"),
                             ("formulas", "unescape" if way in ("shell", "browser") else "keep")):
            if not is_done and f"{name}={choice}" in said:
                options[name] = choice
                is_done, said = load_csv(loader, server, tmp_path, data, **options)
        assert is_done and contents(server, "t") == contents(server, "source"), (seed, data, said)


@pytest.mark.parametrize("way", ["arrays", "objects"])
def test_a_table_is_the_same_after_ndjson(server, tmp_path, way):
    for seed in range(SEEDS):
        make_tables(server, random.Random(f"{way} {seed}"), is_typed=False)
        data = export(way, server, tmp_path, "SELECT * FROM source ORDER BY rowid")
        response = upload(server, data, "application/x-ndjson", table="t")
        assert response.ok and contents(server, "t") == contents(server, "source"), (seed, data, response.text)


def write_file(rng):
    """Returns the text, and the rows that the writer's own reader finds in it."""
    form = rng.choice([{"dialect": "excel"}, {"dialect": "excel-tab"}, {"dialect": "unix"}, {"delimiter": ";"},
                       {"delimiter": "|"}])
    form["quoting"] = rng.choice([csv.QUOTE_MINIMAL, csv.QUOTE_MINIMAL, csv.QUOTE_ALL, csv.QUOTE_NONNUMERIC,
                                  csv.QUOTE_NONE])
    names = rng.sample(NAMES, rng.randint(1, 4))
    text = io.StringIO(newline="")
    writer = csv.writer(text, **form)
    try:
        writer.writerow(names)
    except csv.Error:
        return write_file(rng)
    for _ in range(rng.randint(1, 12)):
        row = [rng.choice([None, rng.randint(0, 99), random_text(rng), random_text(rng)]) for _ in names]
        try:
            writer.writerow(names if rng.random() < 0.01 else row)
        except csv.Error:
            # Without quotes, it cannot write this row.
            continue
    form["quoting"] = csv.QUOTE_MINIMAL
    return text.getvalue(), list(csv.reader(io.StringIO(text.getvalue(), newline=""), **form))


@pytest.mark.parametrize("is_new", [True, False], ids=["new table", "existing table"])
def test_a_standard_writers_file_loads_as_its_reader_reads_it(server, tmp_path, is_new):
    files, loaded = SEEDS * 4, 0
    for seed in range(files):
        data, (names, *rows) = write_file(random.Random(f"{is_new} {seed}"))
        columns = ", ".join(f'"{name.replace(chr(34), chr(34) * 2)}" TEXT' for name in names)
        server.must_write("DROP TABLE IF EXISTS t", *([] if is_new else [f"CREATE TABLE t ({columns})"]))
        options = {"types": ",".join(["TEXT"] * len(names))} if is_new else {}
        options |= {"empty_rows": "keep", "repeated_headers": "keep"}
        is_done, said = load_csv("shell" if seed % 16 == 0 else "api", server, tmp_path, data, **options)
        if not is_done:
            assert not has_table(server, "t") if is_new else server.rows("SELECT * FROM t") == []
            continue
        loaded += 1
        stored = [[value or "" for value in row] for row in server.rows("SELECT * FROM t ORDER BY rowid")]
        # A blank line is a row only if there is one column.
        expected = [row or [""] for row in rows if len(names) == 1 or len(row) == len(names) or "".join(row).strip()]
        assert (names_of(server, "t"), stored) == (names, expected), (seed, data, said)
    assert loaded >= files * 0.8
