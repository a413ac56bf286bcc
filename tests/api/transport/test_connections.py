"""Who keeps a connection when there are more than the server may have."""

import time

from raw_http import Connection, post

QUERY = {"sql": "SELECT 1"}
GET = b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n"


def test_idle_connections_make_room(make_server):
    server = make_server("--max-connections", "20")
    idle = [Connection(server) for _ in range(15)]
    for number, connection in enumerate(idle):  # some have begun, and some were served
        connection.send(("", "GET /healthz HTTP/1.1\r\n", GET)[number % 3])
    time.sleep(1)
    for _ in range(40):
        connection = Connection(server)
        connection.send(GET)
        assert connection.response()[0] == 200
        idle.append(connection)
        time.sleep(0.05)
    for connection in idle:
        connection.socket.close()


def test_who_has_most_connections_loses_them(make_server):
    server = make_server("--max-connections", "20")
    with Connection(server) as upload:
        request = post("/v1/query", QUERY)
        upload.send(request[:-1])
        time.sleep(6)  # longer than a pause may last when others need the room
        crowd = []
        for number in range(300):
            crowd.append(Connection(server, source="127.0.0.2"))
            crowd[-1].send(GET[:number % 9])
            if number % 10 == 0:
                with Connection(server) as connection:
                    connection.send(GET)
                    assert connection.response()[0] == 200
        upload.send(request[-1:])
        assert upload.response()[0] == 200
    for connection in crowd:
        connection.socket.close()


def test_a_crowd_leaves_others_their_idle_connections(make_server):
    server = make_server("--max-connections", "40")
    with Connection(server) as kept:
        kept.send(GET)
        assert kept.response()[0] == 200
        time.sleep(1)
        crowd = [Connection(server, source="127.0.0.2") for _ in range(500)]
        kept.send(GET)
        assert kept.response()[0] == 200
    for connection in crowd:
        connection.socket.close()


def test_who_has_left_makes_room_although_the_request_waits(make_server):
    server = make_server("--max-connections", "20")
    waiting = post("/v1/query", {"sql": "SELECT 1", "min_index": 10**12, "timeout_ms": 60000})
    for _ in range(20):
        with Connection(server) as connection:
            connection.send(waiting)
    time.sleep(3)  # until the server has noticed
    with Connection(server) as connection:
        connection.send(GET)
        assert connection.response()[0] == 200
