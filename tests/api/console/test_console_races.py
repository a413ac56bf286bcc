"""The console races with other writers on one row, while leaders die. No update is lost."""

import contextlib
import shutil
import time

import pytest
from test_console import browser  # noqa: F401  (a fixture)
from test_console_data import cell

from tests.cluster.processes import Cluster
from tests.cluster.races import MODES, Counter, create_rows, race

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

TABLES = ["plain", "counted"]
MAX_SAVES = 200
CONFLICT = "Somebody else has changed this row"
CELL_EDITOR = "document.querySelector('.cell-editor')"
DIALOG = "document.querySelector('dialog')"


def add_one(page, editor, field, problem):
    """Saves the open editor's number plus one. As a user would, it saves again after any problem but a conflict."""
    page.focus(field, "input")
    page.fill(field, str(int(page.evaluate("document.activeElement.value")) + 1))
    for _ in range(MAX_SAVES):
        page.press("Save")
        page.wait(f"!{editor} || find('Save') && {editor}.ariaBusy !== 'true' && {problem}")
        if page.evaluate(f"!{editor}"):
            return True
        if CONFLICT in page.evaluate(f"{problem}.innerText"):
            page.press("Cancel")
            page.wait(f"!{editor}")
            return False
        time.sleep(0.3)
    raise AssertionError(page.text())


def in_cell(page):
    page.wait(f"{CELL_EDITOR} || !{cell(0, 1)}.dispatchEvent(new MouseEvent('dblclick'))")
    return add_one(page, CELL_EDITOR, "New value of n", "document.querySelector('.is-problem:has(+ .rows)')")


def in_form(page):
    page.wait(f"{DIALOG} || find('Edit row').click()")
    return add_one(page, DIALOG, "n INTEGER", "document.querySelector('dialog .is-problem')")


@pytest.mark.parametrize("mode", MODES)
def test_no_update_is_lost(tmp_path, browser, mode):  # noqa: F811
    with contextlib.closing(Cluster(tmp_path)) as cluster, contextlib.ExitStack() as stack:
        create_rows(cluster.start(), mode, TABLES)
        # A page talks to one node. Each way has a page on the first leader, and one on a follower.
        nodes = [cluster.leader(), cluster.others(cluster.leader())[0]]
        pages = []

        def writer(way, node, table):
            page = browser.open(f"{node.url}/console#/tables/{table}", width=800, height=500)
            stack.callback(page.close)
            page.wait("find('Edit row')")
            pages.append(page)
            return lambda: way(page)

        writers = [[writer(in_cell, nodes[row], table), writer(in_form, nodes[1 - row], table),
                    Counter(cluster, table, row).blind_sql] for row, table in enumerate(TABLES)]
        wrong, conflicts = race(cluster, writers, rounds=3, pause_s=0.4)
        assert [TABLES[row] for row in wrong] == []
        assert sum(conflicts) > 0
        assert [page.errors for page in pages] == [[]] * len(pages)
