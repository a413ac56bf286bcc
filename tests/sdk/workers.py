"""Processes that call the clients of clients/, each in its own language, so that one test serves all."""

import concurrent.futures
import itertools
import json
import pathlib
import shutil
import subprocess
import sys
import threading

import languages

HERE = pathlib.Path(__file__).resolve().parent
CLIENTS = languages.ROOT / "clients"
TYPESCRIPT = languages.ROOT / "build/sdk/clients_typescript"
CALL_TIMEOUT_S = 90


def build_typescript():
    """Compiles a copy of the package, and puts the worker beside it."""
    shutil.rmtree(TYPESCRIPT / "src", ignore_errors=True)
    shutil.copytree(CLIENTS / "typescript", TYPESCRIPT, dirs_exist_ok=True,
                    ignore=shutil.ignore_patterns("node_modules", "dist"))
    shutil.copy(HERE / "client_worker.mjs", TYPESCRIPT)
    if not (TYPESCRIPT / "node_modules").exists():
        languages.install_from_npm(TYPESCRIPT)
    languages.run("node_modules/.bin/tsc", cwd=TYPESCRIPT)
    return ["node", TYPESCRIPT / "client_worker.mjs"]


def build_python():
    return ["env", f"PYTHONPATH={CLIENTS / 'python'}", sys.executable, "-W", "error", HERE / "client_worker.py"]


BUILDERS = {"typescript": build_typescript, "python": build_python}
# How each names the options of the tests.
OPTIONS = {
    "typescript": lambda timeout_s, attempt_timeout_s, consistency: {
        "timeoutMs": timeout_s * 1000, "attemptTimeoutMs": attempt_timeout_s * 1000, "consistency": consistency},
    "python": lambda **options: options,
}


class Failed(Exception):
    """The client has reported an error."""

    def __init__(self, error):
        super().__init__(error["text"])
        self.code = error.get("code", error["kind"])
        self.outcome = error.get("outcome")
        self.key = error.get("key")
        self.members = error


class Worker:
    """A client of the given nodes. Thread-safe. Its process ends with `with`."""

    def __init__(self, command, language, urls, timeout_s=60, attempt_timeout_s=10, consistency="linearizable",
                 learn_members=False, **same_in_all):
        options = OPTIONS[language](timeout_s=timeout_s, attempt_timeout_s=attempt_timeout_s, consistency=consistency)
        if learn_members:
            options["learnMembers" if language == "typescript" else "learn_members"] = True
        options.update(same_in_all)
        self._process = subprocess.Popen([*map(str, command), json.dumps({"urls": urls, **options})], text=True,
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.pid = self._process.pid
        self._numbers = itertools.count()
        self._answers = {}
        self._lock = threading.Lock()
        threading.Thread(target=self._read, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.wait()

    def begin(self, call, *arguments):
        """A future of the result. Raises Failed."""
        answer = concurrent.futures.Future()
        with self._lock:
            number = next(self._numbers)
            self._answers[number] = answer
            request = {"id": number, "call": call, "arguments": arguments}
            print(json.dumps(request), file=self._process.stdin, flush=True)
        return answer

    def call(self, call, *arguments):
        return self.begin(call, *arguments).result(CALL_TIMEOUT_S)

    def _read(self):
        for line in self._process.stdout:
            answer = json.loads(line)
            future = self._answers.pop(answer["id"])
            if "error" in answer:
                future.set_exception(Failed(answer["error"]))
            else:
                future.set_result(answer.get("result"))
