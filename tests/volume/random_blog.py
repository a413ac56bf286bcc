"""An application with random keys, cascades, triggers and full-text tables; its mistakes and its later writes."""

import collections
import sqlite3

WORDS = ["ash", "birch", "cedar", "elm", "fir", "oak", "pine", "yew"]
ADD = "INSERT INTO search (rowid, title, body) VALUES (new.id, new.title, new.body);"
FORGET = "INSERT INTO search (search, rowid, title, body) VALUES ('delete', old.id, old.title, old.body);"
DELETE = "DELETE FROM search WHERE rowid = old.id;"
# A module, and its triggers by their events.
SEARCHES = [
    ("fts5 (title, body, content=post, content_rowid=id)",
     [("AFTER INSERT", ADD), ("AFTER DELETE", FORGET), ("AFTER UPDATE OF id, title, body", FORGET + ADD)]),
    ("fts5 (title, body, content='')",
     [("AFTER INSERT", ADD), ("AFTER DELETE", FORGET), ("AFTER UPDATE", FORGET + ADD)]),
    ("fts5 (title, body)", [("AFTER INSERT", ADD), ("AFTER DELETE", DELETE), ("AFTER UPDATE", DELETE + ADD)]),
    ("fts4 (title, body)", [("AFTER INSERT", ADD), ("AFTER DELETE", DELETE), ("AFTER UPDATE", DELETE + ADD)]),
    ("fts4 (title, body, content=post)",
     [("AFTER INSERT", ADD), ("BEFORE DELETE", DELETE), ("BEFORE UPDATE", DELETE), ("AFTER UPDATE", ADD)]),
]


def connect(path, enforces=True):
    database = sqlite3.connect(path, isolation_level=None, timeout=60)
    database.execute(f"PRAGMA foreign_keys = {int(enforces)}")
    return database


def text(chance):
    return "'" + " ".join(chance.choices(WORDS, k=3)) + f" w{chance.randrange(10**6)}'"


def schema(chance):
    def key():
        return "id INTEGER PRIMARY KEY" + chance.choice(["", " AUTOINCREMENT"])

    def action():
        return f"ON DELETE {chance.choice(['CASCADE', 'SET NULL'])} ON UPDATE CASCADE"

    module, indexing = chance.choice(SEARCHES)
    count = "UPDATE member SET posts = posts + {} WHERE id = {}.author;".format
    counting = [("AFTER INSERT", count(1, "new")), ("AFTER DELETE", count(-1, "old") + "INSERT INTO audit VALUES (1);"),
                ("AFTER INSERT", "UPDATE stock SET free = free - 1;")]
    triggers = indexing + chance.sample(counting, chance.randint(1, 3))
    if chance.random() < 0.5:
        merged = collections.defaultdict(str)
        for event, steps in triggers:
            merged[event] += steps
        triggers = list(merged.items())
    tag_key = chance.choice([", PRIMARY KEY (post, word)) WITHOUT ROWID", ", PRIMARY KEY (word, post))", ")"])
    return f"""
        CREATE TABLE member ({key()}, mail TEXT UNIQUE {chance.choice(['', 'ON CONFLICT REPLACE'])}, name, visits,
                             posts DEFAULT 0);
        CREATE TABLE post ({key()}, author REFERENCES member {action()}, reply REFERENCES post {action()}, title, body);
        CREATE TABLE tag (post INT REFERENCES post ON DELETE CASCADE ON UPDATE CASCADE, word, weight {tag_key};
        CREATE TABLE letter ({key()}, mail REFERENCES member (mail) {action()}, subject);
        CREATE TABLE stock (free); CREATE TABLE audit (event); CREATE INDEX by_author ON post (author);
        CREATE VIRTUAL TABLE search USING {module};
        CREATE TRIGGER guard BEFORE INSERT ON tag WHEN new.weight < 0 BEGIN SELECT RAISE(ABORT, 'light'); END;
        INSERT INTO stock VALUES (1000);""" + "".join(
            f"CREATE TRIGGER t{number} {event} ON post BEGIN {steps} END;"
            for number, (event, steps) in enumerate(triggers))


def write(database, chance, reuses_keys=True):
    """Returns a statement for one row, which reads no value."""
    def any_of(table, column="id"):
        values = [value for (value,) in database.execute(f"SELECT quote({column}) FROM {table} ORDER BY 1")]
        return chance.choice(values or ["NULL"])

    key = "NULL" if reuses_keys else chance.randrange(10**4, 10**7)
    mail = f"'m{chance.randrange(40)}'"
    return chance.choice([
        lambda: f"INSERT OR ABORT INTO member (id, mail, name, visits) VALUES ({key}, {mail}, {text(chance)}, 0)",
        lambda: f"INSERT INTO post VALUES ({key}, {any_of('member')}, NULL, {text(chance)}, {text(chance)})",
        lambda: f"INSERT INTO post VALUES ({key}, {any_of('member')}, {any_of('post')}, {text(chance)}, '')",
        lambda: f"INSERT INTO tag VALUES ({any_of('post')}, {text(chance)}, 1)",
        lambda: f"INSERT INTO letter VALUES ({key}, {any_of('member', 'mail')}, {text(chance)})",
        lambda: f"UPDATE member SET {chance.choice(['name', 'visits'])} = {text(chance)} WHERE id = {any_of('member')}",
        lambda: f"UPDATE post SET {chance.choice(['title', 'body'])} = {text(chance)} WHERE id = {any_of('post')}",
        lambda: f"UPDATE tag SET weight = {text(chance)} WHERE word = {any_of('tag', 'word')}",
        lambda: f"DELETE FROM {(table := chance.choice(['member', 'post', 'letter']))} WHERE id = {any_of(table)}",
    ])()


def mistake(database, chance):
    some = chance.choice(["1", "id % 2", "id % 5 = 1"])
    table = chance.choice(["member", "post", "post", "letter"])
    return chance.choice([
        f"DELETE FROM {table} WHERE {some}", f"DELETE FROM {table} WHERE {some}", "DELETE FROM tag",
        f"UPDATE member SET name = 'oops' WHERE {some}", f"UPDATE post SET title = 'oops' WHERE {some}",
        "UPDATE tag SET weight = 0", f"UPDATE member SET mail = mail || '!' WHERE {some}",
        f"UPDATE post SET author = (SELECT min(id) FROM member) WHERE {some}",
        f"UPDATE {chance.choice(['post', 'letter'])} SET id = id + 1000 WHERE {some}",
        f"DROP TABLE {chance.choice(['tag', 'letter', 'post'])}",
        "INSERT INTO post (author, title, body) SELECT author, title, body FROM post",
        ";".join(write(database, chance) for _ in range(4)),
    ])


def rows_changed(database, sql):
    """Returns None if it fails."""
    try:
        return database.execute(sql).rowcount
    except sqlite3.Error:
        return None


def read_state(database):
    """Has the schema, the order of the triggers, all rows, and what a search finds."""
    def rows(sql):
        return collections.Counter(map(repr, database.execute(sql)))

    state = {"schema": rows("SELECT type, name, sql FROM sqlite_master"), "triggers": database.execute(
        "SELECT name FROM sqlite_master WHERE type = 'trigger' ORDER BY tbl_name, rowid").fetchall()}
    for (table,) in database.execute("SELECT name FROM pragma_table_list WHERE type = 'table' "
                                     "AND name NOT LIKE 'sqlite%'").fetchall():
        state[table] = rows(f"SELECT * FROM {table}")
    for word in [*WORDS, "oops"]:
        state[word] = rows(f"SELECT rowid FROM search WHERE search MATCH '{word}'") if "post" in state else None
    return state
