"""The compiler refuses a misuse of the locks of volumes, and the lint refuses locks that it cannot check."""

import json
import pathlib
import shlex

import pytest

from tests.harness.commands import run
from tests.harness.paths import BINARY, ROOT

SOURCE = """
#include "base/util/checked_mutex.hpp"
using namespace quorate;
struct Counter {{
  void add() REQUIRES(mutex) {{ ++count; }}
  void lock_and_add() EXCLUDES(mutex);
  void use() {{ {body} }}
  Mutex mutex;
  ConditionVariable changed;
  int count GUARDED_BY(mutex) = 0;
}};
"""


def compile_with_volumes(body):
    entries = json.loads((BINARY.parent / "compile_commands.json").read_text())
    unit = next(entry for entry in entries if "quorate_clients-" in entry["file"]
                and "clients/volume/sync/" in pathlib.Path(entry["file"]).read_text())
    words = shlex.split(unit["command"])
    # Only the presets have -Werror.
    command = [word for word in words[:words.index("-o")] if word != "-Werror"]
    return run(*command, "-fsyntax-only", "-x", "c++", "-", input=SOURCE.format(body=body), status=None, timeout_s=300)


def test_a_correct_use_compiles():
    done = compile_with_volumes("""const MutexLock lock(mutex);
                                   { const MutexUnlock unlocked(mutex); lock_and_add(); }
                                   while (count == 0) changed.wait(mutex);
                                   add();""")
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize(("body", "error"), [
    ("++count;", "writing variable 'count' requires holding mutex"),
    ("MutexLock lock(mutex); lock.unlock(); add();", "calling function 'add' requires holding mutex"),
    ("const MutexLock lock(mutex); const MutexUnlock unlocked(mutex); ++count;", "writing variable 'count' requires"),
    ("const MutexLock lock(mutex); lock_and_add();", "cannot call function 'lock_and_add' while mutex"),
    ("changed.wait(mutex);", "calling function 'wait' requires holding mutex"),
])
def test_a_misuse_does_not_compile(body, error):
    done = compile_with_volumes(body)
    assert done.returncode != 0 and f"error: {error}" in done.stderr, done.stderr


@pytest.mark.parametrize(("file", "line", "is_refused"), [
    ("clients/volume/tree/new.hpp", "std::mutex mutex_;", True),
    ("clients/volume/tree/new.hpp", "const std::scoped_lock lock(mutex_);", True),
    ("clients/fuse/new.cpp", "std::shared_mutex mutex_;", True),
    ("clients/fuse/new.cpp", "void wait() [[clang::no_thread_safety_analysis]];", True),
    ("clients/fuse/new.cpp", "Mutex mutex_;", False),
    ("server/new.cpp", "std::mutex mutex_;", False),
])
def test_the_lint_refuses_unchecked_locks(tmp_path, file, line, is_refused):
    for directory in ("clients/child", "clients/fuse", "clients/volume/tree", "server"):
        (tmp_path / directory).mkdir(parents=True)
    (tmp_path / file).write_text(line + "\n")
    done = run("bash", "-euc", 'source tools/lint.sh; cd "$1"; check_locks', "dev", tmp_path, cwd=ROOT,
               status=int(is_refused))
    assert (f"{file}:1:" in done.stdout) == is_refused
