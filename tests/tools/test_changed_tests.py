"""Which tests of a release ./dev released --changed still runs."""

import pytest

from tools.changed_tests import changed_apart_from, changed_tests

RELEASED = {
    "tests/api/conftest.py": "class Server:\n  def send(self): 'start'\ndef server(): Server()",
    "tests/api/helper.py": "LIMIT = 1\nOTHER = 2",
    "tests/api/test_a.py": "from helper import LIMIT\ndef test_plain(): pass\ndef test_helper(): LIMIT\n"
                           "def test_fixture(server): 0\ndef test_page(): ROOT / 'page.md'",
    "page.md": "words",
}


def write_tree(tree, old="", new="", files=RELEASED):
    for name, text in files.items():
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
        (tree / name).write_text(text.replace(old, new))
    return tree


@pytest.mark.parametrize(("old", "new", "changed"), [
    ("pass", "pass  # a comment\ndef test_new(): 1", ""),
    ("OTHER = 2", "OTHER = 3", ""),
    ("'start'", "'start'\n  def stop(self): 1", ""),
    ("pass", "assert 1", "plain"),
    ("test_plain", "test_renamed", "plain"),
    ("LIMIT = 1", "LIMIT = 2", "helper"),
    ("'start'", "'begin'", "fixture"),
    ("words", "other words", "page"),
    ("Server()", "Server()\n@fixture(autouse=True)\ndef setting(): 1", "plain helper fixture page"),
])
def test_only_tests_that_a_later_tree_runs_unchanged_are_left_out(tmp_path, old, new, changed):
    released, present = write_tree(tmp_path / "released"), write_tree(tmp_path / "present", old, new)
    assert changed_tests(released, [present]) == [f"test_a.py::test_{name}" for name in changed.split()]
    assert changed_tests(released, [present, write_tree(tmp_path / "next")]) == []


TESTS = """
from helper import check, refuse, wait_backed_up
def test_starts(server): assert server.start().stop() == 0
def test_waits(): wait_backed_up(1)
def test_is_refused(): refuse("x")
def test_checks(): check(1)
def test_data(): open("rows.csv")
def test_sleeps(): time.sleep(1)
"""
CHECK = """
def check(node):
    time.sleep(1)
    assert len(node.rows()) > node.least
"""
BEFORE_HARNESS = {
    "tests/api/test_a.py": TESTS,
    "tests/api/rows.csv": "a,b",
    "tests/api/conftest.py": """
START_TIMEOUT_S = 30
class Server:
    def start(self):
        self.process = subprocess.Popen([BINARY, "serve", "--listen", "any"])
        assert self.process.stdout.readline(START_TIMEOUT_S), "it did not start"
    def stop(self): return self.process.wait()
def server(): return Server()
""",
    "tests/api/helper.py": CHECK + """
def wait_backed_up(node):
    deadline = time.monotonic() + 60
    while not node.get("/v1/backup"):
        assert time.monotonic() < deadline, "it takes too long"
def refuse(word):
    done = subprocess.run([BINARY, word], env={"QUORATE_URL": "url"})
    assert done.returncode == 2
""",
}
WITH_HARNESS = {
    **BEFORE_HARNESS,
    "tests/harness/process.py": "class Process:\n    def stop(self): return self.end(0)",
    "tests/api/conftest.py": """
from tests.harness.process import Process
class Server(Process):
    def start(self): return self.listen([BINARY, "serve", "--listen", "any"])
def server(): return Server()
""",
    "tests/api/helper.py": CHECK + """
def wait_backed_up(node): eventually(lambda: node.get("/v1/backup"))
def refuse(word): quorate(word, status=2, env=environment(QUORATE_URL="url"))
""",
}


@pytest.mark.parametrize(("old", "new", "changed"), [
    ("", "", ""),
    ('"any"', '"any", "--compatibility", "0.4"', "starts"),
    ('"serve"', '"witness"', "starts"),
    ("/v1/backup", "/v1/cluster", "waits"),
    ("status=2", "status=1", "is_refused"),
    ('QUORATE_URL="url"', 'QUORATE_URL="url", QUORATE_COMPAT="0.4"', "is_refused"),
    ("> node.least", ">= node.least", "checks"),
    ("a,b", "a;b", "data"),
    ("def test_sleeps(): time.sleep(1)", "def test_sleeps(): time.sleep(2)", "sleeps"),
])
def test_only_the_way_in_which_helpers_launch_and_wait_may_differ(tmp_path, old, new, changed):
    released = write_tree(tmp_path / "released", files=BEFORE_HARNESS)
    present = write_tree(tmp_path / "present", old, new, WITH_HARNESS)
    assert changed_tests(released, [present]) == [f"test_a.py::test_{name}" for name in changed.split()]


def test_what_several_releases_share_is_left_to_the_last_of_them(tmp_path):
    first, second = write_tree(tmp_path / "1", files=BEFORE_HARNESS), write_tree(tmp_path / "2", files=WITH_HARNESS)
    present = write_tree(tmp_path / "present", "/v1/backup", "/v1/cluster", WITH_HARNESS)
    assert changed_tests(first, [second, present]) == []
    assert changed_tests(second, [present]) == ["test_a.py::test_waits"]


def test_a_group_reaches_the_helpers_of_another(tmp_path):
    files = {"tests/volume/test_a.py": "from mounts import LIMIT\ndef test_a(): LIMIT\ndef test_b(): pass",
             "tests/mount/mounts.py": "from chaos.hosts import LIMIT", "tests/chaos/hosts.py": "LIMIT = 1"}
    released, present = write_tree(tmp_path / "released", files=files), write_tree(tmp_path / "now", "1", "2", files)
    assert changed_tests(released, [present], "volume") == ["test_a.py::test_a"]


@pytest.mark.parametrize(("bodies", "is_changed"), [
    (("1", "2", "2"), False),
    (("3", "2", "2"), True),
    (("1", "2", "3"), True),
    (("1", None, None), True),
])
def test_only_the_changes_of_a_rewrite_do_not_count(tmp_path, bodies, is_changed):
    released, before, after, present = (
        write_tree(tmp_path / str(number), files={"tests/api/test_a.py": f"def test_a(): {body}" if body else ""})
        for number, body in enumerate(("1", *bodies)))
    assert changed_apart_from([before, after], released, [present]) == ["test_a.py::test_a"] * is_changed
