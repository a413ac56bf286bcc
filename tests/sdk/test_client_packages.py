"""The clients in clients/ as a user gets them: installed as their READMEs say, and with every example run."""

import datetime
import decimal
import json
import os
import re
import shutil
import sys
import uuid

import languages
import processes
import pytest
from test_clients import NOWHERE
from workers import CLIENTS, HERE, TYPESCRIPT

sys.path.insert(0, str(CLIENTS / "python"))

import quorate

README_URL = "http://127.0.0.1:8080"
PRINTED = ["Ada 100", "One of the accounts does not exist.", "Grace has 30", "Grace has 60", "total 100",
           "Notes 1990", "Somebody else has changed it.", "Letters", "Notes", "acme acme-test main 100000000",
           "there already: Ada Grace", "update 40 41", "101", "2 rows would come back"]


@pytest.fixture
def node(tmp_path):
    started = processes.Cluster(tmp_path, size=1)
    try:
        yield started.start().leader()
    finally:
        started.close()


def blocks(language, kind):
    """The README's code of this kind, as one text. It has no code that these tests leave out."""
    text = (CLIENTS / language / "README.md").read_text(encoding="utf-8")
    found = re.findall(r"^```(\w*)\n(.*?)^```", text, re.DOTALL | re.MULTILINE)
    assert {each for each, _ in found} == {"sh", {"python": "python", "typescript": "ts"}[language]}
    return "".join(code for each, code in found if each == kind)


def install(language, project, **environment):
    shutil.copytree(CLIENTS / language, project / "clients" / language,
                    ignore=shutil.ignore_patterns("node_modules", "dist", "__pycache__"))
    languages.run("sh", "-ec", blocks(language, "sh"), cwd=project, **environment)
    shutil.rmtree(project / "clients")


def prepare_examples(node):
    node.must_write("CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT, balance INTEGER)")
    assert node.request("PUT", "/v1/history", {"tables": ["account"]}).ok


def test_the_packages_have_the_version_and_the_licence_of_the_project():
    version = re.search(r"project\(quorate VERSION (\S+)", (languages.ROOT / "CMakeLists.txt").read_text())[1]
    assert f'\nversion = "{version}"\n' in (CLIENTS / "python/pyproject.toml").read_text()
    assert json.loads((CLIENTS / "typescript/package.json").read_text())["version"] == version
    for language in ("python", "typescript"):
        assert (CLIENTS / language / "LICENSE").read_text() == (languages.ROOT / "LICENSE").read_text()


def test_the_python_readme_works(node, tmp_path):
    languages.run("/usr/bin/python3", "-m", "venv", "venv", cwd=tmp_path)
    install("python", tmp_path, PATH=f"{tmp_path}/venv/bin:{os.environ['PATH']}", PIP_DISABLE_PIP_VERSION_CHECK="1")
    prepare_examples(node)
    code = blocks("python", "python").replace(README_URL, node.url)
    assert languages.run("venv/bin/python", "-W", "error", "-c", code, cwd=tmp_path).splitlines() == PRINTED


@pytest.mark.usefixtures("commands")
def test_the_typescript_readme_and_language_features_work(node, tmp_path):
    (tmp_path / "package.json").write_text('{"type": "module"}')
    install("typescript", tmp_path, npm_config_audit="false", npm_config_prefer_offline="true")
    (tmp_path / "readme.ts").write_text(blocks("typescript", "ts").replace(README_URL, node.url))
    shutil.copy(HERE / "language_features.ts", tmp_path)
    languages.run(TYPESCRIPT / "node_modules/.bin/tsc", "--strict", "--target", "es2022", "--module", "nodenext",
                  "--lib", "es2022,dom,esnext.disposable", "--skipDefaultLibCheck", "readme.ts", "language_features.ts",
                  cwd=tmp_path)
    prepare_examples(node)
    assert languages.run("node", "readme.js", cwd=tmp_path).splitlines() == PRINTED
    printed = languages.run("node", "language_features.js", cwd=tmp_path, QUORATE_URL=f"{NOWHERE},{node.url}")
    assert printed.splitlines() == ["2030-01-02 03:04:05.678 2030-01-02 03:04:05.678", "TypeError TypeError",
                                    "rows 1", "__proto__ true", "subscription ended true", "client ended true"]


def test_urls_come_as_a_list_with_commas_or_from_the_environment(node, connect, monkeypatch):
    assert node.request("PUT", "/v1/databases/shop", {}).ok
    node.must_write("CREATE TABLE only_in_main (n)")
    tables = "SELECT name FROM sqlite_schema WHERE name = 'only_in_main'"
    urls = f"{NOWHERE}, {node.url},{NOWHERE},"
    monkeypatch.setenv("QUORATE_URL", urls)
    monkeypatch.setenv("QUORATE_DATABASE", "shop")
    assert connect(urls).call("query", tables) == [{"name": "only_in_main"}], "with URLs, it reads no variable"
    assert connect(None).call("query", tables) == []


def test_python_values_lose_nothing(node):
    zone = datetime.timezone(datetime.timedelta(hours=5, minutes=30))
    values = [datetime.date(2030, 1, 2), datetime.datetime(2030, 1, 2, 3, 4, 5, 6), datetime.datetime(2030, 1, 2),
              datetime.time(3, 4, 5, 6), decimal.Decimal("12345678901234567890.1234567890"), uuid.uuid4()]
    with quorate.Client(node.url) as db:
        db.execute("CREATE TABLE kept (value TEXT PRIMARY KEY)")
        for value in values:
            db.execute("INSERT INTO kept VALUES (:value)", {"value": value})
            text = db.table("kept").get(value).row["value"]
            back = getattr(type(value), "fromisoformat", type(value))(text)
            assert (back, str(back)) == (value, str(value))
            with db.begin(read_only=True) as tx:
                assert tx.query("SELECT ? AS value", [value]) == [{"value": text}]
        assert db.query("SELECT ? = datetime('2030-01-02') AS same", [values[2]]) == [{"same": 1}]
        elsewhere = datetime.datetime(2030, 1, 2, 8, 34, 5, 678_000, zone)
        assert db.query("SELECT ? AS at", [elsewhere]) == [{"at": "2030-01-02 03:04:05.678"}]
        for value, kind in ((decimal.Decimal("NaN"), ValueError), (datetime.timedelta(1), TypeError)):
            with pytest.raises(kind, match="not an SQL value"):
                db.execute("INSERT INTO kept VALUES (?)", [value])


def test_a_python_block_ends_its_transaction(node):
    with quorate.Client(node.url) as db:
        db.execute("CREATE TABLE item (name TEXT)")
        with pytest.raises(KeyboardInterrupt), db.begin() as tx:
            tx.execute("INSERT INTO item VALUES ('interrupted')")
            raise KeyboardInterrupt
        with db.begin() as tx:
            tx.execute("INSERT INTO item VALUES ('withdrawn')")
            tx.rollback()
        with db.begin() as tx:
            tx.execute("INSERT INTO item VALUES ('kept')")
        assert db.query("SELECT name FROM item") == [{"name": "kept"}]
