"""A plugin for pytest with which the tests of tests/api that share a server use a further database, not `main`."""

from collections.abc import Generator
from typing import Any

import pytest
import requests

NAME = "further"
DATA_PATHS = tuple("/v1/" + path for path in ("transactions", "query", "queries", "tables", "scripts", "ingest",
                                              "history", "changes", "backup", "restore", "cluster/verify"))


def use_further_database(server: Any, patches: pytest.MonkeyPatch) -> None:
    assert server.put(f"/v1/databases/{NAME}", {}).status_code == 201
    send = requests.Session.send

    def redirected(session: requests.Session, message: requests.PreparedRequest, **options: Any) -> requests.Response:
        if str(message.url).startswith(server.url) and message.path_url.startswith(DATA_PATHS):
            message.headers["x-namespace"] = NAME
        return send(session, message, **options)
    patches.setattr(requests.Session, "send", redirected)


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any) -> Generator[None, Any, None]:
    outcome = yield
    if fixturedef.argname == "shared_server" and outcome.get_result().ENGINE == "sqlite":
        patches = pytest.MonkeyPatch()
        fixturedef.addfinalizer(patches.undo)
        use_further_database(outcome.get_result(), patches)
