"""The manual holds together: its links lead somewhere, its index is complete, and it uses the glossary's terms."""

import pathlib
import re
import urllib.parse

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
DECISIONS = DOCS / "internals/decisions"
MANUAL = sorted(page for page in DOCS.rglob("*.md") if "node_modules" not in page.parts)
PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("clients/*/README.md"), *MANUAL])
NARRATIVE = [page for page in MANUAL if page.parent.name in ("start", "concepts", "guides", "operating")]
MAX_README_LINES = 110
MAX_MANUAL_WORDS = 90_000
MAX_ARCHITECTURE_WORDS = 1_500
MAX_NARRATIVE_WORDS = 42_000
# About 900, with room for a correction.
MAX_GUIDE_WORDS = 950
# Readers search these pages, or read one section of them.
LOOKUP_PAGES = ("troubleshooting.md",)
EARLIER_RELEASE = r"(?<![\w.@-])0\.[1-5](?!\w|\.\d| ?(?:m?s|%|times|[KMG]i?B)(?!\w))"

# What to write, and the words that it replaces. Words that also have a correct meaning are left to the reader.
TERMS = {
    "leadership transfer": r"hand-?overs?|hand(s|ed)? (over|on) (the )?leadership",
    "chunk": r"pieces",
    "directory": r"folders?",
    "outcome": r"what became of",
    "retry": r"send (it|them) again",
    "continue": r"(go|goes|went) on[.,;]",
    "a client, a user": r"whoever",
    "write lock": r"takes? turns|(a|its|their|no|lost) turns?\b(?! out)",
    "permission": r"rights|the right to",
    "certificate authority, CA": r"(?<!certificate )authority",
    "point in time, snapshot": r"(any|every|one|its|their) moment",
    "rebuilt": r"anew",
    "response": r"answers?|answered",
}


def name(page):
    return str(page.relative_to(ROOT))


def without_blocks(text):
    return re.sub(r"^ *```.*?^ *```", "", text, flags=re.DOTALL | re.MULTILINE)


def without_code(text):
    return re.sub(r"`[^`]*`", "``", without_blocks(text))


def anchors(text):
    """The ids that GitHub gives to the headings."""
    found = []
    for heading in re.findall(r"^#+ (.*)", without_blocks(text), re.MULTILINE):
        anchor = re.sub(r"[^\w\- ]", "", re.sub(r"\]\(.*?\)", "", heading).lower()).replace(" ", "-")
        found.append(anchor)
    return {f"{anchor}-{n}" if (n := found[:i].count(anchor)) else anchor for i, anchor in enumerate(found)}


def links(page):
    """(the link as written, its file, its anchor) for each relative link and picture."""
    for link in re.findall(r"\]\(([^)\s]+)\)", without_code(page.read_text())):
        parts = urllib.parse.urlsplit(link)
        if not parts.scheme:
            yield link, (page.parent / parts.path).resolve() if parts.path else page, parts.fragment


def broken_links(page):
    return [link for link, file, anchor in links(page)
            if not file.exists() or (anchor and anchor not in anchors(file.read_text()))]


def wrong_terms(text):
    prose = " ".join(re.sub(r"\]\(.*?\)", "]", without_code(text)).split())
    return [f'"{found[0]}": write {term}' for term, words in TERMS.items()
            for found in re.finditer(rf"\b(?:{words})(?!\w)", prose, re.IGNORECASE)]


def test_every_link_and_anchor_resolves():
    broken = [f"{name(page)}: {link}" for page in PAGES for link in broken_links(page)]
    assert not broken, "\n".join(broken)


def test_every_page_is_in_the_index():
    listed = {file for _, file, _ in links(DOCS / "README.md")} | set(DECISIONS.glob("0*.md"))
    assert [name(page) for page in MANUAL if page not in listed and page != DOCS / "README.md"] == []


def test_the_readme_is_short():
    assert len((ROOT / "README.md").read_text().splitlines()) <= MAX_README_LINES


def test_the_manual_is_short():
    words = sum(len(page.read_text().split()) for page in MANUAL)
    assert words <= MAX_MANUAL_WORDS, "Cut what repeats, never the words that make a sentence clear."


def test_the_architecture_is_short():
    words = len((ROOT / "ARCHITECTURE.md").read_text().split())
    assert words <= MAX_ARCHITECTURE_WORDS, "Move the details to docs/internals."


def test_the_guides_are_short():
    words = {page: len(page.read_text().split()) for page in NARRATIVE}
    assert sum(words.values()) <= MAX_NARRATIVE_WORDS
    guides = [page for page in NARRATIVE if page.parent.name != "concepts" and page.name not in LOOKUP_PAGES]
    too_long = {name(page): words[page] for page in guides if words[page] > MAX_GUIDE_WORDS}
    assert not too_long, "Move the rules for corner cases to docs/reference."


def test_only_the_pages_about_upgrading_name_earlier_releases():
    pages = [ROOT / "README.md", *NARRATIVE, *DOCS.glob("reference/*.md")]
    naming = [name(page) for page in pages if re.search(EARLIER_RELEASE, without_blocks(page.read_text()))]
    assert naming == ["docs/operating/old-data.md"]


def test_no_page_uses_a_wrong_term():
    wrong = [f"{name(page)}: {each}" for page in PAGES for each in wrong_terms(page.read_text())]
    assert not wrong, "\n".join(wrong)


def test_a_missing_file_or_anchor_is_noticed(tmp_path):
    (tmp_path / "other.md").write_text("# One `thing`, twice\n\n## One thing, twice\n\n```\n# Comment\n```\n")
    page = tmp_path / "page.md"
    page.write_text("# Top\n[a](#top) [b](other.md#one-thing-twice-1) [c](https://example.com/x) `[d](code.md)`\n"
                    "[e](other.md#comment) ![f](gone.png) [g](#bottom)\n")
    assert broken_links(page) == ["other.md#comment", "gone.png", "#bottom"]


@pytest.mark.parametrize(("text", "count"), [
    ("It loses its\nturn, and is built anew.", 2),
    ("The certificate authority turns out to be the right one.", 0),
    ("Set `rights`, as [permissions](security.md#rights) says.", 0),
])
def test_terms_are_found_in_prose_only(text, count):
    assert len(wrong_terms(text)) == count
