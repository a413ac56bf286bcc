"""Gitea, with commits in a repository, and issues with attachments."""

import base64
import os
import pathlib
import shutil

from .application import EMAIL, PASSWORD, Application, content_of

REPOSITORY = "/api/v1/repos/alice/project"


class Gitea(Application):
    install_script = f"""
        mkdir -p custom/conf
        printf '%s\\n' '[database]' DB_TYPE=sqlite3 '[server]' HTTP_ADDR=127.0.0.1 "HTTP_PORT=$PORT" \\
            '[security]' INSTALL_LOCK=true '[cron.update_checker]' ENABLED=false >custom/conf/app.ini
        ~/gitea migrate
        ~/gitea admin user create --admin --username alice --password {PASSWORD} --email {EMAIL}"""
    serve_script = "exec ~/gitea web"
    backup_script = "~/gitea dump --type tar --file ~/backup.tar"
    restore_script = """
        find . -mindepth 1 -delete
        tar -xf ~/backup.tar
        mv repos data/gitea-repositories
        rm -f data/gitea.db*
        sqlite3 -bail data/gitea.db <gitea-db.sql
        ~/gitea admin regenerate hooks"""
    check_script = "git -C data/gitea-repositories/alice/project.git fsck --full"
    database = "data/gitea.db"
    health_path = "/api/healthz"

    def __init__(self, folder: pathlib.Path, port: int) -> None:
        super().__init__(folder, port)
        shutil.copy(self.tool / "root/bin/gitea", self.home)
        self.variables["GITEA_WORK_DIR"] = self.variables["DATA"]
        self.attachments: dict[str, str] = {}

    def shell(self) -> list[str]:
        """Gitea does not run as root. So root hands the directory to another user, as images do."""
        switch = 'chown nobody . ~; exec setpriv --reuid nobody --regid nogroup --clear-groups --pdeathsig keep "$@"'
        return ["sh", "-ec", switch, "sh", "env", "USER=nobody", "sh", "-ec"] if os.getuid() == 0 else super().shell()

    def set_up(self) -> None:
        token = self.post("/api/v1/users/alice/tokens", 201, auth=("alice", PASSWORD),
                          json={"name": "test", "scopes": ["all"]}).json()
        self.headers["Authorization"] = f"token {token['sha1']}"
        self.post("/api/v1/user/repos", 201, json={"name": "project", "auto_init": True})

    def store(self, key: str) -> None:
        self.post(f"{REPOSITORY}/contents/file", 201,
                  json={"new_branch": key, "content": base64.b64encode(content_of(key)).decode()})
        issue = self.post(f"{REPOSITORY}/issues", 201, json={"title": key}).json()["number"]
        self.attachments[key] = self.post(f"{REPOSITORY}/issues/{issue}/assets", 201,
                                          files={"attachment": ("file.zip", content_of(key))}).json()["uuid"]

    def has(self, key: str) -> bool:
        paths = f"{REPOSITORY}/raw/file?ref={key}", f"/attachments/{self.attachments[key]}"
        return all(self.get(path) == content_of(key) for path in paths)
