"""Which types ./dev lint calls defined twice."""

import pytest

from tools.duplicate_types import find_duplicates

DEFINED = "namespace quorate {\n\nstruct Progress {\n  int index = 0;\n};\n\n}  // namespace quorate\n"


def inside(namespace, text):
    return f"namespace quorate {{\nnamespace {namespace}{{\n{text}\n}}  // namespace\n}}  // namespace quorate\n"


@pytest.fixture
def check(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(files):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        return find_duplicates(list(files))
    return run


@pytest.mark.parametrize("text", ["class Progress {", "class Progress final : public Base {", "struct Progress {};",
                                  "enum class Progress : std::uint8_t { none };", "class Progress\n    : Base {"])
@pytest.mark.parametrize("other", ["server/b.cpp", "tests/unit/b.cpp"])
def test_a_second_definition_is_found(check, text, other):
    [problem] = check({"core/a.hpp": DEFINED, other: inside("", "") + f"namespace quorate {{\n{text}\n"})
    assert problem.startswith(f"quorate::Progress is defined in core/a.hpp and {other}")


@pytest.mark.parametrize("text", [inside("", "struct Progress {};"), inside("shell ", "struct Progress {};"),
                                  "namespace quorate {\nenum class Progress : std::uint8_t;\n",
                                  "namespace quorate {\nclass Progress;\nclass Bar {\n  struct Progress {};\n};\n"])
def test_other_scopes_and_declarations_are_none(check, text):
    assert check({"core/a.hpp": DEFINED, "server/b.cpp": text}) == []


def test_programs_of_tests_may_share_names(check):
    assert check({"tests/unit/a.cpp": DEFINED, "tests/sim/a.cpp": DEFINED}) == []
    assert len(check({"tests/unit/a.cpp": DEFINED, "tests/unit/b.cpp": DEFINED})) == 1
