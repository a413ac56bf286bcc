"""usage: tour.py URL: follows the tour and the README in the current directory, with a server that has no tables yet.

It is a program, because the API tests' modules need their own conftest.py."""

import pathlib
import sys
import types

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "api/documents"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "api"))

from test_recipes import ROOT, follow, follow_readme

server = types.SimpleNamespace(url=sys.argv[1])
answers = follow(ROOT / "docs/start/tour.md", server, pathlib.Path.cwd())
assert any('"version":4' in each for each in answers), answers
follow_readme(server, pathlib.Path.cwd())
