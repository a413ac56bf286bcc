"""Does the steps of a compared episode again, one by one, on a new cluster and on plain SQLite."""

import contextlib
import dataclasses
import shutil
from typing import Any

from .cluster import Cluster, Finding, new_folder
from .compared_episode import ComparedClient, copy_of_one_node, require_same_version
from .comparison import Comparison
from .history import History, Kill
from .replay import Replay, restart
from .verdict import judge


class ComparedReplay(Replay):
    def _run(self, steps: list[Any]) -> Finding | None:
        self.runs += 1
        self.steps_done = 0
        folder = new_folder("replay")
        try:
            with contextlib.closing(Cluster(self.command, folder, self.topology)) as cluster:
                require_same_version(cluster.start_ready())
                comparison = Comparison(folder)
                finding = self._compare(steps, cluster, comparison) or judge(cluster, folder)
                return finding or comparison.check_content(copy_of_one_node(cluster, folder))
        finally:
            shutil.rmtree(folder)

    def _compare(self, steps: list[Any], cluster: Cluster, comparison: Comparison) -> Finding | None:
        client = ComparedClient(0, 0, frozenset(), cluster, None, History())
        for step in steps:
            self.steps_done += 1
            finding: Finding | None = None
            if isinstance(step, Kill):
                finding = restart(cluster, step.hosts)
            elif step.statements:
                client.insist(dataclasses.replace(step, key=f"step-{self.steps_done}"))
                finding = client.finding or comparison.check_next(client.exchanges[-1])
            if finding:
                return finding
        return None
