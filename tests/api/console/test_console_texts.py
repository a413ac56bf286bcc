"""htm drops white space that contains a line break, so a sentence that wraps beside a tag or a value loses a space."""

import re
from pathlib import Path

CONSOLE = Path(__file__).parents[3] / "server/console"
INLINE = "(?:a|code|em|kbd|strong|time)"
LOST_SPACE = re.compile(
    rf"""[\w.,:;?!…)] *\n *(?:<{INLINE}\b|\$\{{(?!" "))"""
    rf"""|(?:</{INLINE}>|\$\{{[^{{}}\n"]*\}}) *\n *[A-Za-z(][a-z]*[ .,]""")


def test_no_sentence_loses_a_space_where_its_line_ends():
    for wrong in ("back, run\n  <code>quorate", "</code>\n  and then", "within\n  ${size}", "for ${time}\n  or more"):
        assert LOST_SPACE.search(wrong)
    # The other scripts have only templates of SQL.
    scripts = [path for path in CONSOLE.glob("*.js") if "html`" in path.read_text()]
    assert len(scripts) > 20
    assert [(path.name, found) for path in scripts for found in LOST_SPACE.findall(path.read_text())] == []
