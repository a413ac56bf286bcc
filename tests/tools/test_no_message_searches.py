"""No code decides by the text of an error's message."""

import pathlib
import re

from tools.includes import LAYERS

ROOT = pathlib.Path(__file__).resolve().parents[2]
SEARCH = re.compile(r'message\.(contains|starts_with|ends_with|r?find)\(["k]|message [=!]= "[^"]')
# They turn another program's fixed wording into codes and reasons.
TRANSLATORS = {"engines/sqlite/base/sqlite_error.cpp", "engines/postgres/postgres_opening.cpp"}


def test_only_the_translators_search_messages():
    sources = [path for top in LAYERS for path in (ROOT / top).rglob("*.[ch]pp")]
    assert {str(path.relative_to(ROOT)) for path in sources if SEARCH.search(path.read_text())} == TRANSLATORS
