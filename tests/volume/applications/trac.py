"""Trac, with wiki pages and their attachments."""

from .application import Application, content_of

ADMIN = '"$PYTHON" "$TOOL/bin/trac-admin" "$DATA"'


class Trac(Application):
    install_script = f"""
        {ADMIN} initenv project sqlite:db/trac.db
        {ADMIN} permission add anonymous WIKI_CREATE WIKI_MODIFY"""
    serve_script = 'exec "$PYTHON" "$TOOL/bin/tracd" --single-env --hostname 127.0.0.1 --port "$PORT" "$DATA"'
    backup_script = f'{ADMIN} hotcopy "$HOME/backup"'
    restore_script = 'find . -mindepth 1 -delete; cp -a "$HOME/backup/." .'
    database = "db/trac.db"
    health_path = "/wiki/WikiStart?format=txt"

    def set_up(self) -> None:
        self.headers["Cookie"] = "trac_form_token=token"

    def store(self, key: str) -> None:
        form = {"__FORM_TOKEN": "token"}
        self.post(f"/wiki/{key}", 303, data={**form, "action": "edit", "version": 0, "text": key, "save": 1})
        self.post(f"/attachment/wiki/{key}/", 303, data={**form, "action": "new"},
                  files={"attachment": ("file", content_of(key))})

    def has(self, key: str) -> bool:
        return (self.get(f"/wiki/{key}?format=txt") == key.encode()
                and self.get(f"/raw-attachment/wiki/{key}/file") == content_of(key))
