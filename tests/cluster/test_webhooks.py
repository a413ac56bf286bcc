"""Only the leader sends webhooks, and the next one continues."""

import importlib.util
import pathlib

from processes import PATIENCE_S, wait_until

# By its path, because the directory has a conftest.py of its own.
_spec = importlib.util.spec_from_file_location("webhook_receiver",
                                               pathlib.Path(__file__).parents[1] / "api/webhook_receiver.py")
webhook_receiver = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(webhook_receiver)

FLAGS = ["--webhook-hosts", "127.0.0.1", "--webhook-max-pause-ms", "50"]


def wait_state(node, **members):
    def is_reached():
        response = node.request("GET", "/v1/webhooks/orders")
        return response.status_code == 200 and members.items() <= response.json().items()
    assert wait_until(is_reached, PATIENCE_S), node.request("GET", "/v1/webhooks/orders").text


def insert(cluster, node, keys):
    for key in keys:
        cluster.wait_writable(node, f"INSERT OR IGNORE INTO orders VALUES ({key})")


def test_the_next_leader_continues_in_order_with_the_same_ids(make_cluster):
    cluster = make_cluster(flags=FLAGS)
    leader = cluster.leader()
    follower, other = cluster.others(leader)
    cluster.wait_writable(follower, "CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY)")
    assert follower.request("PUT", "/v1/history", {"tables": ["orders"]}).status_code == 200
    with webhook_receiver.Receiver() as receiver:
        receiver.respond = lambda message: 200 if message.keys[0] < 20 else 503
        secret = follower.request("PUT", "/v1/webhooks/orders", {"url": receiver.url}).json()["secret"]
        insert(cluster, other, range(30))
        position = str(receiver.wait_accepted(20)[-1].payload["data"]["index"])
        for node in cluster:
            wait_state(node, state="retrying", position=position)

        # The leader dies with a saved position, deliveries that it may not have saved, and a message under way.
        receiver.respond = lambda message: 200 if message.keys[0] < 25 else receiver.HANG
        receiver.wait(lambda: receiver.messages[-1].keys == [25])
        leader = cluster.leader()
        leader.kill()
        before_kill = len(receiver.messages)
        receiver.respond = lambda _: 200
        survivor = cluster.others(leader)[0]
        insert(cluster, survivor, range(30, 40))
        cluster.start_node(leader)
        cluster.wait_ready()
        insert(cluster, leader, range(40, 50))

        assert [message.keys for message in receiver.wait_accepted(50)] == [[key] for key in range(50)]
        assert len({(message.id, message.body) for message in receiver.messages}) == 50
        assert all(message.is_signed_by(secret) for message in receiver.messages)
        assert min(message.keys[0] for message in receiver.messages[before_kill:]) >= 20
        for node in cluster:
            wait_state(node, state="delivering", position=str(receiver.accepted[-1].payload["data"]["index"]))


def test_the_next_leader_sends_the_webhooks_of_a_database_that_no_client_uses(make_cluster):
    cluster = make_cluster(flags=FLAGS)
    leader = cluster.leader()
    follower = cluster.others(leader)[0]

    def must(method, path, body=None):
        response = follower.request(method, path, body)
        assert response.ok, response.text

    def write(sql):
        must("POST", "/db/shop/v1/transactions", {"statements": [{"sql": sql}]})

    must("PUT", "/v1/databases/shop", {})
    write("CREATE TABLE orders (id INTEGER PRIMARY KEY)")
    must("PUT", "/db/shop/v1/history", {"tables": ["orders"]})
    with webhook_receiver.Receiver() as receiver:
        receiver.respond = lambda message: 200 if message.keys[0] < 2 else 503
        must("PUT", "/db/shop/v1/webhooks/orders", {"url": receiver.url})
        for key in range(5):
            write(f"INSERT INTO orders VALUES ({key})")
        receiver.wait(lambda: any(message.status == 503 for message in receiver.messages))
        leader = cluster.leader()
        leader.kill()
        receiver.respond = lambda _: 200

        assert [message.keys for message in receiver.wait_accepted(5)] == [[key] for key in range(5)]
        assert len({(message.id, message.body) for message in receiver.messages}) == 5
        assert {message.payload["database"] for message in receiver.messages} == {"shop"}

        (follower,) = cluster.others(leader, cluster.leader())
        must("DELETE", "/v1/databases/shop")
        assert receiver.wait_accepted(6)[-1].payload["type"] == "deleted"
