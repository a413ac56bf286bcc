"""Quorate from Python, with a client from openapi-python-client. Its argument is the URL of a node."""
# mypy: disable-error-code="import-not-found"

import io
import json
import sys
import uuid

from quorate_client import Client, models
from quorate_client.api.data import get_query, post_ingest, post_script, post_transaction
from quorate_client.api.tables import patch_row
from quorate_client.types import File

node = Client(base_url=sys.argv[1])

schema = b"CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT, balance INTEGER, version INTEGER DEFAULT 1);"
receipt = post_script.sync(client=node, body=File(io.BytesIO(schema)))
print("created account" if isinstance(receipt, models.TransactionReceipt) else receipt)

rows = File(io.BytesIO(b"id,owner,balance\n1,Ada,100\n2,Grace,50\n"))
print("inserted", post_ingest.sync(client=node, body=rows, table="account", format_=models.PostIngestFormat.CSV).rows)

sql = "UPDATE account SET balance = balance + ?, version = version + 1 WHERE id = 1 AND version = ?"
deposit = models.TransactionRequest(statements=[models.Statement(sql=sql, params=[30, 1])])
key = str(uuid.uuid4())
first = post_transaction.sync(client=node, body=deposit, idempotency_key=key)
again = post_transaction.sync(client=node, body=deposit, idempotency_key=key)
print("the deposit sent again:", "the same transaction" if again.transaction_id == first.transaction_id else again)
problem = post_transaction.sync(client=node, body=deposit)
print(f"refused: {problem.code}, {problem.outcome}")

patched = patch_row.sync("account", "1", client=node, body=models.Row.from_dict({"owner": "Ada L."}), if_match='"2"')
print("patched to version", patched["version"])
print(get_query.sync(client=node, sql="SELECT owner, balance FROM account WHERE id = ?", bind="[2]").rows)

query = {"sql": "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 20000) SELECT i FROM n"}
headers = {"Accept": "application/x-ndjson"}
with node.get_httpx_client().stream("POST", "/v1/query", json=query, headers=headers) as response:
    count = sum(isinstance(json.loads(line), list) for line in response.iter_lines())
print("streamed", count, "rows")
