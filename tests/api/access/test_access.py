"""Who may do what: every operation of openapi.yaml for every role and every kind of credential, and attempts to reach a
table without the right to."""

import base64
import concurrent.futures
import json
import re
import socket
import threading
import time

import pytest
import requests

from conftest import Server
from contract import operations

from tests.harness.waiting import eventually

ADMIN = "an-admin-token-that-tests-use"
PASSWORD = "correct horse battery staple"
ROLES = ("none", "read", "write", "admin")
# The least role that each permission takes.
LEAST = {"none": None, "user": "none", "status": "none", "all_tables": "read", "admin": "admin",
         "login": "none", "database_admin": "admin"}


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def basic(name, password=PASSWORD):
    return {"Authorization": "Basic " + base64.b64encode(f"{name}:{password}".encode()).decode()}


def secret_of(token):
    """The secret may contain "_", too."""
    return token.split("_", 2)[2]


def flip_last(text):
    """Another token, one bit off."""
    return text[:-1] + chr(ord(text[-1]) ^ 1)


@pytest.fixture(scope="module")
def access(tmp_path_factory):
    """A server with a user of each role, and a token for each."""
    folder = tmp_path_factory.mktemp("access")
    (folder / "admin").write_text(ADMIN + "\n")
    server = Server(folder, "--admin-token-file", folder / "admin", "--audit-log", folder / "audit")
    server.start()
    server.session.headers.update(bearer(ADMIN))
    server.tokens = {}
    for role in ROLES:
        response = server.put(f"/v1/users/{role}", {"role": role, "password": PASSWORD})
        assert response.status_code == 201, response.text
        response = server.post("/v1/tokens", {"user": role})
        assert response.status_code == 201, response.text
        server.tokens[role] = response.json()["token"]
    yield server
    assert server.stop() == 0


def send(server, method, path, credentials):
    """A request without a body and without sense, so that it changes nothing even if it is let in."""
    path = re.sub(r"\{\w+\}", "nothing", path)
    return server.session.request(method, server.url + path, headers=credentials, timeout=60)


def test_every_operation_for_every_role_and_credential(access):
    access.session.headers.pop("Authorization")
    try:
        for path, method, operation in operations():
            least = LEAST[operation["x-permission"]]
            where = f"{method} {path}"
            wrong = ({}, basic("admin", "wrong password"), bearer(flip_last(access.tokens["admin"])), bearer("x"),
                     {"Authorization": "Digest x"}, {"Authorization": "Bearer"}, basic("nobody"))
            for credentials in wrong if path == "/v1/query" else wrong[:1]:
                status = send(access, method, path, credentials).status_code
                assert (status in (401, 429)) == (least is not None), (where, credentials, status)
            for role in ROLES:
                may = least is None or ROLES.index(role) >= ROLES.index(least)
                for credentials in (bearer(access.tokens[role]), basic(role)):
                    response = send(access, method, path, credentials)
                    assert (response.status_code not in (401, 403, 429)) == may, (where, role, response.text)
    finally:
        access.session.headers.update(bearer(ADMIN))


def test_nobody_has_to_log_in_until_there_is_a_user(tmp_path):
    server = Server(tmp_path).start()
    assert server.query("SELECT 1").status_code == 200
    # A proxy on the same machine must not make everybody an admin.
    for header in ("X-Forwarded-For", "X-Forwarded-Proto", "X-Real-IP", "Forwarded", "Via"):
        assert server.get("/v1/cluster", headers={header: "192.0.2.1"}).status_code == 401
    assert server.put("/v1/users/app", {"role": "write", "password": PASSWORD}).status_code == 400
    assert server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD}).status_code == 201
    assert server.query("SELECT 1").status_code == 401
    server.session.headers.update(basic("ada"))
    assert server.query("SELECT 1").status_code == 200
    server.restart()
    assert server.query("SELECT 1").status_code == 200
    server.session.headers.pop("Authorization")
    assert server.query("SELECT 1").status_code == 401
    assert server.stop() == 0


def test_the_last_admin_stays(tmp_path):
    server = Server(tmp_path).start()
    assert server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD}).status_code == 201
    server.session.headers.update(basic("ada"))
    for response in (server.put("/v1/users/ada", {"role": "write"}),
                     server.session.delete(server.url + "/v1/users/ada", timeout=60)):
        assert response.status_code == 400 and "admin" in response.json()["detail"]
    assert server.put("/v1/users/bob", {"role": "admin", "password": PASSWORD}).status_code == 201
    assert server.session.delete(server.url + "/v1/users/ada", timeout=60).status_code == 200
    assert server.query("SELECT 1").status_code == 401
    server.session.headers.update(basic("bob"))
    assert [user["name"] for user in server.get("/v1/users").json()["users"]] == ["bob"]
    assert server.stop() == 0


def test_tokens_expire_and_are_revoked(access):
    short = access.post("/v1/tokens", {"user": "read", "expires_in_s": 1}).json()
    assert access.get("/v1/cluster", headers=bearer(short["token"])).status_code == 200
    listed = access.get("/v1/tokens").json()["tokens"]
    assert short["id"] in [token["id"] for token in listed]
    assert not any(secret_of(short["token"]) in json.dumps(token) for token in listed)
    time.sleep(1.1)
    assert access.get("/v1/cluster", headers=bearer(short["token"])).status_code == 401
    other = access.post("/v1/tokens", {"user": "read"}).json()
    assert access.session.delete(access.url + "/v1/tokens/" + other["id"], timeout=60).status_code == 200
    assert access.get("/v1/cluster", headers=bearer(other["token"])).status_code == 401


def test_a_new_password_ends_the_old_one(access):
    access.put("/v1/users/eve", {"role": "read", "password": PASSWORD})
    assert access.get("/v1/cluster", headers=basic("eve")).status_code == 200
    access.put("/v1/users/eve", {"role": "write"})  # keeps it
    assert access.get("/v1/cluster", headers=basic("eve")).status_code == 200
    access.put("/v1/users/eve", {"role": "write", "password": "another " + PASSWORD})
    assert access.get("/v1/cluster", headers=basic("eve")).status_code == 401
    assert access.get("/v1/cluster", headers=basic("eve", "another " + PASSWORD)).status_code == 200


def test_guessing_gets_slower(tmp_path):
    server = Server(tmp_path).start()
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})
    assert server.get("/v1/cluster", headers=basic("ada")).status_code == 200
    statuses = [server.get("/v1/cluster", headers=basic("ada", f"guess {i}")).status_code for i in range(8)]
    assert statuses[:6] == [401] * 6 and statuses[7] == 429
    refused = server.get("/v1/cluster", headers=basic("bob", "guess"))
    assert refused.status_code == 429 and int(refused.headers["Retry-After"]) >= 1
    # Who has logged in already is not disturbed.
    assert server.get("/v1/cluster", headers=basic("ada")).status_code == 200
    assert server.stop() == 0


def test_guessing_at_the_same_time_is_no_faster(tmp_path):
    server = Server(tmp_path).start()
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})
    with concurrent.futures.ThreadPoolExecutor(40) as pool:
        answers = pool.map(lambda i: requests.get(server.url + "/v1/cluster", headers=basic("ada", f"guess {i}"),
                                                  timeout=60).status_code, range(40))
    assert sorted(answers) == [401] * 6 + [429] * 34
    assert server.stop() == 0


def test_guessing_is_no_faster_while_the_user_is_logged_in(tmp_path):
    server = Server(tmp_path).start()
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})
    assert requests.get(server.url + "/v1/cluster", headers=basic("ada", PASSWORD), timeout=60).status_code == 200

    def attempt(password):
        with socket.create_connection((server.host, server.port), 60, ("127.0.0.2", 0)) as connection:
            login = basic("ada", password)["Authorization"]
            connection.sendall(f"GET /v1/cluster HTTP/1.1\r\nHost: x\r\nAuthorization: {login}\r\n\r\n".encode())
            return int(connection.recv(100).split()[1])

    while attempt("a guess") != 429:
        pass
    assert attempt(PASSWORD) == 429, "it would tell that the password is right"
    assert server.stop() == 0


def test_refused_requests_do_not_fill_the_audit_log(tmp_path):
    log = tmp_path / "audit.log"
    server = Server(tmp_path, "--audit-log", log).start()
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})
    for _ in range(120):
        assert requests.delete(server.url + "/v1/users/" + "x" * 2000, timeout=60).status_code == 401
    lines = [json.loads(line) for line in log.read_text(encoding="utf-8").splitlines()]
    refused = [line for line in lines if line["what"].startswith("DELETE")]
    assert [line.get("times", 1) for line in refused] == [1, 10, 100] and len(refused[0]["what"]) < 300
    assert server.stop() == 0


def test_names_that_nobody_has_are_refused_as_slowly(tmp_path):
    """Guesses at the same time came one after the other for users, and all at once for others."""
    server = Server(tmp_path).start()
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})

    def spread(name):
        def guess(address):
            with socket.create_connection((server.host, server.port), 60, (address, 0)) as connection:
                login = basic(name, "a guess")["Authorization"]
                connection.sendall(f"GET /v1/tables HTTP/1.1\r\nHost: x\r\nAuthorization: {login}\r\n\r\n".encode())
                assert connection.recv(100).split()[1] == b"401"
            return time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            ends = sorted(pool.map(guess, [f"127.0.0.{i}" for i in range(2, 6)]))
        return ends[-1] - ends[0]

    times = [(spread("ada"), spread(f"nobody{i}")) for i in range(3)]
    known, unknown = (sorted(column)[1] for column in zip(*times))
    assert known < 3 * unknown and unknown < 3 * known, times
    assert server.stop() == 0


def test_guessing_one_password_leaves_room_for_others(tmp_path):
    """From many addresses, none of which has failed often enough to be refused."""
    server = Server(tmp_path).start()
    for name in ("ada", "bob"):
        server.put(f"/v1/users/{name}", {"role": "admin", "password": PASSWORD + name})
        server.session.headers.update(basic("ada", PASSWORD + "ada"))

    def log_in(name, password, address):
        with socket.create_connection((server.host, server.port), 60, (address, 0)) as connection:
            login = basic(name, password)["Authorization"]
            connection.sendall(f"GET /v1/tables HTTP/1.1\r\nHost: x\r\nAuthorization: {login}\r\n\r\n".encode())
            return connection.recv(100).split()[1]

    over = threading.Event()

    def guess(number):
        attempts = 0
        while not over.is_set():
            attempts += 1
            name = "ada" if number % 2 else f"nobody{number}"
            log_in(name, f"guess {attempts}", f"127.{number}.{attempts % 250}.9")

    guessers = [threading.Thread(target=guess, args=(number,)) for number in range(1, 61)]
    for guesser in guessers:
        guesser.start()
    try:
        time.sleep(1)
        assert [log_in("bob", PASSWORD + "bob", f"127.0.1.{i}") for i in range(1, 6)] == [b"200"] * 5
    finally:
        over.set()
        for guesser in guessers:
            guesser.join()
    assert server.stop() == 0


def test_delayed_logins_do_not_take_all_connections(tmp_path):
    server = Server(tmp_path, "--max-connections", "20").start()
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})
    login = f"GET /v1/tables HTTP/1.1\r\nHost: x\r\nAuthorization: {basic('ada', 'a guess')['Authorization']}\r\n\r\n"

    def guess(number):
        connection = socket.create_connection((server.host, server.port), 60, (f"127.0.{number}.1", 0))
        connection.sendall(login.encode())
        return connection

    for number in range(1, 10):
        with guess(number) as connection:
            connection.recv(100)
    waiting = [guess(number) for number in range(10, 40)]
    time.sleep(1)
    assert server.get("/healthz").status_code == 200
    del waiting
    assert server.stop() == 0


def test_a_retry_that_is_not_let_in_does_not_say_that_nothing_was_applied(access):
    access.must_write("CREATE TABLE once (id INTEGER PRIMARY KEY)")
    body = {"statements": [{"sql": "INSERT INTO once DEFAULT VALUES"}]}
    key = {"Idempotency-Key": "let-in-once"}
    assert access.post("/v1/transactions", body, headers={**basic("write"), **key}).status_code == 200
    for login in (basic("write", "a wrong password"), bearer("wrong")):
        refused = access.post("/v1/transactions", body, headers={**login, **key})
        assert (refused.status_code, refused.json()["outcome"]) == (401, "unknown")
    asked = requests.get(access.url + "/v1/transactions/let-in-once", headers=bearer("wrong"), timeout=60)
    assert (asked.status_code, asked.json()["outcome"]) == (401, "unknown")


def test_the_same_password_again_logs_nobody_out(access):
    access.put("/v1/users/again", {"role": "write", "password": PASSWORD})
    access.must_write("CREATE TABLE again (id INTEGER PRIMARY KEY)")
    # The wrong passwords of other tests may still count.
    eventually(lambda: access.get("/v1/cluster", headers=basic("again")).status_code != 429, poll_s=0.5)
    over = threading.Event()
    answers = set()

    def write():
        while not over.is_set():
            body = {"statements": [{"sql": "INSERT INTO again DEFAULT VALUES"}]}
            answers.add(access.post("/v1/transactions", body, headers=basic("again")).status_code)

    writers = [threading.Thread(target=write) for _ in range(4)]
    for writer in writers:
        writer.start()
    for _ in range(10):
        assert access.put("/v1/users/again", {"role": "write", "password": PASSWORD}).status_code == 200
    over.set()
    for writer in writers:
        writer.join()
    assert answers == {200}


def test_failures_are_counted_in_the_audit_log(tmp_path):
    server = Server(tmp_path, "--audit-log", tmp_path / "audit").start()
    server.put("/v1/users/ada", {"role": "admin", "password": PASSWORD})
    for i in range(12):
        assert server.get("/v1/cluster", headers=bearer(f"wrong {i}")).status_code == 401
    events = [json.loads(line) for line in (tmp_path / "audit").read_text().splitlines()]
    assert [event.get("times", 1) for event in events if event["what"] == "login_failed"] == [1, 10]
    assert server.stop() == 0


def test_two_logins_in_one_request_are_none(access):
    with socket.create_connection((access.host, access.port), 60) as connection:
        logins = "".join(f"Authorization: Bearer {token}\r\n" for token in (access.tokens["read"], access.tokens["admin"]))
        connection.sendall(f"GET /v1/cluster HTTP/1.1\r\nHost: x\r\n{logins}\r\n".encode())
        assert connection.recv(100).split()[1] == b"401"


def test_who_may_only_read_does_not_keep_others_from_writing(access):
    access.must_write("CREATE TABLE busy (id INTEGER PRIMARY KEY)")
    endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"
    refusals = []

    def read():
        refusals.append(access.post("/v1/transactions", {"statements": [{"sql": endless}]}, headers=basic("read")))

    reader = threading.Thread(target=read)
    reader.start()
    while reader.is_alive():
        access.must_write("INSERT INTO busy DEFAULT VALUES")
    assert refusals[0].status_code == 422 and "/v1/query" in refusals[0].json()["detail"]


def test_limits_of_a_user(access):
    access.put("/v1/users/slow", {"role": "read", "password": PASSWORD,
                                  "limits": {"requests_per_second": 3, "statement_time_ms": 100}})
    statuses = [access.get("/v1/cluster", headers=basic("slow")).status_code for _ in range(8)]
    assert statuses[:3] == [200] * 3 and 429 in statuses
    time.sleep(1)
    endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"
    started = time.monotonic()
    response = access.post("/v1/query", {"sql": endless}, headers=basic("slow"))
    assert response.status_code == 422 and response.json()["code"] == "statement_timeout"
    for accept in ("application/x-ndjson", "text/csv"):
        streamed = access.post("/v1/query", {"sql": endless}, headers={**basic("slow"), "Accept": accept})
        assert streamed.status_code == 422 and streamed.json()["code"] == "statement_timeout"
    assert time.monotonic() - started < 5


def test_secrets_are_written_nowhere(access):
    token = access.post("/v1/tokens", {"user": "read", "note": "for the log"}).json()
    assert access.get("/v1/cluster", headers=bearer(token["token"])).status_code == 200
    access.get("/v1/cluster", headers=basic("read", "a wrong password"))
    audit = (access.folder / "audit").read_text()
    events = [json.loads(line) for line in audit.splitlines()]
    assert {"PUT /v1/users/read", "POST /v1/tokens", "login", "login_failed"} <= {event["what"] for event in events}
    assert all(event["address"] == "127.0.0.1" and event["request_id"] and event["time"] for event in events)
    made = [event["answer"] for event in events if event["what"] == "POST /v1/tokens" and event["status"] == 201][-1]
    assert made["user"] == "read" and made["note"] == "for the log"
    written = audit + access.log() + access.get("/metrics").text + json.dumps(access.get("/v1/users").json())
    for secret in (secret_of(token["token"]), PASSWORD, "a wrong password", ADMIN, "$argon2"):
        assert secret not in written


def test_everybody_has_idempotency_keys_of_their_own(access):
    access.must_write("CREATE TABLE IF NOT EXISTS keyed (id INTEGER PRIMARY KEY)")
    for role, number in (("write", 1), ("admin", 2)):
        body = {"statements": [{"sql": f"INSERT INTO keyed VALUES ({number})"}]}
        response = access.post("/v1/transactions", body, headers={**basic(role), "Idempotency-Key": "same"})
        assert response.status_code == 200, response.text
    assert access.get("/v1/transactions/same", headers=basic("read")).status_code == 404
    assert access.get("/v1/transactions/same", headers=basic("write")).status_code == 200


def test_whoever_is_removed_leaves_nothing_behind(access):
    access.put("/v1/users/evil", {"role": "admin", "password": PASSWORD})
    token = bearer(access.post("/v1/tokens", {"user": "evil"}).json()["token"])
    statuses = []

    def create(number):
        url = f"{access.url}/v1/users/back{number}"
        body = {"role": "admin", "password": PASSWORD}
        statuses.append(requests.put(url, json=body, headers=token, timeout=60).status_code)
    threads = [threading.Thread(target=create, args=(number,)) for number in range(6)]
    for thread in threads:
        thread.start()
    time.sleep(0.05)
    assert access.session.delete(access.url + "/v1/users/evil", timeout=60).status_code == 200
    names = {user["name"] for user in access.get("/v1/users").json()["users"]}
    for thread in threads:
        thread.join()
    assert {user["name"] for user in access.get("/v1/users").json()["users"]} == names
    assert 403 in statuses or 401 in statuses
