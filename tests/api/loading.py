"""The two ways to import a file, and the ways to export a table."""

import json

from tests.harness.commands import quorate


def run_shell(server, folder, *arguments, **environment):
    """Keeps the bytes of the output as they are."""
    return quorate("sql", "--url", server.url, *arguments, status=None, text=False, timeout_s=120,
                   env={"XDG_STATE_HOME": str(folder), **environment})


def as_bytes(data):
    return data.encode() if isinstance(data, str) else data


def upload(server, data, media="text/csv", **parameters):
    return server.session.post(server.url + "/v1/ingest", data=as_bytes(data), headers={"Content-Type": media},
                               params={"progress": "false", **parameters}, timeout=120)


def has_table(server, table):
    return server.get(f"/v1/tables/{table}").status_code == 200


def names_of(server, table):
    return [column["name"] for column in server.get(f"/v1/tables/{table}").json()["columns"]]


def load_csv(way, server, folder, data, table="t", **options):
    """Returns whether it has succeeded, and the notes or the error, with options spelled as for the API."""
    if way == "api":
        response = upload(server, data, table=table, create=str(not has_table(server, table)).lower(), **options)
        last = json.loads(response.text)
        assert response.status_code < 500, last
        return response.ok, " ".join(last["notes"]) if response.ok else last["detail"]
    (folder / "file.csv").write_bytes(as_bytes(data))
    flags = " ".join(f"--{name.replace('_', '-')} {value}" for name, value in options.items())
    done = run_shell(server, folder, f".import {flags} {folder}/file.csv {table}")
    assert done.returncode in (0, 1), done.stderr
    said = done.stderr.decode()
    for name in ("separator", "header_line", "spaces", "empty_rows", "repeated_headers", "formulas", "blobs",
                 "decimal", "conversions", "types"):
        said = said.replace(f"--{name.replace('_', '-')} ", f"{name}=")
    return done.returncode == 0, said


def export(way, server, folder, sql):
    """`browser` makes the request that the console's buttons make."""
    if way.startswith("shell"):
        done = run_shell(server, folder, "--format", "csv", *([] if way == "shell exact" else ["--formulas", "escape"]),
                         sql)
        assert done.returncode == 0, done.stderr
        return done.stdout
    accept = "application/x-ndjson" if way in ("arrays", "objects") else "text/csv"
    response = server.post("/v1/query" + ("?formulas=escape" if way == "browser" else ""),
                           {"sql": sql, **({"shape": "objects"} if way == "objects" else {})},
                           headers={"Accept": accept})
    assert response.ok, response.text
    return response.content
