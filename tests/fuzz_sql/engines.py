"""Random SQL on two engines without a cluster around them (two_engines.cpp): far more of it in the
same time, and the same every time."""

import collections
import json
import pathlib
import shutil
import subprocess
import time

from .cluster import Finding, new_folder
from .draw import Draw
from .files import compare_files
from .history import MAX_TOGETHER, Kill, Request, groups
from .replay import Replay
from .schema import Schema
from .transactions import transaction

TOPOLOGY = "engines"
PROGRAM = "tests/fuzz_sql/quorate-two-engines"
NODES = ("n1", "n2")
VERIFY_EVERY = 30  # batches
DISTURB_EVERY = 40
MAX_BATCHES = 3000


class Engines:
    """`ask(line)` returns what the program answers; `finding` is set once it has found something."""

    def __init__(self, command):
        program = pathlib.Path(command[-1]).parent / PROGRAM
        self.folder = new_folder("engines")
        self.finding = None
        self.process = subprocess.Popen(
            [*command[:-1], program, self.folder],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def ask(self, **line):
        try:
            self.process.stdin.write(json.dumps(line) + "\n")
            self.process.stdin.flush()
            answer = json.loads(self.process.stdout.readline() or "null")
        except BrokenPipeError:
            answer = None
        if isinstance(answer, list):
            return answer
        self.finding = (
            Finding(**answer)
            if answer
            else Finding("node_down", f"{self.process.wait()} {self.process.stderr.read()[-500:]}")
        )
        return []

    def do(self, group):
        """Steps that belong together, as the cluster would do them; an answer for each."""
        if isinstance(group[0], Kill):
            for node in group[0].hosts:
                self.ask(reopen=NODES.index(node))
        elif group[0].path == "/v1/cluster/leader":
            self.ask(lead=True)
        else:
            return self.ask(batch=[step.body for step in group])
        return []

    def judge(self, thorough=True):
        """Compares the engines, and then their files if `thorough`."""
        if not self.finding:
            self.ask(verify=True)
        if not self.finding and thorough:
            self.process.communicate()
            files = {node: self.folder / f"{node}.db" for node in NODES}
            self.finding = compare_files(files, self.folder)
        return self.finding

    def close(self, keep_in=None):
        """Removes the files, or moves them."""
        self.process.kill()
        self.process.wait()
        if keep_in is None:
            shutil.rmtree(self.folder)
        else:
            shutil.rmtree(keep_in, ignore_errors=True)
            shutil.move(self.folder, keep_in)


class EnginesEpisode:
    """As Episode, but without clients of their own."""

    def __init__(self, command, seed, features):
        self.engines = Engines(command)
        self.draw = Draw(f"{seed} engines", features)
        self.done = []
        self.answers = collections.Counter()
        self.totals = collections.Counter()

    def run(self, seconds):
        end = time.monotonic() + seconds
        schema = Schema()
        for number in range(1, MAX_BATCHES):
            if self.engines.finding or time.monotonic() > end:
                break
            self.run_batch(schema)
            if number % VERIFY_EVERY == 0:
                self.engines.ask(verify=True)
            if self.draw.one_in(DISTURB_EVERY):
                self.disturb()
        return self.engines.judge()

    def run_batch(self, schema):
        size = self.draw.pick(1, 1, 2, 3, MAX_TOGETHER)
        requests, drafts = zip(*(transaction(self.draw, schema) for _ in range(size)))
        group = [
            Request(request.path, request.body, together=place > 0)
            for place, request in enumerate(requests)
        ]
        self.done += group
        for draft, answer in zip(drafts, self.engines.do(group)):
            self.answers["ok" if answer is True else answer.partition(":")[0]] += 1
            if answer is True:
                schema.adopt(draft)
            else:
                schema.learn(draft, answer)

    def disturb(self):
        step = (
            Request("/v1/cluster/leader", {"node": "n2"})
            if self.draw.one_in(2)
            else Kill(tuple(self.draw.some(NODES)))
        )
        self.done.append(step)
        self.engines.do([step])

    def steps(self):
        return self.done

    def counts(self):
        return self.answers

    def clean(self, keep_in=None):
        self.engines.close(keep_in)


class EnginesReplay(Replay):
    """As Replay, on two engines."""

    def _run(self, steps):
        self.runs += 1
        self.steps_done = 0
        engines = Engines(self.command)
        try:
            for number, group in enumerate(groups(steps), 1):
                engines.do(group)
                self.steps_done += len(group)
                if number % VERIFY_EVERY == 0 and not engines.finding:
                    engines.ask(verify=True)
                if engines.finding:
                    break
            return engines.judge(self.is_thorough)
        finally:
            engines.close()
