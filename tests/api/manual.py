"""Finds the manual's fenced blocks, and the commands in them. Nothing here runs a command."""

import dataclasses
import re
import textwrap

from conftest import ROOT

PAGES = ["README.md", *sorted(str(page.relative_to(ROOT)) for page in (ROOT / "docs").rglob("*.md")
                              if "node_modules" not in page.parts)]
FENCE = re.compile(r"^ *```(\S*).*\n((?:.*\n)*?) *```$", re.MULTILINE)
# The value of a command substitution, or of a variable that the page does not set.
UNKNOWN = "UNKNOWN"
KEYWORDS = {"do", "then", "else", "elif", "if", "while", "until", "!", "{", "exec", "time", "env", "nohup", "export"}
TOKEN = re.compile(r"""
    (?P<space>[ \t]+|\\\n) | (?P<comment>\#.*) | (?P<heredoc><<-?\ *['"]?(?P<mark>\w+)['"]?)
  | (?P<redirection>\d?(?:>>|>&|&>|<<<|[<>])(?!\()) | (?P<end>[;&|\n]|[<>]?\() | (?P<close>\))""", re.VERBOSE)


@dataclasses.dataclass
class Block:
    line: int
    language: str
    text: str


@dataclasses.dataclass
class Command:
    words: list
    environment: dict


def blocks(markdown):
    return [Block(markdown.count("\n", 0, found.start()) + 1, found[1], textwrap.dedent(found[2]))
            for found in FENCE.finditer(markdown)]


def spans(markdown):
    """(line, text) of the inline code that begins with `quorate `."""
    prose = FENCE.sub(lambda found: "\n" * found[0].count("\n"), markdown)
    return [(prose.count("\n", 0, found.start()) + 1, " ".join(found[1].replace("\\|", "|").split()))
            for found in re.finditer(r"`([^`]+)`", prose) if re.match(r"quorate\s[a-z]", found[1])]


def script_of(block):
    """The shell commands of a block: all of it, or the lines of a transcript that are no output."""
    line = r"((?:.*\\\n)*.*\n)"
    if prompted := re.findall(r"^(?:[\w@.-]+ ?)?\$ " + line, block.text, re.MULTILINE):
        return "".join(prompted)
    if block.language in ("sh", "bash", "shell"):
        return block.text
    if not block.language and re.search(r"^(sudo|quorate|curl|\./dev) ", block.text, re.MULTILINE):
        return block.text
    return "".join(re.findall(r"^ *(?=quorate [a-z])" + line, block.text, re.MULTILINE))


class Shell:
    """Splits scripts into simple commands. Variables last from one script to the next, as for a reader of the page."""

    def __init__(self):
        self.variables = {}

    def commands(self, script):
        self.text, self.at, self.found = script + "\n", 0, []
        self.read_list()
        return self.found

    def read_list(self):
        """Reads up to the end, or to a closing parenthesis."""
        words, marks, is_target = [], [], False
        while self.at < len(self.text):
            token = TOKEN.match(self.text, self.at)
            if not token:
                word = self.read_word()
                words += [] if is_target else [word]
                is_target = False
                continue
            self.at = token.end()
            is_target = is_target or bool(token["redirection"])
            marks += [token["mark"]] if token["heredoc"] else []
            if token["end"] or token["close"]:
                self.add(words)
                words = []
            if token["close"]:
                return
            if token[0].endswith("(") and token["end"]:
                self.read_list()
            while token[0] == "\n" and marks:
                end = re.compile(rf"^\s*{marks.pop(0)}$|\Z", re.MULTILINE)
                self.at = end.search(self.text, self.at).end()

    def read_word(self):
        word, quote = "", None
        while self.at < len(self.text) and (quote or self.text[self.at] not in " \t\n;&|<>()"):
            character = self.text[self.at]
            self.at += 1
            if character in "'\"" and quote in (None, character):
                quote = None if quote else character
            elif quote == "'" or character not in "\\$":
                word += character
            elif character == "\\":
                word += self.text[self.at].strip("\n")
                self.at += 1
            else:
                word += self.read_expansion()
        return word

    def read_expansion(self):
        if self.text.startswith("(", self.at):
            self.at += 1
            self.read_list()
            return UNKNOWN
        name = re.compile(r"\{(\w+)[^}]*\}|(\w+)|").match(self.text, self.at)
        self.at = name.end()
        return self.variables.get(name[1] or name[2], UNKNOWN)

    def add(self, words):
        if words[:1] == ["for"] and len(words) > 3:
            self.variables[words[1]] = words[3]
            return
        environment = {}
        while words:
            if assignment := re.fullmatch(r"(\w+)=(.*)", words[0], re.DOTALL):
                environment[assignment[1]] = assignment[2]
            elif words[0] == "sudo":
                while words[1:] and words[1].startswith("-"):
                    del words[1:3 if words[1] in ("-u", "-g") else 2]
            elif words[0] not in KEYWORDS:
                break
            words = words[1:]
        if not words:
            self.variables.update(environment)
        elif words[0] == "ssh" and len(words) > 2:
            self.found += Shell().commands(" ".join(words[2:]))
        elif words[0] == "kubectl" and "--" in words:
            self.add(words[words.index("--") + 1:])
        else:
            self.found.append(Command(words, environment))
