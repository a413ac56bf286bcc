"""A new Django project with one model, which has a file."""

import pathlib
import shlex

from .application import Application, content_of

SOURCE = shlex.quote(str(pathlib.Path(__file__).with_name("uploads")))


class Django(Application):
    install_script = f"""
        "$PYTHON" -m django startproject project .
        cp -r {SOURCE} .
        echo 'INSTALLED_APPS += ["uploads"]; ROOT_URLCONF = "uploads.urls"' >>project/settings.py
        "$PYTHON" manage.py migrate --run-syncdb"""
    serve_script = 'exec "$PYTHON" manage.py runserver --noreload "127.0.0.1:$PORT"'
    backup_script = '"$PYTHON" manage.py dumpdata uploads --output backup.json; tar -cf media.tar media'
    restore_script = """
        "$PYTHON" manage.py flush --no-input
        "$PYTHON" manage.py loaddata backup.json
        rm -r media
        tar -xf media.tar"""
    database = "db.sqlite3"
    health_path = "/"

    def store(self, key: str) -> None:
        self.post(f"/uploads/{key}", 201, files={"file": (key, content_of(key))})

    def has(self, key: str) -> bool:
        return self.get(f"/uploads/{key}") == content_of(key)
