"""Every write that names an ETag or a version is checked against it, and a retry is known by its meaning."""

import json
import uuid

import pytest
from conftest import assert_problem
from loading import load_csv
from row_client import Rows

ALL_ENGINES = True
MERGE_PATCH = "application/merge-patch+json"


def test_a_tag_fits_only_the_row_that_was_read(server, rows, table):
    ada = rows.must_post({"id": 1, "value": "Ada"}).headers["ETag"]
    server.must_write(f"UPDATE {table} SET value = 'Ada Lovelace'")
    assert_problem(rows.patch(1, {"value": "Eve"}, match=ada), 412, "precondition_failed", current_version=1)
    assert rows.get(1, headers={"If-None-Match": ada}).json()["value"] == "Ada Lovelace"
    assert rows.delete(1, match="*").status_code == 204
    rows.must_post({"id": 1, "value": "Bob"})
    assert_problem(rows.delete(1, match=ada), 412, "precondition_failed")
    assert rows.patch(1, {"value": "Rob"}, match='"1"').json() == {"id": 1, "value": "Rob", "version": 2}


def test_a_version_in_the_body_is_checked(server, rows, table):
    rows.must_post({"id": 1, "value": "first"})
    rows.patch(1, {"value": "newer"}, match="*")
    stale = {"id": 1, "value": "stale", "version": 1}
    for method in (rows.patch, rows.put):
        assert_problem(method(1, stale, match="*"), 412, "precondition_failed", current_version=2)
    batch = {"if_exists": "update", "rows": [{"id": 2, "value": "other"}, stale]}
    detail = assert_problem(server.post(f"/v1/tables/{table}/batch", batch), 409, "version_conflict")["detail"]
    assert "/rows/1" in detail and server.rows(f"SELECT * FROM {table}") == [[1, "newer", 2]]
    stale["version"] = 2
    assert server.post(f"/v1/tables/{table}/batch", batch).ok
    assert server.rows(f"SELECT * FROM {table} ORDER BY id") == [[1, "stale", 3], [2, "other", 1]]


def test_a_batch_does_not_bring_back_a_deleted_row_whose_version_it_names(server, table):
    server.must_write(f"INSERT INTO {table} VALUES (1, 'kept', 4)")
    sent = [{"id": 1, "value": "new", "version": 4}, {"id": 2, "value": "first", "version": 1},
            {"id": 3, "value": "deleted", "version": 4}]
    refused = server.post(f"/v1/tables/{table}/batch", {"if_exists": "update", "rows": sent})
    assert "/rows/2" in assert_problem(refused, 409, "version_conflict")["detail"]
    assert server.post(f"/v1/tables/{table}/batch", {"if_exists": "update", "rows": sent[:2]}).ok
    assert server.post(f"/v1/tables/{table}/batch", {"if_exists": "skip", "rows": sent}).ok
    assert server.rows(f"SELECT * FROM {table} ORDER BY id") == [[1, "new", 5], [2, "first", 1], [3, "deleted", 4]]


def test_an_upsert_checks_the_version_of_each_of_its_rows(server, table):
    server.must_write(f"INSERT INTO {table} VALUES (1, 'a', 1), (2, 'b', 2)")
    upsert = (f"INSERT INTO {table} AS t (id, value, version) VALUES (1, lower('X'), 1), (2, 'y', ?), (3, 'z', 1) "
              "ON CONFLICT (id) DO UPDATE SET value = excluded.value, version = t.version + 1 WHERE ")
    checked = upsert + '(t."version" = excluded."version")'
    assert_problem(server.write((checked, [1])), 409, "version_conflict", statement=0)
    server.must_write((checked, [2]), f"DELETE FROM {table} WHERE id = 3")
    server.must_write((upsert + "t.value <> excluded.value", [1]))
    assert server.rows(f"SELECT * FROM {table} ORDER BY id") == [[1, "x", 2], [2, "y", 3], [3, "z", 1]]


def test_an_upsert_whose_condition_fails_ends_the_transaction(server, table):
    server.must_write(f"INSERT INTO {table} VALUES (1, 'newer', 2)")
    upsert = (f"INSERT INTO {table} AS t VALUES (1, 'stale', 1) ON CONFLICT (id) "
              "DO UPDATE SET value = excluded.value, version = t.version + 1 WHERE t.version = 1")
    other = f"INSERT INTO {table} VALUES (2, 'other', 1)"
    assert_problem(server.write(other, upsert), 409, "version_conflict", statement=1)
    server.must_write(other, {"sql": upsert, "allow_no_rows": True}, f"{other} ON CONFLICT DO NOTHING")
    assert server.rows(f"SELECT value FROM {table} ORDER BY id") == [["newer"], ["other"]]


@pytest.mark.sqlite_only
@pytest.mark.parametrize("version", ["1.2.3", None])
def test_a_row_whose_version_is_no_counter_has_a_tag(make_table, version):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, a, b, version TEXT)")
    tag = rows.must_post({"id": 1, "version": version}).headers["ETag"]
    assert rows.patch(1, {"a": 1}, match=tag).ok
    assert_problem(rows.patch(1, {"b": 1}, match=tag), 412, "precondition_failed")


@pytest.mark.sqlite_only
@pytest.mark.parametrize("way", ["api", "shell"])
def test_an_imported_version_is_data(server, tmp_path, way):
    assert load_csv(way, server, tmp_path, "Product,Version\nWindows,11\n", table=way)[0]
    rows = Rows(server, way)
    assert rows.patch(1, {"Product": "Win"}, match=rows.get(1).headers["ETag"]).json()["Version"] == 11
    assert rows.patch(1, {"Version": 10}, match=rows.get(1).headers["ETag"]).json()["Version"] == 10


@pytest.mark.sqlite_only
def test_a_merge_patch_merges_a_document(make_table):
    rows = make_table("CREATE TABLE {} (id INTEGER PRIMARY KEY, doc JSON)")
    rows.must_post({"doc": {"a": 1, "b": {"c": 2, "d": 3}, "large": 2**63 - 1}})
    patch = {"doc": {"a": None, "b": {"c": [4]}, "e": {"f": None}}}
    assert rows.patch(1, patch, match="*", content_type=MERGE_PATCH).json()["doc"] == {
        "b": {"c": [4], "d": 3}, "large": 2**63 - 1, "e": {}}
    assert rows.patch(1, patch, match="*").json()["doc"] == patch["doc"]


def reordered(value):
    if isinstance(value, dict):
        return {name: reordered(value[name]) for name in reversed(value)}
    return [reordered(each) for each in value] if isinstance(value, list) else value


def test_a_retry_may_order_its_members_differently(server, table):
    insert = f"INSERT INTO {table} (id, value) VALUES (:id, :value)"
    for method, path, body in [
        ("POST", "/v1/transactions", {"statements": [{"sql": insert, "params": {"id": 1, "value": "a"}}]}),
        ("POST", "/v1/transactions", {"statements": [{"sql": insert, "params_batch": [{"id": 2, "value": "b"}]}]}),
        ("POST", f"/v1/tables/{table}/rows", {"id": 3, "value": "c"}),
        ("POST", f"/v1/tables/{table}/batch", {"rows": [{"id": 4, "value": "d"}], "if_exists": "fail"}),
        ("PATCH", f"/v1/tables/{table}/rows/1", {"value": "e", "version": 1}),
    ]:
        headers = {"Idempotency-Key": str(uuid.uuid4()), "Content-Type": "application/json"}
        headers |= {"If-Match": '"1"'} if method == "PATCH" else {}
        first, again = (server.session.request(method, server.url + path, data=text, headers=headers, timeout=60)
                        for text in (json.dumps(body), json.dumps(reordered(body), indent=2)))
        assert first.ok and again.ok and server.are_same(first.json(), again.json()), again.text
    assert server.rows(f"SELECT count(*), sum(version) FROM {table}") == [[4, 5]]


def test_a_misused_key_never_says_not_applied(server, table):
    key = {"Idempotency-Key": str(uuid.uuid4())}
    assert server.post(f"/v1/tables/{table}/rows", {"value": "a"}, headers=key).ok
    other = server.post(f"/v1/tables/{table}/rows", {"value": "b"}, headers=key)
    assert_problem(other, 422, "idempotency_key_reused", outcome="unknown")


WRITES = [("POST", "rows", {"id": 2, "c": "C"}), ("POST", "batch", {"rows": [{"id": 2, "c": "C"}]}),
          ("PATCH", "rows/1", {"c": "C"}), ("PUT", "rows/1", {"c": "C"})]


@pytest.mark.parametrize("method, path, body", WRITES, ids=["post", "batch", "patch", "put"])
def test_a_retry_after_a_change_of_the_table_is_never_wrong(server, method, path, body):
    table, key = f"t{uuid.uuid4().hex}", str(uuid.uuid4())
    server.must_write(f"CREATE TABLE {table} (a TEXT, id INTEGER PRIMARY KEY, b TEXT, c TEXT)",
                      f"INSERT INTO {table} (id) VALUES (1)")

    def send():
        return server.session.request(method, f"{server.url}/v1/tables/{table}/{path}", json=body, timeout=60,
                                      headers={"Idempotency-Key": key, "If-Match": "*"})

    first = send()
    assert first.ok
    for change in ("ADD COLUMN z TEXT", "DROP COLUMN a", "DROP COLUMN z"):
        server.must_write(f"ALTER TABLE {table} {change}")
        again = send()
        assert again.status_code == first.status_code and server.are_same(first.json(), again.json()), change
        assert [again.headers.get(name) for name in ("ETag", "Location")] == [
            first.headers.get(name) for name in ("ETag", "Location")]
    for change in ("RENAME COLUMN c TO d", f"RENAME TO {table}_old"):
        server.must_write(f"ALTER TABLE {table} {change}")
        assert_problem(send(), 422, "idempotency_key_reused", outcome="unknown")
