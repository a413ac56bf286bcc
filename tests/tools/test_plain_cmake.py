"""What CMake configures without a preset. `./dev gcc` builds and installs that."""

import json
import os
import pathlib
import re
import subprocess

import pytest

from tools.includes import LAYERS

ROOT = pathlib.Path(__file__).resolve().parents[2]
CONSTANT = re.compile(r"^\w[^(={\n]* (k[A-Z]\w*)(?: =|\{|;)", re.MULTILINE)


def configure(directory, *options, **environment):
    return subprocess.run(["cmake", "-S", ROOT, "-B", directory, *options], env=os.environ | environment,
                          capture_output=True, text=True, timeout=500)


@pytest.fixture(scope="module")
def build(tmp_path_factory):
    directory = tmp_path_factory.mktemp("build")
    done = configure(directory, "-DBUILD_TESTING=OFF", "-DCMAKE_DISABLE_FIND_PACKAGE_doctest=ON")
    assert done.returncode == 0, done.stderr
    return directory


def test_it_optimises_with_assertions_and_allows_warnings(build):
    entries = json.loads((build / "compile_commands.json").read_text())
    flags = next(entry["command"].split() for entry in entries if entry["file"].endswith("quorate_core-hot0.cpp"))
    assert [flag for flag in flags if flag.startswith("-O")] == ["-O2"]
    assert not {"-Werror", "-DNDEBUG"} & set(flags)
    assert not (build / "tests").exists()


def test_one_error_names_the_packages_of_all_missing_libraries(tmp_path):
    done = configure(tmp_path, "-DCMAKE_DISABLE_FIND_PACKAGE_spdlog=ON", PKG_CONFIG_LIBDIR=str(tmp_path))
    assert done.returncode != 0 and done.stderr.count("CMake Error") == 1, done.stderr
    assert "spdlog: libspdlog-dev" in done.stderr and "fuse3>=3.12: libfuse3-dev" in done.stderr
    assert "libcli11-dev" not in done.stderr


def in_namespace(text, names):
    namespace = re.search(r"^namespace ([\w:]+) \{", text, re.MULTILINE)
    return {(namespace and namespace[1], name) for name in names}


def hidden_constants(sources, headers):
    """In an anonymous namespace, an earlier source's constant hides that of a header, and no compiler warns."""
    public = set().union(*(in_namespace(text, CONSTANT.findall(text)) for text in headers))
    private, hidden = set(), set()
    for text in sources:
        anonymous = "".join(re.findall(r"^namespace \{$.*?^\}  // namespace$", text, re.MULTILINE | re.DOTALL))
        hidden |= in_namespace(text, re.findall(r"(?<![\w:.])k[A-Z]\w*", anonymous)) & private & public
        private |= in_namespace(text, CONSTANT.findall(anonymous))
    return hidden


def test_no_source_of_a_unit_hides_a_constant_from_the_next(build):
    headers = [file.read_text() for top in LAYERS for file in (ROOT / top).rglob("*.hpp")]
    control = [f"namespace quorate {{\nnamespace {{\n{line}\n}}  // namespace\n"
               for line in ("constexpr int kVersion = 5;", "auto version = kVersion;")]
    assert hidden_constants(control, headers) == {("quorate", "kVersion")}
    units = list(build.glob("*/Unity/*.cpp"))
    assert units
    for unit in units:
        sources = [(ROOT / name).read_text() for name in re.findall('"(.*)"', unit.read_text())]
        assert not hidden_constants(sources, headers), unit.name
