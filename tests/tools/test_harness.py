"""The harness fails when it should, and its events mean what they say."""

import signal
import socket
import sys

import pytest

from tests.harness import events
from tests.harness.commands import environment, run
from tests.harness.ports import Ports, is_listening
from tests.harness.process import Process
from tests.harness.waiting import eventually, wait_until


def test_a_wait_returns_the_value_or_fails_with_the_explanation():
    values = iter([0, None, "found"])
    assert eventually(lambda: next(values)) == "found"
    assert wait_until(list, 0) == []
    with pytest.raises(AssertionError, match="the log"):
        eventually(list, lambda: "the log", timeout_s=0)


def test_a_command_fails_with_its_output_and_gets_no_settings_by_chance(monkeypatch):
    monkeypatch.setenv("QUORATE_URL", "inherited")
    assert run("sh", "-c", 'echo "$QUORATE_URL"').stdout == "\n"
    assert run("sh", "-c", 'echo "$QUORATE_URL"', env=environment(QUORATE_URL="given")).stdout == "given\n"
    assert run("false", status=None).returncode == 1
    with pytest.raises(AssertionError, match="exited with 3, not 0:\nthe reason"):
        run("sh", "-c", "printf 'the %s' reason >&2; exit 3")


def test_a_process_keeps_its_log_and_a_wait_ends_with_it(tmp_path):
    with Process(tmp_path / "log") as process:
        assert process.launch(["sh", "-c", "echo first start; exec sleep 600"]).wait_log("first") == "first start"
        assert process.stop() == -signal.SIGTERM
        with pytest.raises(AssertionError, match="has ended with 3"):
            process.launch(["sh", "-c", "echo second; exit 3"]).wait_log("never", timeout_s=3600)
        assert (process.log(), process.log_since_start()) == ("first start\nsecond\n", "second\n")


def test_a_wait_for_work_lasts_until_the_processor_was_used(tmp_path):
    with Process(tmp_path / "log").launch([sys.executable, "-c", "while True: pass"]) as process:
        events.wait_working(process)
        assert events.processor_seconds(process) >= events.WORK_S
    assert process.exit_code == -signal.SIGKILL


def test_the_events_of_a_connection(monkeypatch):
    monkeypatch.setattr(events, "eventually", lambda condition, _: eventually(condition, timeout_s=0.2))
    ports = Ports()
    port = ports.take()
    assert not is_listening(port)
    with socket.create_server(("127.0.0.1", port)) as listener, \
            socket.create_connection(("127.0.0.1", port)) as client, listener.accept()[0] as served:
        client.sendall(b"request")
        events.wait_unread(port, 1)
        for wait in (events.wait_read, events.wait_closed, lambda _: events.wait_unread(port, 2)):
            with pytest.raises(AssertionError):
                wait(client)
        assert served.recv(100) == b"request"
        monkeypatch.undo()
        events.wait_read(client)
        served.close()
        events.wait_closed(client)
    ports.close()
