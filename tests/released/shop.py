"""The database that every fixture holds: its schema, the writes that fill it, and the queries that read all of it."""

from deployment import Json

SCHEMA = [
    "CREATE TABLE customer (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT NOT NULL UNIQUE COLLATE NOCASE,"
    " photo BLOB, luck INTEGER DEFAULT (random()), since TEXT DEFAULT CURRENT_TIMESTAMP, version INTEGER DEFAULT 1)",
    "CREATE TABLE purchase (id INTEGER PRIMARY KEY, customer INTEGER NOT NULL REFERENCES customer ON DELETE CASCADE,"
    " note TEXT, amount REAL CHECK (amount >= 0))",
    "CREATE INDEX purchase_customer ON purchase (customer, amount DESC)",
    "CREATE INDEX purchase_noted ON purchase (note) WHERE note IS NOT NULL",
    # Versions of SQLite round some halves differently.
    "CREATE TABLE price (id INTEGER PRIMARY KEY, x REAL, cents REAL AS (round(x, 2)) STORED)",
    "CREATE INDEX price_rounded ON price (round(x, 2))",
    "CREATE TABLE stock (shelf TEXT, slot INTEGER, count INTEGER, PRIMARY KEY (shelf, slot)) WITHOUT ROWID",
    "CREATE TABLE audit (what TEXT, at TEXT, salt BLOB)",
    "CREATE TRIGGER purchase_audit AFTER INSERT ON purchase BEGIN"
    " INSERT INTO audit VALUES ('purchase ' || new.id, strftime('%Y-%m-%d %H:%M:%f', 'now'), randomblob(5)); END",
    "CREATE VIEW spent AS SELECT customer, count(*) AS purchases FROM purchase GROUP BY customer",
    "CREATE VIRTUAL TABLE review USING fts5(title, body)",
    "CREATE VIRTUAL TABLE place USING rtree(id, west, east, south, north)",
    "CREATE TABLE reading (sensor TEXT, value)",
]

# What these return must stay the same under every later release.
QUERIES = [
    "SELECT * FROM customer ORDER BY id",
    "SELECT * FROM purchase ORDER BY id",
    "SELECT id FROM purchase INDEXED BY purchase_noted WHERE note IS NOT NULL ORDER BY note, id",
    "SELECT id, x, abs(cents - x) < 0.0051 FROM price ORDER BY id",
    "SELECT count(*) FROM price AS p WHERE EXISTS"
    " (SELECT 1 FROM price AS q INDEXED BY price_rounded WHERE round(q.x, 2) = round(p.x, 2) AND q.id + 0 = p.id)",
    "SELECT * FROM stock ORDER BY shelf, slot",
    "SELECT rowid, * FROM audit ORDER BY rowid",
    "SELECT * FROM spent ORDER BY customer",
    "SELECT rowid, title FROM review WHERE review MATCH 'sturdy' ORDER BY rowid",
    "SELECT * FROM place WHERE east >= 2 ORDER BY id",
    "SELECT rowid, * FROM reading ORDER BY rowid",
    "SELECT name, seq FROM sqlite_sequence ORDER BY name",
    "SELECT type, name, sql FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*' AND name NOT GLOB '_cluster_*'"
    " AND name NOT GLOB 'review_*' AND name NOT GLOB 'place_*' ORDER BY name",
]

PRICES_PER_ROUND = 40


def writes(number: int) -> list[list[str | Json]]:
    """Returns the transactions of a round, which touch every table. Rounds count from 1."""
    first_price = number * PRICES_PER_ROUND
    return [
        [{"sql": "INSERT INTO customer (name, photo) VALUES (?, ?), (?, randomblob(20))",
          "params": [f"Zoë {number}", {"base64": "AAEC/w=="}, f"Leaver {number}"]},
         {"sql": "INSERT INTO purchase (customer, note, amount) VALUES (last_insert_rowid(), :note, :amount)",
          "params": {"note": "is cancelled", "amount": 1.5}},
         f"INSERT INTO purchase (customer, note, amount) SELECT id, 'round {number}', abs(random() % 1000) / 8.0"
         " FROM customer WHERE name LIKE 'Zo%'",
         "INSERT INTO reading VALUES ('changes', changes()), ('total', total_changes()), ('now', julianday('now'))"],
        [f"DELETE FROM customer WHERE name = 'leaver {number}'"],
        [{"sql": "INSERT INTO price (id, x) VALUES (?, ?)",
          "params_batch": [[i, (10 * i + 5) / 1000] for i in range(first_price, first_price + PRICES_PER_ROUND)]},
         "UPDATE price SET x = x + 1 WHERE id % 3 = 0"],
        [{"sql": "INSERT INTO stock VALUES (:shelf, :slot, 1) ON CONFLICT DO UPDATE SET count = count + 1",
          "params_batch": [{"shelf": "a", "slot": 1}, {"slot": number, "shelf": "b"}]},
         {"sql": "DELETE FROM stock WHERE shelf = 'none'", "allow_no_rows": True}],
        [f"INSERT INTO review VALUES ('Chair {number}', 'sturdy and plain'), ('Lamp {number}', 'bright')",
         f"INSERT INTO place VALUES ({number}, {number}, {number}.5, -1, 1)",
         {"sql": "INSERT INTO reading VALUES ('large', 9007199254740993), ('empty', ?), ('blob', x''), ('none', ?)",
          "params": ["", None]}],
        [f"CREATE TABLE copy{number} AS SELECT id, name FROM customer", f"ALTER TABLE copy{number} ADD COLUMN extra"],
    ]
