"""PocketBase, with records that have a file. It backs up and restores while it runs."""

import json
from collections.abc import Callable

import requests
from volumes import PATIENCE_S, wait_until

from .application import EMAIL, PASSWORD, Application, content_of

PROGRAM = '"$TOOL/pocketbase" --dir "$DATA"'
RECORDS = "/api/collections/uploads/records"


class PocketBase(Application):
    install_script = f"{PROGRAM} superuser create {EMAIL} {PASSWORD}"
    serve_script = f'exec {PROGRAM} serve --http "127.0.0.1:$PORT"'
    database = "data.db"
    health_path = "/api/health"

    def set_up(self) -> None:
        login = {"identity": EMAIL, "password": PASSWORD}
        session = self.post("/api/collections/_superusers/auth-with-password", json=login).json()
        self.headers["Authorization"] = session["token"]
        self.post("/api/collections", json={"name": "uploads", "fields": [{"name": "file", "type": "file"}]})

    def count_records(self) -> int | None:
        try:
            return self.request("GET", RECORDS).json().get("totalItems")
        except requests.RequestException:
            return None

    def back_up(self, _run: Callable[[str], None]) -> None:
        self.post("/api/backups", 204, json={"name": "backup.zip"})
        self.saved_records = self.count_records()

    def restore(self, _restart_after: Callable[[str], None]) -> None:
        self.post("/api/backups/backup.zip/restore", 204)
        assert wait_until(lambda: self.count_records() == self.saved_records, PATIENCE_S, 0.5)

    def store(self, key: str) -> None:
        self.post(RECORDS, data={"id": key.zfill(15)}, files={"file": (key, content_of(key))})

    def has(self, key: str) -> bool:
        record = json.loads(self.get(f"{RECORDS}/{key.zfill(15)}") or "{}")
        return bool(record) and self.get(f"/api/files/uploads/{record['id']}/{record['file']}") == content_of(key)
