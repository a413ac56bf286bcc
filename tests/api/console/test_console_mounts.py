"""The mounts and volumes in the console's overview, in a real browser. Reports stand in for hosts."""

import shutil
from typing import Any

import pytest
from test_console import ADMIN, HOSTILE, READER, browser, log_in, open_page  # noqa: F401  (fixtures)
from volume_client import Host, Inode, new_owner

pytestmark = pytest.mark.skipif(shutil.which("chromium") is None, reason="there is no browser")

ROWS = ("[...document.querySelectorAll('[aria-label=Mounts] tbody tr')]"
        ".map((row) => [...row.cells].map((cell) => cell.innerText.trim()).join('|'))")


def report(server, number, host, **fields):
    body = {"host": host, "directory": "/mnt/db", "mode": "shared", **fields}
    assert server.put(f"/v1/mounts/{number:016x}", body).status_code == 200


def test_each_mount_has_its_lag_and_its_locks(make_server, open_page):  # noqa: F811
    server = make_server()
    assert server.put("/v1/databases/shop", {}).status_code == 201
    page = open_page(server, width=375)
    page.press("Switch database, now main")
    page.press("shop")
    page.wait("find('Switch database, now shop')")
    page.press("Overview")
    page.wait_text("3 of 3")
    assert "Mounts" not in page.text()

    expected = ["web2:/mnt/db|shared|running||2|none|blog, shop", "web10:/mnt/db|read-only|running||1|250 ms|none"]
    for _ in range(600):
        report(server, 1, "web10", mode="read_only", databases=1, lag_ms=250)
        report(server, 2, "web2", databases=2, locks=["blog", "shop"])
        if page.evaluate(f"new Promise((done) => setTimeout(() => done({ROWS}), 100))") == expected:
            break
    assert page.evaluate(ROWS) == expected
    assert page.evaluate("document.documentElement.scrollWidth") <= 375

    report(server, 1, "web10", leaving=True)
    page.wait(rf"/^web2:[^|]+\|shared\|silent for \d+ s\|\|2\|unknown\|none$/.test({ROWS}.join())")


def test_only_admins_see_them_and_names_are_text(make_server, open_page):  # noqa: F811
    server = make_server()
    report(server, 1, HOSTILE)
    for (user, password), role in ((ADMIN, "admin"), (READER, "read")):
        assert server.put(f"/v1/users/{user}", {"role": role, "password": password}).status_code == 201
        server.session.auth = ADMIN
    page = open_page(server)
    log_in(page, *ADMIN)
    page.wait_text(HOSTILE)
    page.press("Log out")
    log_in(page, *READER)
    page.wait_text("Only an admin can change them.")
    assert "Mounts" not in page.text() and not page.evaluate("globalThis.isHacked")


def test_each_volume_has_its_hosts_and_its_size(make_server: Any, open_page: Any) -> None:  # noqa: F811
    server = make_server()
    owner = new_owner(server, "wiki", max_bytes=2**30)
    owner.commit(Inode(2, 5 * 2**20))
    page = open_page(server)
    Host(server, "wiki").report(mode="standby", host="web2")
    rows = ROWS.replace("Mounts", "Volumes")
    page.wait(rf"/^wiki\|[^|]+\|web1 [^|]+\|web2 [^|]+\|1\|5.* of 1/.test({rows}.join())")
    owner.release()
    page.wait(f"{rows}.join().startsWith('wiki|no owner|none|')")
