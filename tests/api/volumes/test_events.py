"""Events, their notifications, and a volume's stored options. Reports and steps stand in for hosts."""

import json

import pytest
from conftest import Server
from volume_client import DONE, Host, new_owner
from webhook_receiver import Receiver

from tests.harness.commands import quorate
from tests.harness.waiting import eventually


@pytest.fixture
def server(tmp_path):
    running = Server(tmp_path, "--audit-log", "audit", "--webhook-timeout-ms", 1000, "--log-requests", "true").start()
    yield running
    assert running.stop() == 0


def run(server, *arguments):
    return quorate(*arguments, status=None, env={"QUORATE_URL": server.url})


def events_of(server):
    return server.get("/v1/events").json()["events"]


def take_over(server):
    owner, first_index = new_owner(server, "home"), server.get("/v1/cluster").json()["commit_index"]
    # The leader stores who the owner is.
    eventually(lambda: owner.report() or server.get("/v1/cluster").json()["commit_index"] > first_index, poll_s=0.2)
    successor = Host(server, "home")
    owner.release()
    successor.report(mode="standby", host="web2")
    assert successor.take() == DONE
    return eventually(lambda: successor.report(host="web2") or events_of(server), poll_s=0.2)[-1]


def test_a_receiver_that_hangs_and_fails_gets_the_event_later_and_its_url_is_shown_nowhere(server):
    with Receiver() as receiver:
        receiver.respond = lambda _: Receiver.HANG if not receiver.messages else 503
        url = receiver.url.replace("//", "//me:s3cret@") + "/s3cret?token=s3cret"
        said = run(server, "config", "set", "notify-url", url)
        event = take_over(server)
        assert event["kind"] == "takeover" and event["is_pending"]
        receiver.wait(lambda: len(receiver.messages) >= 2)
        assert "has not got this yet" in run(server, "status").stdout
        server.kill()
        receiver.respond = lambda _: 200
        server.start()
        receiver.wait(lambda: any(each.status == 200 for each in receiver.messages))
        message = next(each for each in receiver.messages if each.status == 200)
    assert message.path == "/s3cret?token=s3cret" and message.headers["authorization"].startswith("Basic ")
    assert message.payload["message"] == message.payload["text"] == event["message"]
    assert event["message"].startswith("Volume home is now on web2. Its host on web1")
    status = run(server, "status", "--json").stdout
    assert json.loads(status)["events"][-1]["id"] == event["id"] and json.loads(status)["volumes"][0]["name"] == "home"
    shown = said.stdout + status + server.log() + server.get("/v1/settings").text
    assert "s3cret" not in shown + (server.folder / "audit").read_text()
    assert [path.suffix for path in server.folder.rglob("*") if path.is_file() and b"s3cret" in path.read_bytes()
            and path.suffix != ".key"] == []


def test_the_ping_comes_only_while_the_status_passes(server):
    with Receiver() as receiver:
        owner = new_owner(server)
        owner.report(application={"state": "unhealthy"})
        assert run(server, "config", "set", "ping-url", receiver.url + "/ping").returncode == 0
        events = eventually(lambda: owner.report(application={"state": "unhealthy"}) or events_of(server), poll_s=0.2)
        assert {each["kind"] for each in events} <= {"application_failing", "standby_lost"} and not receiver.messages
        eventually(lambda: owner.report(application={"state": "running"}) or receiver.messages, poll_s=0.2)
        assert receiver.messages[0].path == "/ping"


def test_a_bad_url_is_refused_without_being_repeated(server):
    for url in "ntfy.sh/s3cret", "https://ntfy.sh/s3cret topic", "file:///s3cret":
        refused = run(server, "config", "set", "notify-url", url)
        assert refused.returncode == 1 and "The URL" in refused.stderr and "s3cret" not in refused.stderr


def test_options_are_stored_until_their_volume_is_deleted(server):
    options = {"arguments": ["--compose", "home", "/opt/stacks"], "essentials": ["--compose"], "working_directory": ""}
    assert server.put("/v1/volumes/home/options", options).status_code == 404
    new_owner(server, "home").release()
    assert server.put("/v1/volumes/home/options", options).json() == options
    assert server.put("/v1/volumes/home/options", {"arguments": ["x" * 20_000]}).status_code == 413
    assert server.put("/v1/volumes/home/options", {"arguments": [1]}).status_code == 400
    assert server.get("/db/home/v1/volume").json()["options"] == options
    assert server.session.delete(server.url + "/v1/databases/home").status_code == 204
    new_owner(server, "home")
    assert "options" not in server.get("/db/home/v1/volume").json()
    assert "has no options for the volume" in run(server, "run", "home", "--service").stderr
    assert "--sync requires DIR" in run(server, "run", "home", "--service", "--sync", "fsync").stderr
    assert "DIR is required" in run(server, "run", "home").stderr
