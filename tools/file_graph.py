"""Which files of a git tree lead to which pages of the manual and files of the tests."""

import fnmatch
import posixpath
import re
import subprocess
from collections import defaultdict
from collections.abc import Iterable
from pathlib import PurePosixPath

from tools.path_mentions import mentions_in

# Only some stages read these. Every build reads each CMakeLists.txt.
SELECTIVE = re.compile(r".*\.md|docs/.*|tests/[^/]+/(?!CMakeLists\.txt$).*")
# Nothing runs these, so the paths in them lead nowhere.
PASSIVE = re.compile(r".*\.(md|xz|png|diff|sql)|docs/.*")
BUILD_OF_GROUP = re.compile(r"tests/[^/]+/CMakeLists\.txt")
TARGET = re.compile(r"add_(?:executable|library|custom_target)\(([\w-]+)")


def git(*arguments: str, text: str = "") -> bytes:
    return subprocess.run(["git", *arguments], input=text.encode(), stdout=subprocess.PIPE, check=True).stdout


def read_blobs(ids: list[str]) -> list[str]:
    output, start, texts = git("cat-file", "--batch", text="".join(f"{each}\n" for each in ids)), 0, []
    for _ in ids:
        body = output.index(b"\n", start) + 1
        start = body + int(output[start:body].split()[2]) + 1
        texts.append(output[body : start - 1].decode(errors="replace"))
    return texts


class FileGraph:
    """`entries` has the mode and the id of each file. `sources` is a pattern for further files whose text matters."""

    def __init__(self, tree: str, sources: re.Pattern[str]) -> None:
        lines = git("ls-tree", "-rz", tree).decode(errors="surrogateescape").split("\0")[:-1]
        self.entries = {path: entry for entry, _, path in (line.partition("\t") for line in lines)}
        self.selective = {path for path in self.entries if SELECTIVE.fullmatch(path)}
        paths = [path for path in self.entries if not PASSIVE.fullmatch(path)
                 and (path.startswith("tests/") or sources.fullmatch(path))]
        self.texts = dict(zip(paths, read_blobs([self.entries[path].split()[2] for path in paths]), strict=True))
        self.targets = {target: path for path, text in self.texts.items()
                        if BUILD_OF_GROUP.fullmatch(path) for target in TARGET.findall(text)}
        self.directories = {str(parent) for path in self.entries for parent in PurePosixPath(path).parents}
        self.edges: dict[str, set[str]] = {}
        # By the whole path of each file and directory, and by each of its endings.
        self.below: dict[str, set[str]] = defaultdict(set)
        self.by_ending: dict[str, set[str]] = defaultdict(set)
        for path in self.selective:
            parts = path.split("/")
            for end in range(1, len(parts) + 1):
                self.below["/".join(parts[:end])].add(path)
                for start in range(end):
                    self.by_ending["/".join(parts[start:end])].add("/".join(parts[:end]))

    def matching(self, patterns: Iterable[str]) -> set[str]:
        return {path for pattern in patterns for path in fnmatch.filter(self.entries, pattern)}

    def places_of_pattern(self, directory: str, pattern: str, is_path: bool) -> set[str]:
        """It needs an extension or a directory, or f"{count}s" would be a pattern too."""
        has_extension = re.search(r"\.\w+$", pattern)
        places = set(fnmatch.filter(self.entries, f"{directory}/{pattern}") if has_extension else ())
        if places and not pattern.endswith((".md", ".py")):
            return places
        if re.search(r"\w/", pattern) or pattern.endswith(".md") or (has_extension and is_path):
            starts = ("", "tests/", f"{directory}/", *(["*/"] if has_extension else []))
            places.update(place for start in starts for place in fnmatch.filter(self.below, start + pattern))
        return places

    def places_of_word(self, directory: str, word: str, is_path: bool) -> set[str]:
        """Returns files and directories."""
        name = re.sub(r"^(\*?/|\.\.?/)+", "", word).rstrip("./")
        if not name:
            return set()
        if "*" in name or name == ".md":
            return self.places_of_pattern(directory, "*.md" if name == ".md" else name, is_path)
        beside = posixpath.normpath(f"{directory}/{word}").lstrip("/")
        endings = self.by_ending.get(name, set())
        if not name.endswith(".md") and (exact := {beside, name} & self.entries.keys()):
            return exact & self.selective
        directories = {name, beside}
        if (is_path or "/" in name) and name not in self.directories:
            directories |= {f"tests/{name}", *(place for place in endings if not place.startswith("tests/"))}
        return (endings & self.selective) | (directories & self.below.keys())

    def files_of_module(self, directory: str, module: str) -> set[str]:
        """Several directories are on `sys.path`, so it is any module of that name unless the source's group has one."""
        path = module.replace(".", "/")
        if (beside := f"{directory}/{path}.py") in self.selective:
            return {beside}
        starts = {file: file.removesuffix(end) for end in (f"{path}.py", f"{path}/__init__.py")
                  for file in self.by_ending.get(end, ()) if file.startswith("tests/")}
        group = "/".join(directory.split("/")[:2])
        if own := {file for file in starts if file.startswith(f"{group}/")}:
            return own
        # `sys.path` usually gets the directory of a group, unless that is a package.
        usual = {file for file, start in starts.items()
                 if start.count("/") <= 2 and f"{start}__init__.py" not in self.entries}
        return usual or set(starts)

    def named_by(self, source: str) -> set[str]:
        if source in self.edges or source not in self.texts:
            return self.edges.get(source, set())
        directory, found = posixpath.dirname(source), mentions_in(source, self.texts[source])
        files = {file for module in found.modules for file in self.files_of_module(directory, module)}
        for word in found.words | found.paths:
            for place in self.places_of_word(directory, word, word in found.paths):
                files.update(self.below.get(place, ()))
            if word.startswith("tests."):
                files |= self.files_of_module(directory, word) | self.files_of_module(directory, f"{word}.__main__")
            if target := self.targets.get(word.rpartition("/")[2]):
                files.add(target)
        if source.endswith(".py"):
            beside = [f"{word}.py" for word in found.words] + ["__init__.py"]
            files |= {f"{directory}/{name}" for name in beside} & self.selective
            if posixpath.basename(source).startswith("test_"):
                files |= {f"{above}/conftest.py" for above in PurePosixPath(source).parents} & self.selective
        elif BUILD_OF_GROUP.fullmatch(source):
            files |= {path for path in self.below.get(directory, ()) if path.endswith("pp")}
        self.edges[source] = files
        return files

    def reached_from(self, sources: set[str]) -> set[str]:
        reached, pending = set(), set(sources)
        while pending:
            reached.add(source := pending.pop())
            pending |= self.named_by(source) - reached
        return reached
