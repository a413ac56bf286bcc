"""Makes transfers over HTTP beside the applications on the mounts."""

import contextlib
import itertools
import random

import requests
from chaos_client import ACCOUNTS

PAUSE_S = 0.05
TIMEOUT_MS = 2500


def transfer_by_sql(urls, journal, is_over):
    rng = random.Random(0)
    balance = "(SELECT balance FROM account WHERE id = {})".format
    for count in itertools.takewhile(lambda _: not is_over.wait(PAUSE_S), itertools.count()):
        name, (source, target) = f"s{count}", rng.sample(range(ACCOUNTS), 2)
        statements = [
            f"INSERT INTO ledger VALUES (NULL, '{name}', {source}, {target}, 7, {balance(source)}, {balance(target)})",
            f"UPDATE account SET balance = balance + iif(id = {source}, -7, 7) WHERE id IN ({source}, {target})"]
        body = {"statements": [{"sql": sql} for sql in statements], "timeout_ms": TIMEOUT_MS}
        journal.note("committing", name)
        with contextlib.suppress(requests.RequestException):
            if requests.post(f"{rng.choice(urls)}/v1/transactions", json=body, timeout=TIMEOUT_MS / 1000 + 0.5).ok:
                journal.note("acknowledged", name)
