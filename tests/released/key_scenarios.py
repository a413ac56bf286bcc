"""A fixture with the outcome of each kind of write that accepts an Idempotency-Key."""

from deployment import Json
from recording import Recording

ROWS, BATCH = "/v1/tables/payment/rows", "/v1/tables/payment/batch"
TABLES = ["CREATE TABLE payment (id INTEGER PRIMARY KEY, payee TEXT, amount INTEGER, details JSON, day DATE,"
          " price REAL, is_paid BOOLEAN, version INTEGER DEFAULT 1)",
          "CREATE TABLE plain (id INTEGER PRIMARY KEY, payee TEXT, amount INTEGER)",
          "INSERT INTO payment (id, amount, details) VALUES " + ", ".join(f"({n}, 0, '{{}}')" for n in range(1, 10)),
          "INSERT INTO plain (id) VALUES (1)"]
QUERIES = ["SELECT * FROM payment ORDER BY id", "SELECT * FROM plain ORDER BY id"]
POSITIONAL = "INSERT INTO payment (payee, amount) VALUES (?, ?)"
INSERT = "INSERT INTO payment (payee, amount) VALUES (:payee, :amount)"
# In the order of the columns, which is not that of their names.
ROW = {"payee": "Ada", "amount": 5}
SORTED_ROW = dict(sorted(ROW.items()))


def writes(digest: str) -> dict[str, tuple[str, str, dict[str, str], Json]]:
    """Returns the method, path, headers and body of each. `digest` is the ETag of the row in `plain`."""
    return {
        "positional": ("POST", "/v1/transactions", {}, {"statements": [{"sql": POSITIONAL, "params": ["Ada", 5]}]}),
        "named": ("POST", "/v1/transactions", {}, {"statements": [{"sql": INSERT, "params": ROW}]}),
        "named_sorted": ("POST", "/v1/transactions", {}, {"statements": [{"sql": INSERT, "params": SORTED_ROW}]}),
        "named_batch": ("POST", "/v1/transactions", {}, {"statements": [{"sql": INSERT, "params_batch": [ROW, ROW]}]}),
        "insert": ("POST", ROWS, {}, ROW),
        "insert_sorted": ("POST", ROWS, {}, SORTED_ROW),
        "insert_document": ("POST", ROWS, {}, {"details": {"z": 1, "a": 2}}),
        "patch": ("PATCH", f"{ROWS}/1", {"If-Match": '"1"'}, ROW),
        "patch_any": ("PATCH", f"{ROWS}/2", {"If-Match": "*"}, ROW),
        "patch_digest": ("PATCH", "/v1/tables/plain/rows/1", {"If-Match": digest}, ROW),
        "patch_with_version": ("PATCH", f"{ROWS}/3", {"If-Match": '"1"'}, ROW | {"version": 1}),
        "merge_patch": ("PATCH", f"{ROWS}/4", {"If-Match": '"1"', "Content-Type": "application/merge-patch+json"},
                        ROW | {"details": {"z": 1, "a": 2}}),
        "replace": ("PUT", f"{ROWS}/5", {"If-Match": '"1"'}, ROW),
        "create": ("PUT", f"{ROWS}/100", {"If-None-Match": "*"}, ROW),
        "batch": ("POST", BATCH, {}, {"if_exists": "fail", "rows": [ROW, ROW]}),
        "upsert": ("POST", BATCH, {}, {"if_exists": "update", "rows": [ROW | {"id": 6}]}),
        "upsert_with_version": ("POST", BATCH, {}, {"if_exists": "update", "rows": [ROW | {"id": 7, "version": 1}]}),
        "whole_real": ("POST", ROWS, {}, ROW | {"price": 2}),
        "boolean": ("POST", ROWS, {}, ROW | {"is_paid": True}),
        "number_as_text": ("POST", ROWS, {}, ROW | {"amount": "5"}),
        "text_as_number": ("POST", ROWS, {}, ROW | {"payee": 5}),
        "spelled_date": ("POST", ROWS, {}, ROW | {"day": "31.01.2024"}),
        "no_number": ("POST", ROWS, {}, ROW | {"amount": "N/A"}),
    }


def keys_stopped(recording: Recording) -> None:
    """With a user, since a key belongs to one."""
    recording.begin(with_users=True)
    server, manifest = recording.cluster.first(), recording.manifest
    server.write(*TABLES)
    manifest["retries"] = {}
    digest = server.request("GET", "/v1/tables/plain/rows/1").headers["ETag"]
    for name, (method, path, headers, body) in writes(digest).items():
        request = {"method": method, "path": path, "headers": {"Idempotency-Key": name, **headers}, "json": body}
        response = server.request(**request)
        assert response.ok, f"{name}: {response.text}"
        manifest["retries"][name] = {"request": request, "status": response.status_code, "response": response.json()}
    manifest["payments"] = {sql: server.rows(sql) for sql in QUERIES}
    manifest["rows"] = {sql: server.rows(sql) for sql in manifest["rows"]}
    recording.cluster.stop()
