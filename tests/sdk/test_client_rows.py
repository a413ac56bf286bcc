"""The rows API of the clients in clients/, and results with odd columns. All of it runs on a named database."""

import concurrent.futures

import processes
import pytest
from gate import Gate
from test_databases import failure
from workers import Failed

TABLES = {
    "author": "id INTEGER PRIMARY KEY, name TEXT UNIQUE, photo BLOB, version INTEGER",
    "book": "id INTEGER PRIMARY KEY, author_id INTEGER REFERENCES author, title TEXT, year INTEGER",
    '"odd/ ?#%"': 'a, b, "__proto__", base64, real, etag, doc JSON, PRIMARY KEY (a, b)',
}
ODD = "odd/ ?#%"
LARGE = "integer 9007199254740993"


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    started = processes.Cluster(tmp_path_factory.mktemp("rows"), size=1)
    try:
        yield started.start().leader()
    finally:
        started.close()


@pytest.fixture
def client(node, connect):
    node.request("DELETE", "/v1/databases/shop")
    assert node.request("PUT", "/v1/databases/shop", {}).ok
    client = connect([node.url], database="shop", consistency="local")
    client.call("transaction", [{"sql": f"CREATE TABLE {name} ({columns})"} for name, columns in TABLES.items()])
    return client


def on(client, table):
    return lambda call, *given, **options: client.call("table", table, call, given, options)


def test_a_row_changes_only_if_it_is_as_it_was_read(client):
    authors = on(client, "author")
    ada = authors("insert", {"name": "Ada"})
    assert (ada["row"], ada["etag"][:3]) == ({"id": 1, "name": "Ada", "photo": None, "version": 1}, '"1-')
    assert ada["log_index"] > 0 and authors("get", 1)["row"] == ada["row"]
    assert authors("patch", 1, {"photo": "bytes 00ff"}, if_match=ada["etag"])["row"]["photo"] == "bytes 00ff"
    for call in (["patch", 1, {"name": "Eve"}], ["replace", 1, {"name": "Eve"}], ["delete", 1]):
        with pytest.raises(Failed) as raised:
            authors(*call, if_match=1)
        assert (raised.value.code, raised.value.outcome) == ("precondition_failed", "not_applied")
        with pytest.raises(Failed, match="if_match must be"):
            authors(*call, if_match=None)
    replaced = authors("replace", "1", {"name": "Grace"}, if_match=2)
    assert replaced["row"] == {"id": 1, "name": "Grace", "photo": None, "version": 3}
    authors("delete", 1, if_match="*")
    for table in ("author", "nothing"):
        assert failure(client, "table", table, "get", [1], {}).code == "not_found"


def test_a_list_is_filtered_ordered_and_paged(client):
    books = on(client, "book")
    on(client, "author")("insert", {"name": "Ada", "photo": "bytes 01"})
    rows = [{"author_id": 1, "title": f"a&b +{year}", "year": year} for year in range(2500)]
    written = books("insert_many", rows, omit_rows=True)
    assert (written["rows_affected"], written["rows"]) == (2500, [])
    assert [row["year"] for row in books("list")] == list(range(2500))
    filters = {"year": ["gte.10", "lt.17"], "title": "like.a&b +*"}
    assert books("list", filters, order="year.desc", columns=["year"], page_size=2) == [
        {"year": year} for year in range(16, 9, -1)]
    assert (books("count", filters), books("list", {"year": "lt.0"})) == (7, [])
    assert books("list", {"year": "eq.5"}, embed="author")[0]["author"]["photo"] == "bytes 01"
    assert len(on(client, "author")("list", embed=["book.author_id"])[0]["book.author_id"]) == 2500


def test_many_rows_are_written_together_or_not_at_all(client):
    authors = on(client, "author")
    authors("insert", {"name": "Ada"})
    with pytest.raises(Failed, match="constraint_failed") as raised:
        authors("insert_many", [{"name": "Bob"}, {"name": "Ada"}])
    assert (raised.value.members["params_index"], authors("count", {})) == (1, 1)
    assert authors("insert_many", [{"id": 1, "name": "Eve"}, {"id": 2, "name": "Bob"}],
                   skip_existing=True)["rows_affected"] == 1
    assert authors("upsert", {"name": "Ada", "photo": "bytes 02"}, on="name")["rows"] == [
        {"id": 1, "name": "Ada", "photo": "bytes 02", "version": 2}]
    assert authors("upsert", [{"id": 2, "name": "Rob"}, {"id": 3, "name": "Joe"}])["rows_affected"] == 2
    assert authors("upsert", [])["rows_affected"] == 0
    assert [row["name"] for row in authors("list")] == ["Ada", "Rob", "Joe"]


def test_any_key_name_and_value_comes_back_as_it_was_sent(client):
    odd = on(client, ODD)
    values = {"__proto__": "p", "base64": "AAE=", "real": "Infinity", "etag": LARGE,
              "doc": {"n": LARGE, "__proto__": [1, None, True]}}
    keys = [[42, 1.5], ["42", 1.5], ["..", ""], ["a,b/c?d#e%", "é +"], ["bytes fbff", LARGE], ["text:x", "base64:"]]
    odd("insert_many", [{"a": a, "b": b, **values} for a, b in keys])
    for a, b in keys:
        found = odd("get", [a, b])
        assert found["row"] == {"a": a, "b": b, **values}
        assert odd("patch", [a, b], {"__proto__": "q"}, if_match=found["etag"])["row"]["__proto__"] == "q"
    assert client.call("query", f"""SELECT DISTINCT doc ->> 'n' AS n, "__proto__" FROM "{ODD}" """) == [
        {"n": LARGE, "__proto__": "q"}]
    assert failure(client, "table", "..", "get", [1], {}).code in ("ValueError", "RangeError")


def test_a_list_reads_the_past(node, client):
    assert node.request("PUT", "/db/shop/v1/history", {"tables": ["author"]}).ok
    authors = on(client, "author")
    then = authors("insert", {"name": "Ada"})["log_index"]
    authors("delete", 1, if_match=1)
    assert authors("list", as_of=then) == [authors("get", 1, as_of=then)["row"]]


def test_a_write_whose_response_is_lost_happens_once(node, client, connect):
    gate = Gate(node)
    authors = on(connect([gate.url], database="shop"), "author")
    calls = [("insert", [{}], {}), ("upsert", [{"id": 1}], {}), ("patch", [1, {"name": "Ada"}], {"if_match": 2}),
             ("delete", [1], {"if_match": 3})]
    for call, given, options in calls:
        gate.lose("response", b"timeout_ms", times=1)
        authors(call, *given, **options)
    assert (gate.losses, authors("list")) == (len(calls), [])


def test_of_concurrent_changes_to_one_version_one_succeeds(client):
    on(client, "author")("insert", {"name": "Ada"})
    calls = [client.begin("table", "author", "patch", [1, {"name": str(each)}], {"if_match": 1}) for each in range(8)]
    concurrent.futures.wait(calls)
    assert sorted(call.exception().code for call in calls if call.exception()) == ["precondition_failed"] * 7


def test_columns_of_one_name_all_arrive(client):
    sql = 'SELECT 1 AS id, 2 AS "id:1", 3 AS id, 4 AS id, 5 AS __proto__, 6 AS __proto__'
    rows = [{"id:2": 1, "id:1": 2, "id:3": 3, "id": 4, "__proto__:1": 5, "__proto__": 6}]
    assert client.call("columns", sql) == list(rows[0])
    assert client.call("query", sql) == client.call("streamed", sql) == client.call("execute", sql)["rows"] == rows
    assert client.call("run", [sql]) == client.call("run", [sql], 1, True) == rows
    client.call("live", sql, [])
    assert client.call("take") == rows


def test_transactions_run_in_the_chosen_database(client):
    client.call("run", ["INSERT INTO author (name) VALUES ('Ada')"])
    assert client.call("run", ["SELECT name FROM author"], 1, True) == [{"name": "Ada"}]
