"""What counts as a question whether a database is `main`."""

from tools.main_questions import lines_that_ask


def test_comparisons_and_flags_count_but_no_defaults() -> None:
    text = """DatabaseId id = kMainDatabase;
const bool is_main = id == kMainDatabase;
if (is_main) return;
if (names.contains(std::string(kMainName)) || is_maintenance(step)) return;
if (is_maintenance(step)) return;
return name !=
       kMainName;"""
    assert lines_that_ask(text) == [2, 3, 4, 6]


def test_an_engine_may_ask_for_a_rule_but_not_for_its_database() -> None:
    text = """if (policy.has_own_table) return;
if (policy == kPlainPolicy) return;
const bool is_main = schema == "main";
if (layout.is_plain()) return;
void open(const Path& file, bool is_plain);"""
    assert lines_that_ask(text, "engines") == [2, 4, 5]
