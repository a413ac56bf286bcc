openapi: 3.0.3
info:
  title: Quorate
  version: 1.0.0
  description: |
    Quorate is replicated SQLite. It writes each transaction atomically to several nodes, and keeps serving when nodes fail.

    **Writing.** `POST /v1/transactions` runs one transaction, on every node that its mode requires or on none. In
    `quorum` mode, a majority of the nodes must have it and the others catch up. In `dual_write` mode, every node must
    prepare it first.

    **Optimistic locking.** An UPDATE or DELETE that matches no row is a version conflict (409) and rolls back the
    whole transaction. So give each table a `version` column and write
    `UPDATE ... SET ..., version = version + 1 WHERE id = ? AND version = ?`.

    **Reading.** `POST /v1/query` and `GET /v1/query` run one SELECT. By default, a read sees every write that was
    acknowledged before it started.

    **Read your own writes.** Every response has a `Quorate-Index` header. Send the one from your write as `min_index`
    with a later read, and the read waits until the node has that write.

    **Rows without SQL.** `/v1/tables/{table}/rows` reads, inserts, replaces, patches and deletes single rows. A
    row's `ETag` has its `version`, if it has one, and a digest of its content. To change a row, send
    the `ETag` you read as `If-Match`. If the row has changed since, you get 412 with its current `ETag`.

    **Retries.** With an `Idempotency-Key` header, a write takes effect once, however often you send it.

    **History.** For the tables that an admin has chosen, Quorate keeps the rows before and after each transaction.
    `GET /v1/changes` follows them from any node, `as_of` reads the past, and `POST /v1/undo` takes a transaction back.

    **Databases.** A cluster has the database `main`, and those that `PUT /v1/databases/{name}` creates. To use one, put
    `/db/NAME` before the path; for a generated client, end its base URL with that. This holds for all routes tagged
    Data, Tables, History, libSQL, Backup or Pages, and for `/v1/vacuum` and `/v1/cluster/verify`. All other routes are
    about the cluster, and ignore the prefix; only `/console` refuses it.
    The header `x-namespace: NAME` also names a database, and so does the host `NAME.DOMAIN`
    if the operator has set `database-domain`. A request that names two different databases gets 400, and one that names
    none is for `main`. So is one with only `x-namespace: default`, unless a database has that name.
    An unknown name gets 404 with the reason `unknown_database`. Idempotency keys, cursors,
    positions, batons and states of transactions hold only in their own database.

    **Values.** NULL is `null`, text a string, integers are exact 64-bit numbers, reals are numbers with a point or an
    exponent, and BLOBs are `{"base64": "..."}`, both in parameters and in results. See the schema `Value` for the rest.

    **Streams.** With `Accept: application/x-ndjson` or `Accept: text/csv` a query streams its result in chunks,
    however many rows it has; `max_rows` applies only if you send it. The whole result
    is from one moment, whatever is written meanwhile. It comes from a node of the process you asked, and `leader`
    counts as `linearizable`; a process without data returns 503. `timeout_ms` is the time until the first rows.
    *A stream can be cut off* after its status was sent, because reading or accepting a chunk took too long, the whole
    result took too long, or the node failed. The connection is then closed without the final chunk, which HTTP
    clients report as an error, and the last lines described below are missing.
    *NDJSON*: a line `{"columns":[...],"types":[...],"node":"n1","index":7}`, one line for each row (an array, or an object
    with `"shape": "objects"`), and at the end `{"end":true,"rows":2,"truncated":false}`; or, if the stream is cut off
    and there is still a way to say so, `{"error":{...}}` with a problem.
    *CSV*: RFC 4180 in UTF-8, with a line of column names. NULL is an empty field, empty text is `""`; BLOBs, and text that
    is not UTF-8, are base64; infinities are `Infinity` and `-Infinity`.
    After the last chunk, both send the trailer `Quorate-Rows` with the number of rows. While a stream is open, the
    database's write-ahead log grows with everything written. Sorting without an index happens in memory.

    **Errors** are `application/problem+json` (RFC 9457). Programs should look at `code`. `retryable` says whether the
    same request may succeed later, and `outcome` whether the transaction was applied: `not_applied`, `applied` or
    `unknown`. A response with status 200 never contains an error, unless it is a stream.

    **Later releases** may add fields to any response, so clients must ignore those that they do not know. A request
    with an unknown field is refused.

    **Tracing.** The response repeats your `X-Request-Id`, or has a new one. It appears in the logs of every process
    that took part, with the trace id of a valid W3C `traceparent`. Quorate logs responses with status 500 and above,
    unknown outcomes and streams that were cut off; `log-requests` logs everything.

    **Logging in.** On a server that only its own machine can reach, nobody has to log in until there are users or a
    node has an admin token. Then, and always on other servers,
    requests need a token (`Authorization: Bearer TOKEN`) or a user's name and password (Basic).
    A database in which a user has no role looks like one that does not exist. A client who has a role in some databases
    only gets 403 for `/metrics`, and no details from `GET /v1/cluster`.
    Users, their rights and their tokens are the same on all nodes. `/healthz`, `/readyz`, `/problems` and this document
    are open to everybody.

    **PostgreSQL.** A server that was started with `--engine postgres` serves a PostgreSQL database. SQL, values and
    `index` are PostgreSQL's then, and what it does itself, such as backups, gets 501. If it was started with
    `--mode`, the modes count PostgreSQL's servers, and receipts name them. Otherwise PostgreSQL's settings decide, and
    `dual_write` gets 400. The guide `docs/operating/postgres.md` tells what to know.

    **Browsers.** Web pages from other origins can use the API if the operator lists their origins (`cors-origins`;
    off by default). Preflight requests (OPTIONS with `Origin` and `Access-Control-Request-Method`) to any path in
    this document then get 204. Other OPTIONS requests get 405. Pages of all other origins get 403 for a WebSocket, and
    for every method but GET and HEAD.

    **Limits.** These are the defaults. The operator can change them (`quorate serve --help`).

    | limit | default | beyond it |
    |---|---|---|
    | request body | 16 MiB | 413 `limit_exceeded` |
    | file to restore | 1 TiB | 413 `limit_exceeded` |
    | header fields of a request together | 16 KiB | 431 `header_too_large` |
    | request target (path and query string) | 8 KiB | 414 `target_too_long` |
    | nesting of arrays and objects in a body | 64 | 413 `limit_exceeded` |
    | JSON values in a body, but for rows of parameters | 2,000,000 | 413 `limit_exceeded` |
    | statements in a transaction | 10,000 | 413 `limit_exceeded` |
    | SQL text of one statement | 1 MiB | 413 `limit_exceeded` |
    | parameters of one statement | 32,766 | 413 `limit_exceeded` |
    | rows of parameters (`params_batch`) in a transaction | 1,000,000 | 413 `limit_exceeded` |
    | upload to ingest | 1 TiB | 413 `limit_exceeded` |
    | one line of it (fixed) | 16 MiB | 413 `limit_exceeded` |
    | uploads ingested at once | 20 | 429 `overloaded` |
    | result rows, unless streamed | 100,000 | 413 `result_too_large`, unless a query has `max_rows` |
    | rows of a page (`limit`; fixed) | 1,000 | 400 `malformed_request` |
    | result bytes | 64 MiB | 413 `result_too_large` |
    | run time of the statements of a transaction together, or of a query | 10 s | 422 `statement_timeout` |
    | the same of a transaction while others wait to write; neither limits a schema change | 1 s, less after some have used it up | 422 `statement_timeout` |
    | memory that one query, one transaction needs to run | 256 MiB, 512 MiB | 413 `limit_exceeded` |
    | the same with results and responses not taken yet, of all together | 1 GiB | 429 `overloaded` |
    | memory for the definitions of all tables, views and triggers, on each connection | 16 MiB | 413 `limit_exceeded` |
    | time of a request (`timeout_ms`) | 10 s, at most 120 s | 503 `deadline_exceeded`, `no_leader` or `stale_read` |
    | run time for one chunk of a streamed result; a stream in all | 10 s; 10 min | 422 `statement_timeout`, or cut |
    | time for a client to accept one chunk of a streamed result | 30 s | cut |
    | streamed results at once, per node | 100 | 429 `overloaded` |
    | feeds, long polls and live queries at once, per process | 20,000 | 429 `overloaded` |
    | webhooks; tables of one (fixed) | 64; 100 | 413 `limit_exceeded` |
    | waiting transactions, waiting reads | 20,000 each | 429 `overloaded` |
    | large bodies being received, together | 256 MiB | 429 `overloaded` |
    | time for which a client takes nothing of its response while others need the memory | 1 s | closed |
    | connections | 10,000 | one that has long been idle is closed; if none has, 503 `too_many_connections` |
    | time for a request's header, its body | 10 s, 30 s | 408 `request_timeout`, and closed |
    | idle connection | 60 s | closed |

    The query of a client that hangs up is stopped within about two seconds.

    **HTTP.** Connections stay open. Requests can be pipelined; responses come in the same order. A request whose
    framing is ambiguous (Transfer-Encoding other than `chunked`, both Transfer-Encoding and Content-Length, more than
    one Content-Length) gets 400, and the connection is closed. HEAD works wherever GET does. Over HTTP/1.0, NDJSON ends
    with the connection, and CSV and backups are refused (426).
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
servers:
  - url: http://127.0.0.1:8080
    description: where `quorate serve` listens by default
  - url: http://127.0.0.1:8080/db/{database}
    description: the routes of data in one database; see Databases
    variables:
      database:
        default: main
        description: The database's name.
security:
  - {}
  - token: []
  - password: []
tags:
  - name: Data
    description: Read and write with SQL
  - name: Tables
    description: Browse tables and change single rows, without SQL
  - name: History
    description: Follow changes as they happen, look at the past, and undo transactions
  - name: libSQL
    description: Serve the clients of libSQL and what is built on them, when only their URL changes
  - name: Backup
    description: Back up the whole database as a file, and restore it
  - name: Databases
    description: Create, fork, import and delete the databases of a cluster
  - name: Pages
    description: Read and write a database's pages or a volume's files, as `quorate mount` and `quorate run` do
  - name: Mounts
    description: See the running mounts and the hosts of volumes, and renew their leases
  - name: Access
    description: Decide who may use the cluster, and for what
  - name: Cluster
    description: See the nodes, and change how they work together
  - name: Operation
    description: For load balancers, orchestrators and people who read errors

paths:
  /v1/transactions:
    post:
      tags: [Data]
      operationId: postTransaction
      x-permission: user
      summary: Run one transaction on all nodes, or on none
      description: |
        Runs the statements in order, as one transaction. If one fails, the whole transaction is rolled back
        everywhere, and the error names the statement (`statement`, counted from 0).

        Each statement is one SQL statement of the storage engine (SQLite's SQL by default), with parameters where its
        text has placeholders: an array for `?`, an object by name (without the `:`, `@` or `$`) for named ones. SELECT
        and RETURNING return rows. With `params_batch` instead of `params`, a statement runs once for each of many
        parameter lists, which is much faster than repeating the statement. BEGIN, COMMIT, ATTACH
        and writes to tables whose name starts with `_cluster_` are not allowed. The SQL runs once; every
        node gets the pages that changed.

        With an `Idempotency-Key` header, the transaction takes effect once, however often you send it. A retry with
        the same key and the same content, to any node, after any failure, gets the original response for as long as
        the key is kept (a day, unless configured otherwise). A request that failed leaves its key free, so a retry
        runs it again. The order of JSON members does not count. The same key with other content is refused with
        `idempotency_key_reused`, whose outcome is `unknown`. Without the header,
        it is up to you to find out what happened after an `unknown` outcome.

        **A stream of transactions.** With `Content-Type: application/x-ndjson`, each line is a transaction of its own,
        and the body can go on for as long as you like (up to 1 TiB, unless configured otherwise). The response has a line
        for each, in the same order, while you send: its `index` and `results`, or a problem as `error`. A transaction that
        fails does not end the stream. Lines that are sent together are committed together, so this is many times faster
        than a request for each. A line runs only after those before it have run, even if the leader changes. Only one
        that has failed (a new leader, or a line with the same key, may try it again) or whose outcome is `unknown` can take effect after later
        ones. The stream ends with `{"end":true,"applied":3,"failed":0}`, where `failed` also counts the
        outcome `unknown`. Without this line it was cut,
        perhaps after an `error` that says why, such as a line that is longer than an ordinary body may be. This error
        belongs to no transaction, and so has no `line`. Each transaction can have its own key, in a field `idempotency_key`.
        Otherwise, a key in the header (at most 234 characters) stands for all, followed by `#` and the number of the
        transaction: then you can send the same stream again, and what was applied is not repeated. Send an empty line
        now and then if you pause for more than 30 seconds. Read the response while you send: a client that does not can
        send at most as much as an ordinary body may have. With the header `Quorate-Duplex: half`, which nginx needs, the
        response of a stream or an upload waits until the whole request is read.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/TransactionRequest'
            examples:
              insert:
                summary: Two rows at once
                value:
                  statements:
                    - sql: INSERT INTO account (id, owner, balance, version) VALUES (?, ?, ?, 1), (?, ?, ?, 1)
                      params: [1, Ada, 100, 2, Grace, 50]
              transfer:
                summary: A transfer with optimistic locking
                value:
                  statements:
                    - sql: >-
                        UPDATE account SET balance = balance - :amount, version = version + 1
                        WHERE id = :id AND version = :version
                      params: {amount: 30, id: 1, version: 1}
                    - sql: UPDATE account SET balance = balance + ?, version = version + 1 WHERE id = ?
                      params: [30, 2]
                      expect_rows: 1
                  mode: dual_write
                  timeout_ms: 5000
              bulk:
                summary: One statement with many rows of parameters
                value:
                  statements:
                    - sql: INSERT INTO account (id, owner, balance, version) VALUES (?, ?, ?, 1)
                      params_batch:
                        - [1, Ada, 100]
                        - [2, Grace, 50]
          application/x-ndjson:
            schema:
              type: string
            example: |
              {"statements":[{"sql":"INSERT INTO account (id, owner) VALUES (?, ?)","params":[3,"Alan"]}]}
              {"statements":[{"sql":"DELETE FROM account WHERE id = ?","params":[9]}],"idempotency_key":"a-9"}
      responses:
        '200':
          description: The transaction is decided and applied. It will not be lost.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TransactionReceipt'
              example:
                transaction_id: 7f3c9a52-18
                index: 4711
                term: 3
                mode: quorum
                results:
                  - rows_affected: 2
                    last_insert_id: 2
                nodes:
                  committed: [n1, n2]
                  pending: [n3]
            application/x-ndjson:
              schema:
                type: string
              example: |
                {"index":4712,"results":[{"rows_affected":1,"last_insert_id":3}]}
                {"index":4712,"results":[{"rows_affected":1,"last_insert_id":3}]}
                {"end":true,"applied":2,"failed":0}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/transactions/interactive:
    post:
      tags: [Data]
      operationId: postInteractive
      x-permission: user
      summary: Run a transaction in several requests
      description: |
        For a program that has to see results before it can go on. Send the first statements without `state`. The answer
        has their results and a `state`, to be sent with the next statements, to any node. The last request has
        `"commit": true`, with or without statements of its own, or `"rollback": true`.

        From its first statements on, the transaction holds the write lock: other writes wait, reads do not, and nobody else sees
        its changes. If it is silent or slow while others wait, or the leader changes, it loses the lock, and the next
        request runs all statements again. If one of them would then answer otherwise, you get 409 `version_conflict`:
        begin again. After a statement has failed, go on from the problem's `state`. The commit takes effect once, however
        often you send it; the results of its own statements have at most 1 MiB. A transaction may take ten minutes.
        That of a user who may write nothing is always `concurrent`.

        If the server has `--early-lock-release on`, its statements may read writes that are still being committed.
        It then commits only if those do, so rely on what it has read only after its commit.

        With `--engine postgres`, it is a transaction of PostgreSQL, and all its requests must reach the same process.
      parameters:
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/InteractiveRequest'
            examples:
              begin:
                summary: The first statements
                value:
                  statements:
                    - sql: SELECT balance FROM account WHERE id = ?
                      params: [1]
              commit:
                summary: The last one
                value:
                  state: cAEgNmYx
                  statements:
                    - sql: UPDATE account SET balance = 70 WHERE id = ?
                      params: [1]
                  commit: true
      responses:
        '200':
          description: The results. Only after `commit` is anything stored, and then it will not be lost.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/InteractiveAnswer'
              example:
                state: cAEgNmYx
                results:
                  - rows_affected: 0
                    last_insert_id: 0
                    columns: [balance]
                    rows: [[100]]
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v1/transactions/{key}:
    get:
      tags: [Data]
      operationId: getTransaction
      x-permission: user
      summary: The outcome of a transaction
      description: |
        Returns what the leader knows about the transaction that was sent with this `Idempotency-Key`. The result is
        linearizable: it includes everything decided before the request. Retrying the transaction with its key tells
        you the same, and runs it if it has not happened yet. An upload to /v1/ingest has one outcome for each of its
        transactions: under its key, followed by `#1`, `#2` and so on.
      parameters:
        - name: key
          in: path
          required: true
          description: The Idempotency-Key that the transaction was sent with.
          schema:
            type: string
            pattern: '^[ -~]{1,255}$'
          example: 5f2a8c1e-transfer
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The key is known.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TransactionState'
              examples:
                committed:
                  value:
                    key: 5f2a8c1e-transfer
                    state: committed
                    transaction_id: 7f3c9a52-18
                    index: 4711
                    term: 3
                    mode: quorum
                    results:
                      - rows_affected: 2
                        last_insert_id: 2
                    nodes:
                      committed: [n1, n2, n3]
                      pending: []
                aborted:
                  value:
                    key: 5f2a8c1e-transfer
                    state: aborted
                    code: version_conflict
                    detail: >-
                      The statement matched no row: the row it looks for has changed or does not exist. If that is no
                      error, set allow_no_rows.
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/scripts:
    post:
      tags: [Data]
      operationId: postScript
      x-permission: user
      summary: Run an SQL script as one transaction
      description: |
        The body is SQL text with any number of statements, such as a migration or what `.dump` prints:
        `curl --data-binary @schema.sql -H 'Content-Type: application/sql' http://127.0.0.1:8080/v1/scripts`. BEGIN and
        COMMIT are skipped. After `PRAGMA foreign_keys = OFF`, no foreign key acts until they are switched on again, and all
        are checked at the end, as tools need it that rebuild tables. Temporary tables, savepoints and other PRAGMAs last
        until the end of the script. An UPDATE or DELETE may match no row. An error names the line, and nothing is changed.
        A dump of the sqlite3 shell loads with its full-text and R-Tree tables, and its foreign keys are not checked.
        So do those of Python's `iterdump()` and DB Browser for SQLite, but their foreign keys must hold at the end, unless
        `PRAGMA foreign_keys=OFF;` is put before them.

        A byte order mark is dropped. Name any other encoding than UTF-8 in the Content-Type, as in
        `application/sql; charset=windows-1252`.

        **Long scripts.** A script above the limit for bodies (16 MiB), or with more than 200,000 statements, is an upload
        of up to 1 TiB. It runs once it has arrived, for as long as it takes, while other writes wait. `timeout_ms` is then
        only the wait for the write lock, and `results` is empty.
      parameters:
        - name: dry_run
          in: query
          description: >-
            Whether to undo everything at the end. The results are as if it had been committed, but foreign keys that are
            checked at the end of a transaction are not checked.
          schema:
            type: boolean
            default: false
        - $ref: '#/components/parameters/WriteMode'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - name: progress
          in: query
          description: >-
            Whether to run it as a long script, and respond with NDJSON: lines with `bytes` and `total_bytes`, and at the
            end `{"end":true,"receipt":{...}}`, or a problem as `error`, after which the connection is closed. A failure
            in the first part has its own status instead.
          schema:
            type: boolean
            default: false
      requestBody:
        required: true
        content:
          application/sql:
            schema:
              type: string
              minLength: 1
            example: CREATE TABLE author (id INTEGER PRIMARY KEY, name TEXT); INSERT INTO author (name) VALUES ('Ada');
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: All statements have run, and are committed unless it was a dry run.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TransactionReceipt'
              example:
                transaction_id: 7f3c9a52-18
                index: 4711
                term: 3
                mode: quorum
                results:
                  - rows_affected: 0
                    last_insert_id: 0
                  - rows_affected: 1
                    last_insert_id: 1
                nodes:
                  committed: [n1, n2]
                  pending: [n3]
            application/x-ndjson:
              schema:
                type: string
              example: |
                {"bytes":2097100,"total_bytes":3000000}
                {"bytes":3000000,"total_bytes":3000000}
                {"end":true,"receipt":{"transaction_id":"7f3c9a52-18","index":4711,"term":3,"mode":"quorum","results":[],"nodes":{"committed":["n1","n2"],"pending":["n3"]}}}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v1/stream:
    get:
      tags: [Data]
      operationId: getStream
      x-permission: user
      summary: A stream of transactions for web pages
      description: |
        A WebSocket that does what POST /v1/transactions does with NDJSON: each message is a transaction, and each has an
        answer, in the same order. Only pages of this server, or of `--cors-origins`, can connect. To log in, offer the
        protocols `quorate` and `bearer.TOKEN`: `new WebSocket(url, ["quorate", "bearer." + token])`. If the connection ends
        before an answer has come, the transaction may have been applied: give it an `idempotency_key`, and send it again.
        Closing the connection ends it at once, so wait for the last answer first.
        An `Idempotency-Key` header has no effect here. A connection counts towards `--max-ingests` only while its
        transactions are running.
      parameters:
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '101':
          description: The connection is a WebSocket now.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/ingest:
    post:
      tags: [Data]
      operationId: postIngest
      x-permission: user
      summary: Load rows from NDJSON or CSV
      description: |
        Each line of the body is a JSON array or object: a row for `table`, or the parameters with which `sql` runs
        once. The body can have any length (up to 1 TiB, unless configured otherwise). It is processed as it
        arrives: every `rows_per_transaction` lines form a transaction, or fewer once their parameters reach 4 MiB.
        Transactions are committed one after the other. Empty lines are ignored.

        A nested value in an object becomes JSON text. A missing key gives its column the default, with `table` or with
        `INSERT ... VALUES (:a, :b)`; any other statement needs the same keys in all lines. `table` also takes a
        result as POST /v1/query streams it.

        The response is NDJSON in chunks. It starts once the first transaction is
        committed, and has one line per transaction with the number of rows committed so far, `{"rows":10000,"index":7}`, and at the end
        `{"end":true,"rows":25000,"transactions":3}`. A failure ends it with a line `{"error":{...}}`, a problem that
        also has the number of rows committed (`rows`) and the line that failed (`line`), and the connection is closed
        without the final chunk. A failure before the first commit gets an ordinary error response. If you use very
        small transactions, read the response while you send.

        **Retries.** After a failure, the transactions committed so far remain. With an `Idempotency-Key` (at most 234
        characters), you can send the same upload again, to any node, after any failure: committed rows are skipped,
        and the rest continues. Each transaction has that key, followed by `#` and its number from 1. The lines,
        `sql`, `rows_per_transaction`, `allow_no_rows` and `mode` must be the same.

        **All or nothing.** With `rows_per_transaction=all` the whole upload is one transaction, within the limits for
        one (16 MiB, 1,000,000 rows), and the response to NDJSON with `sql` is that of POST /v1/transactions.

        **Encodings.** A byte order mark is dropped. Name any other encoding than UTF-8 in the
        Content-Type, as in `text/csv; charset=windows-1252`.

        **CSV.** With `Content-Type: text/csv`, the rows go into `table`, or are the parameters of `sql`, as text. The
        first 4 MiB of the body decide the separator, the header, the decimal mark and the types of a new table.

        - A file that can be read in two ways is refused, and the error names the parameter that decides.
        - The header names columns in any case, with spaces, hyphens or underscores. Repeated names are numbered.
          Empty rows, repeated headers and evident titles are skipped, and `notes` says so.
        - An empty field is NULL, and `""` is an empty text. BOOLEAN columns take TRUE and FALSE, and BLOB columns
          base64 and `x'00ff'`.
        - Numeric columns take decimal commas and thousands separators. If the file does not show what `1,234`
          means, an existing column refuses it, and a new one is TEXT.
        - With `create=true`, a column is INTEGER or REAL only if that changes no value, so `007` stays text. A later
          value that would change is an error, which `types` avoids.
        - The response is never a receipt, as for any `table`. Its last line also has `ignored`, the rows that a
          constraint or trigger left out, and `notes`, sentences that say what was skipped or converted. With
          `create=true`, `columns` has the names that the new table got.
        - If an import with `create=true` and without an `Idempotency-Key` fails, its table is dropped. Otherwise the
          committed rows remain: send the corrected file with the same key, or with `skip_rows`.
        - `preview=true` changes nothing, and returns how the body would be read. The first 5 MiB of a file are enough
          for it, wherever they end.
      parameters:
        - name: sql
          in: query
          description: One statement that reads or changes rows, with placeholders. Required without `table`.
          schema:
            type: string
            minLength: 1
            maxLength: 1048576
          example: INSERT INTO account (id, owner, balance, version) VALUES (?, ?, ?, 1)
        - name: table
          in: query
          description: The table that takes the rows, instead of `sql`. A CSV preview without either shows a new table.
          schema:
            type: string
            minLength: 1
        - name: create
          in: query
          description: CSV only. Creates `table`, which must not exist yet.
          schema:
            type: boolean
        - name: preview
          in: query
          description: CSV only. Changes nothing, and returns a `CsvPreview`.
          schema:
            type: boolean
        - name: separator
          in: query
          description: CSV only. Detected by default.
          schema:
            type: string
            enum: [comma, semicolon, tab, pipe]
        - name: decimal
          in: query
          description: CSV only. The decimal mark of numbers. Detected by default.
          schema:
            type: string
            enum: [point, comma]
        - name: header_line
          in: query
          description: |
            CSV only. The line of the header, from 1; detected by default. With 0 there is no header, and each row has
            all columns of the table.
          schema:
            type: integer
            minimum: 0
        - name: titles
          in: query
          description: |
            CSV only. By default, lines above the header are skipped if they are certainly titles. `skip` also skips
            doubtful ones. `detect` skips none that has as many fields as the header, such as `Sales report,,`.
          schema:
            type: string
            enum: [detect, skip]
        - name: types
          in: query
          description: |
            CSV only. The types of a new table's columns in the order of the preview, with commas between them:
            `INTEGER`, `REAL`, `TEXT`, `BLOB`, or nothing for one that is inferred. `,TEXT` makes the second one text.
          schema:
            type: string
        - name: spaces
          in: query
          description: CSV only. Whether spaces after separators are part of the values. Detected by default.
          schema:
            type: string
            enum: [keep, skip]
        - name: empty_rows
          in: query
          description: CSV only. Whether a row that has only separators is a row of NULLs. By default, it is skipped.
          schema:
            type: string
            enum: [keep, skip]
        - name: repeated_headers
          in: query
          description: CSV only. What happens to a row that equals the header. By default, it is skipped.
          schema:
            type: string
            enum: [keep, skip]
        - name: formulas
          in: query
          description: CSV only. Whether an apostrophe before a formula is removed. By default, only an export's is.
          schema:
            type: string
            enum: [keep, unescape]
        - name: blobs
          in: query
          description: CSV only. How the values of BLOB columns are written. Detected by default.
          schema:
            type: string
            enum: [base64, hex, text]
        - $ref: '#/components/parameters/Conversions'
        - name: skip_rows
          in: query
          description: CSV only. Leaves out the first rows, such as the `rows` that a failed upload has committed.
          schema:
            type: integer
            minimum: 0
        - name: rows_per_transaction
          in: query
          description: From 1 to 1,000,000, or `all`.
          schema:
            type: string
            pattern: '^([1-9][0-9]{0,6}|all)$'
            default: '10000'
        - name: allow_no_rows
          in: query
          description: Whether an UPDATE or DELETE may match no row without being a conflict.
          schema:
            type: boolean
            default: false
        - name: mode
          in: query
          description: Strengthens the cluster's mode for these transactions.
          schema:
            $ref: '#/components/schemas/Mode'
        - name: timeout_ms
          in: query
          description: The time for each transaction.
          schema:
            $ref: '#/components/schemas/Timeout'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - name: progress
          in: query
          description: |
            With `false`, the response waits for the end and has only the last line, and every failure gets an ordinary
            error response. Use it in a browser, which may drop the last line of a response that is cut off.
            The default is `true`. For `application/octet-stream`, it is `false`, and that line is sent as JSON.
          schema:
            type: boolean
        - name: format
          in: query
          description: What a body of the type `application/octet-stream` holds. Without it, such a body gets 415.
          schema:
            type: string
            enum: [ndjson, csv]
      requestBody:
        required: true
        description: One JSON array or object a line, or CSV.
        content:
          application/x-ndjson:
            schema:
              type: string
            example: |
              [1, "Ada", 100]
              [2, "Grace", 50]
          text/csv:
            schema:
              type: string
            example: |
              id;owner;balance
              1;Ada;100
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: With `all`, the transaction is committed. Otherwise the first one is, and the lines report all of them.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/x-ndjson:
              schema:
                type: string
              example: |
                {"rows":2,"index":7}
                {"end":true,"rows":2,"transactions":1}
            application/json:
              schema:
                anyOf:
                  - $ref: '#/components/schemas/TransactionReceipt'
                  - $ref: '#/components/schemas/CsvPreview'
                  - $ref: '#/components/schemas/IngestSummary'
              example:
                transaction_id: 7f3c9a52-18
                index: 4711
                term: 3
                mode: quorum
                results:
                  - rows_affected: 2
                    last_insert_id: 2
                nodes:
                  committed: [n1, n2]
                  pending: [n3]
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/query:
    post:
      tags: [Data]
      operationId: postQuery
      x-permission: user
      summary: Run a query
      description: |
        Runs one statement that only reads. Statements that write are refused (422 `forbidden_sql`). For several that see
        the same moment, see /v1/queries.
      parameters:
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/Formulas'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/QueryRequest'
            examples:
              simple:
                value:
                  sql: SELECT id, owner, balance FROM account WHERE balance > ? ORDER BY id
                  params: [10]
              own_write:
                summary: Read your own write, from whichever node
                value:
                  sql: SELECT balance FROM account WHERE id = :id
                  params: {id: 1}
                  consistency: local
                  min_index: 4711
                  shape: objects
      responses:
        '200':
          $ref: '#/components/responses/QueryAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    get:
      tags: [Data]
      operationId: getQuery
      x-permission: user
      summary: Run a query, with everything in the URL
      description: The same as POST, for a browser or a quick look. Long statements need POST.
      parameters:
        - name: sql
          in: query
          required: true
          description: One statement that only reads.
          schema:
            type: string
          example: SELECT id, owner FROM account WHERE balance > ?
        # openapi-python-client confuses this name with a variable of its own. It skips a parameter that has `content`.
        - name: params
          in: query
          description: The parameters as JSON text, an array or an object, as in the body of POST.
          content:
            text/plain:
              schema:
                type: string
              example: '[10]'
        - name: consistency
          in: query
          description: What the read must see. See `QueryRequest`.
          schema:
            $ref: '#/components/schemas/Consistency'
        - name: min_index
          in: query
          description: Wait until this index is applied on the node that is read.
          schema:
            type: integer
            format: int64
            minimum: 0
        - name: max_rows
          in: query
          description: The most rows to return.
          schema:
            type: integer
            minimum: 1
            maximum: 100000
        - name: timeout_ms
          in: query
          description: The time for the whole request.
          schema:
            type: integer
            minimum: 1
            maximum: 120000
        - name: shape
          in: query
          description: Rows as arrays or as objects by column name.
          schema:
            $ref: '#/components/schemas/Shape'
        - name: node
          in: query
          description: The node to read from; only with `consistency=local`.
          schema:
            type: string
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/Formulas'
        - $ref: '#/components/parameters/RequestId'
        - name: bind
          in: query
          description: Another name for `params`, for generated clients that lack it. Send only one of them.
          schema:
            type: string
      responses:
        '200':
          $ref: '#/components/responses/QueryAnswer'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/queries:
    post:
      tags: [Data]
      operationId: postQueries
      x-permission: user
      summary: Run several queries that see the same moment
      description: |
        Whatever is written meanwhile, all of them see the same content. If one fails, its position is in `statement`. Bodies
        with `queries` are accepted at /v1/query too.
      parameters:
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/QueriesRequest'
            example:
              queries:
                - sql: SELECT count(*) FROM account
                - sql: SELECT owner FROM account WHERE balance > ?
                  params: [50]
      responses:
        '200':
          description: The rows.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/QueriesAnswer'
              example:
                results:
                  - {columns: [count(*)], types: [''], rows: [[2]], truncated: false}
                  - {columns: [owner], types: [TEXT], rows: [[Ada]], truncated: false}
                index: 4711
                node: n1
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/tables:
    get:
      tags: [Tables]
      operationId: getTables
      x-permission: user
      summary: All tables and views, with their columns
      description: |
        The tables that belong to the cluster itself (`_cluster_...`) and to the storage engine are left out.
      parameters:
        - $ref: '#/components/parameters/ReadConsistency'
        - $ref: '#/components/parameters/MinIndex'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The tables, by name.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                type: object
                required: [tables, index]
                properties:
                  tables:
                    type: array
                    items:
                      $ref: '#/components/schemas/Table'
                  index:
                    $ref: '#/components/schemas/Index'
              example:
                tables:
                  - name: account
                    kind: table
                    without_rowid: false
                    versioned: true
                    columns:
                      - {name: id, type: INTEGER, not_null: false, default: null, primary_key: 1, generated: false, hidden: false}
                      - {name: owner, type: TEXT, not_null: true, default: null, primary_key: 0, generated: false, hidden: false}
                      - {name: version, type: INTEGER, not_null: true, default: '1', primary_key: 0, generated: false, hidden: false}
                index: 4711
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '413':
          $ref: '#/components/responses/TooLarge'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/tables/{table}:
    get:
      tags: [Tables]
      operationId: getTable
      x-permission: user
      summary: One table or view, with its columns
      description: Describes a table or view as the database has it now.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - $ref: '#/components/parameters/ReadConsistency'
        - $ref: '#/components/parameters/MinIndex'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The table.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Table'
              example:
                name: account
                kind: table
                without_rowid: false
                versioned: false
                columns:
                  - {name: id, type: INTEGER, not_null: false, default: null, primary_key: 1, generated: false, hidden: false}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/tables/{table}/rows:
    get:
      tags: [Tables]
      operationId: getRows
      x-permission: user
      summary: A page of the table's rows
      description: |
        Returns rows in the order of the primary key, or of the row id if the table has no key. To get the next page,
        send `next_cursor` as `cursor`, until it is null. A cursor points to the last row of its page, so rows
        inserted or deleted in the meantime never make you miss a row or see it twice.
        Each page is read as of its own `index`.

        **Filters.** `?status=eq.open&balance=gte.50` returns only the rows that meet all conditions: `eq`, `ne`, `lt`,
        `lte`, `gt` and `gte` with a value, `like` with `*` for any text, `in` with values and commas between them,
        `is.null` and `is.not_null`. Generated clients, and columns named like another parameter, use `where`.

        In the list of `in`, a value in double quotes is text and may contain commas: `("Ash, Upper",Elm)`, which in a URL
        is `name=in.(%22Ash,%20Upper%22,Elm)`. Inside the quotes, write a quote as `\"` and a backslash as `\\`.
        The other conditions take their value as it stands.

        A value is a number if it is written like one (`42`, `-9.99`, `1e3`, but not `01067` or `+49`), and text otherwise.
        A text column sees it as it is written. The database compares as in SQL, with the column's affinity and collation.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - name: limit
          in: query
          description: The most rows of the page.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 100
        - name: cursor
          in: query
          description: |
            The `next_cursor` of the page before; without it, the first page. Filters and order must stay the same.
          schema:
            type: string
        - name: where
          in: query
          description: |
            A filter: a column, a dot and a condition, as in `status.eq.open`. Only rows that meet all filters are returned.
          schema:
            type: array
            items:
              type: string
          example: [balance.gte.50]
        - name: order
          in: query
          description: |
            Columns with commas between them. Each may end with `.desc`, and then with `.nullsfirst` or `.nullslast`. By
            default, NULL is the smallest value. The primary key, ascending, breaks ties.
          schema:
            type: string
          example: balance.desc,owner
        - name: columns
          in: query
          description: The columns to return, with commas between them; without it, all of them.
          schema:
            type: string
          example: id,owner
        - name: embed
          in: query
          description: |
            Tables whose rows to return as well, with commas between them, each connected by a foreign key. A row that this
            one refers to becomes a member with the table's name, and rows that refer to this one become a list. The key must have
            a single column. If several keys connect the tables, name the column too: `customer.billed_to`.
          schema:
            type: string
          example: customer
        - name: count
          in: query
          description: With `exact`, the page has a `total`. Counting reads all rows that meet the filters.
          schema:
            type: string
            enum: [exact]
        - $ref: '#/components/parameters/ReadConsistency'
        - $ref: '#/components/parameters/MinIndex'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/AsOf'
      responses:
        '200':
          description: The page.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RowPage'
              example:
                rows:
                  - {id: 1, owner: Ada, balance: 70, version: 2}
                  - {id: 2, owner: Grace, balance: 80, version: 2}
                next_cursor: WyJhY2NvdW50IiwyXQ
                index: 4711
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/HistoryOff'
        '410':
          $ref: '#/components/responses/HistoryGone'
        '413':
          $ref: '#/components/responses/TooLarge'
        '422':
          $ref: '#/components/responses/RowRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    post:
      tags: [Tables]
      operationId: postRow
      x-permission: user
      summary: Insert a row
      description: |
        Columns that are not in the body get their default, and a `version` starts at 1 unless the body gives one.
        Returns the row as it was stored, with all its columns; `Location` is its path.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/WriteMode'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Conversions'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Row'
            example:
              owner: Ada
              balance: 100
      responses:
        '201':
          description: The row is inserted, decided and applied. It will not be lost.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Row'
              example:
                id: 1
                owner: Ada
                balance: 100
                version: 1
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/RowRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/tables/{table}/batch:
    post:
      tags: [Tables]
      operationId: postRows
      x-permission: user
      summary: Insert many rows, or update those that exist
      description: |
        All rows are written, or none. Columns that a row does not have get their default. Rows are returned as they were
        written, before triggers changed them. With an `Idempotency-Key`, those have at most 1 MiB: send `omit_rows`.
        An update of a row that names another `version` than the stored one fails the batch with `version_conflict`.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/WriteMode'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Conversions'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RowsRequest'
            example:
              rows:
                - {owner: Ada, balance: 70}
                - {owner: Grace, balance: 80}
              if_exists: update
              key: [owner]
      responses:
        '200':
          description: All rows are written. They will not be lost.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WrittenRows'
              example:
                rows_affected: 2
                rows:
                  - {id: 1, owner: Ada, balance: 70, version: 3}
                  - {id: 2, owner: Grace, balance: 80, version: 1}
                index: 4711
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v1/tables/{table}/rows/{id}:
    get:
      tags: [Tables]
      operationId: getRow
      x-permission: user
      summary: One row
      description: The header `ETag` changes with every change of the row.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - $ref: '#/components/parameters/RowId'
        - name: If-None-Match
          in: header
          description: Versions that the client has already. If the row has one of them, the answer is 304, without the row.
          schema:
            type: string
          example: '"3"'
        - $ref: '#/components/parameters/ReadConsistency'
        - $ref: '#/components/parameters/MinIndex'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/AsOf'
      responses:
        '200':
          description: The row.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Row'
              example:
                id: 1
                owner: Ada
                balance: 70
                version: 2
        '304':
          description: The row still has the version that If-None-Match names.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
            ETag:
              $ref: '#/components/headers/ETag'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/HistoryOff'
        '410':
          $ref: '#/components/responses/HistoryGone'
        '413':
          $ref: '#/components/responses/TooLarge'
        '422':
          $ref: '#/components/responses/RowRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    put:
      tags: [Tables]
      operationId: putRow
      x-permission: user
      summary: Replace a row, or create it under this id
      description: |
        Columns missing from the body get their default, or NULL. Generated columns are ignored. The key and the version
        may be sent along as they were read, but not changed: the server increments the version. `If-Match` names the
        version that is replaced, so that of two clients which have read the same version only one succeeds. With
        `If-None-Match: *` the row is created, if there is none with this id.

        Inside the database it is an INSERT that becomes an UPDATE, so that BEFORE INSERT triggers of the table run, too.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - $ref: '#/components/parameters/RowId'
        - $ref: '#/components/parameters/IfMatch'
        - name: If-None-Match
          in: header
          description: '`*` creates the row, and fails with 412 if there is one. Instead of If-Match.'
          schema:
            type: string
            enum: ['*']
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/WriteMode'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Conversions'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Row'
            example:
              owner: Ada
              balance: 70
      responses:
        '200':
          description: The row is replaced. This is how it is stored now.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Row'
              example:
                id: 1
                owner: Ada
                balance: 70
                version: 3
        '201':
          description: The row is created.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
            ETag:
              $ref: '#/components/headers/ETag'
            Location:
              $ref: '#/components/headers/Location'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Row'
              example:
                id: 1
                owner: Ada
                balance: 70
                version: 1
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/MountConflict'
        '412':
          $ref: '#/components/responses/VersionDiffers'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/RowRefused'
        '428':
          $ref: '#/components/responses/VersionNeeded'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    patch:
      tags: [Tables]
      operationId: patchRow
      x-permission: user
      summary: Change some columns of a row
      description: |
        Only the columns in the body change, and `null` sets NULL. With `application/merge-patch+json`, an object for a JSON
        column is merged into the stored document (RFC 7396). The key and the version may be sent along as they were read.
        That version is checked too, and the server increments it. Of any number of clients that have read the same row,
        exactly one succeeds.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - $ref: '#/components/parameters/RowId'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/WriteMode'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Conversions'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Row'
            example:
              balance: 70
          application/merge-patch+json:
            schema:
              $ref: '#/components/schemas/Row'
            example:
              balance: 70
      responses:
        '200':
          description: The row is changed. This is how it is stored now.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
            ETag:
              $ref: '#/components/headers/ETag'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Row'
              example:
                id: 1
                owner: Ada
                balance: 70
                version: 2
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/MountConflict'
        '412':
          $ref: '#/components/responses/VersionDiffers'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/RowRefused'
        '428':
          $ref: '#/components/responses/VersionNeeded'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    delete:
      tags: [Tables]
      operationId: deleteRow
      x-permission: user
      summary: Delete a row
      description: |
        Deletes the row, if its `ETag` is still the one in `If-Match`. Rows of other tables that refer to it are treated as
        their foreign keys say.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - $ref: '#/components/parameters/RowId'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/WriteMode'
        - $ref: '#/components/parameters/TimeoutMs'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '204':
          description: The row is deleted.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/MountConflict'
        '412':
          $ref: '#/components/responses/VersionDiffers'
        '422':
          $ref: '#/components/responses/RowRefused'
        '428':
          $ref: '#/components/responses/VersionNeeded'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/history:
    get:
      tags: [History]
      operationId: getHistory
      x-permission: user
      summary: Which tables have a history, and for how long
      description: |
        The history of a table has its rows before and after each transaction. The change feed, webhooks, undo and reads of the
        past need it. It is off until an admin switches it on. `tables` has only those that you may read.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The settings.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/History'
              example:
                tables: [account]
                all_tables: false
                keep_seconds: 604800
                keep_bytes: 1073741824
                stored_bytes: 18250
                oldest_index: 4100
                index: 4711
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    put:
      tags: [History]
      operationId: putHistory
      x-permission: database_admin
      summary: Switch the history of tables on or off
      description: |
        Members that are left out stay as they are. The history of a table begins when it is switched on.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/HistoryRequest'
            example: {tables: [account], keep_seconds: 604800}
      responses:
        '200':
          description: The settings, as they are now.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/History'
              example:
                tables: [account]
                all_tables: false
                keep_seconds: 604800
                keep_bytes: 1073741824
                stored_bytes: 18250
                oldest_index: 4100
                index: 4711
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/MountConflict'
        '412':
          $ref: '#/components/responses/HistoryOrMount'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/history/transactions:
    get:
      tags: [History]
      operationId: getTimeline
      x-permission: user
      summary: The transactions in the history, newest first
      description: |
        Tells who changed how many rows of which table, and when. Only tables that you may read appear. To get the next page,
        send `next_before` as `before`, until it is null. A page before the last may be short, or empty.
      parameters:
        - $ref: '#/components/parameters/Before'
        - name: table
          in: query
          description: Only the transactions that changed this table.
          schema:
            type: string
          example: account
        - name: limit
          in: query
          description: The most transactions of the page.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 100
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The page.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Timeline'
              example:
                transactions:
                  - position: '4711'
                    transaction_id: 7f3c9a52-18
                    index: 4711
                    time: '2026-03-01T09:30:00.250Z'
                    user: shop
                    tables:
                      - {table: account, inserted: 0, updated: 2, deleted: 0, redefined: false}
                next_before: null
                index: 4711
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/HistoryOff'
        '410':
          $ref: '#/components/responses/HistoryGone'
        '413':
          $ref: '#/components/responses/TooLarge'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/tables/{table}/rows/{id}/versions:
    get:
      tags: [History]
      operationId: getRowVersions
      x-permission: user
      summary: The changes of one row, newest first
      description: |
        To get the next page, send `next_before` as `before`, until it is null. A page before the last may be short, or
        empty. The row need not exist any more. A version is the net change of one transaction at this key, also
        from before the table was renamed.
      parameters:
        - $ref: '#/components/parameters/TableName'
        - $ref: '#/components/parameters/RowId'
        - name: limit
          in: query
          description: The most versions of the page.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 100
        - $ref: '#/components/parameters/Before'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The page.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RowVersions'
              example:
                versions:
                  - position: '4711'
                    transaction_id: 7f3c9a52-18
                    index: 4711
                    time: '2026-03-01T09:30:00.250Z'
                    user: shop
                    table: account
                    op: update
                    key: {id: 1}
                    before: {id: 1, owner: Ada, balance: 100}
                    after: {id: 1, owner: Ada, balance: 70}
                next_before: null
                index: 4711
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/HistoryOff'
        '410':
          $ref: '#/components/responses/HistoryGone'
        '413':
          $ref: '#/components/responses/TooLarge'
        '422':
          $ref: '#/components/responses/RowRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/changes:
    get:
      tags: [History]
      operationId: getChanges
      x-permission: user
      summary: Follow the changes of tables
      description: |
        Returns the committed transactions after a position, whole and in order. Positions are the same on every node, so you
        can continue on any other, without a gap or a duplicate. Without `after` and `rows`, the feed begins now.

        As JSON, the response is one page: send its `next` as `after`. With `wait_ms`, it waits until there is an event.

        With `Accept: text/event-stream`, the response is an endless stream of server-sent events. Each message has one
        `ChangeEvent` as `data`, and its position, if it has one, as `id`. A `progress` event tells that the stream has caught
        up, and is repeated every 10 s (`feed-progress-ms`) while nothing happens: if none comes, connect to another node.

        With one table, the filters of `GET /v1/tables/{table}/rows` apply. A row that leaves them is a delete, and one that
        enters them is an insert.
      parameters:
        - name: after
          in: query
          description: The position of the last event that you have, or the index of any read or write.
          schema:
            type: string
          example: '4710'
        - name: tables
          in: query
          description: Tables, with commas between them; without it, all that have a history and that you may read.
          schema:
            type: string
          example: account
        - name: where
          in: query
          description: |
            A filter: a column, a dot and a condition, as in `status.eq.open`. It needs exactly one table.
          schema:
            type: array
            items:
              type: string
          example: [balance.gte.50]
        - name: rows
          in: query
          description: With `true`, the current rows come first, and then the changes from exactly that moment on. Not with `after`.
          schema:
            type: boolean
        - name: limit
          in: query
          description: The most events of a page.
          schema:
            type: integer
            minimum: 1
            maximum: 10000
            default: 1000
        - name: wait_ms
          in: query
          description: How long to wait for an event before an empty page is returned. By default 0.
          schema:
            type: integer
            minimum: 0
            maximum: 120000
        - name: Last-Event-ID
          in: header
          description: For a stream, the position to continue after. It wins over `after` and `rows`.
          schema:
            type: string
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/AccessToken'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: A page of events, or a stream of them.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ChangePage'
              example:
                events:
                  - type: transaction
                    position: '4711'
                    transaction_id: 7f3c9a52-18
                    index: 4711
                    time: '2026-03-01T09:30:00.250Z'
                    user: shop
                    changes:
                      - table: account
                        op: update
                        key: {id: 1}
                        before: {id: 1, owner: Ada, balance: 100}
                        after: {id: 1, owner: Ada, balance: 70}
                next: '4711'
                has_more: false
                index: 4711
            text/event-stream:
              schema:
                type: string
              x-event-schema:
                $ref: '#/components/schemas/ChangeEvent'
              example: |
                id: 4711
                data: {"type":"progress","position":"4711","index":4711}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/HistoryOff'
        '410':
          $ref: '#/components/responses/HistoryGone'
        '413':
          $ref: '#/components/responses/TooLarge'
        '422':
          $ref: '#/components/responses/RowRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/live:
    post:
      tags: [History]
      operationId: postLive
      x-permission: user
      summary: Run a query, and again whenever its result changes
      description: |
        The response is an endless stream of server-sent events, each with one `LiveEvent` as `data`. The first has the result,
        and another follows whenever the result has changed. Results in between may be left out. The tables need no history.
        A `progress` event is repeated while nothing happens: if none comes, connect to another node.
        The body may also be that of `POST /v1/queries`.
      parameters:
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/QueryRequest'
            example: {sql: 'SELECT count(*) FROM account WHERE balance > ?', params: [10]}
      responses:
        '200':
          $ref: '#/components/responses/LiveResults'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    get:
      tags: [History]
      operationId: getLive
      x-permission: user
      summary: Follow a query, with everything in the URL
      description: |
        The same as POST, for a browser's `EventSource`.
      parameters:
        - name: sql
          in: query
          required: true
          description: One statement that only reads.
          schema:
            type: string
          example: SELECT id, owner FROM account WHERE balance > ?
        - name: params
          in: query
          description: The parameters as JSON text, an array or an object, as in the body of POST.
          schema:
            type: string
          example: '[10]'
        - name: consistency
          in: query
          description: What the read must see. See `QueryRequest`.
          schema:
            $ref: '#/components/schemas/Consistency'
        - name: min_index
          in: query
          description: Wait until this index is applied on the node that is read.
          schema:
            type: integer
            format: int64
            minimum: 0
        - name: max_rows
          in: query
          description: The most rows to return.
          schema:
            type: integer
            minimum: 1
            maximum: 100000
        - name: timeout_ms
          in: query
          description: The time for the whole request.
          schema:
            type: integer
            minimum: 1
            maximum: 120000
        - name: shape
          in: query
          description: Rows as arrays or as objects by column name.
          schema:
            $ref: '#/components/schemas/Shape'
        - name: node
          in: query
          description: The node to read from; only with `consistency=local`.
          schema:
            type: string
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/AccessToken'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          $ref: '#/components/responses/LiveResults'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/shape:
    get:
      tags: [History]
      operationId: getShape
      x-permission: user
      summary: Follow a table with Electric's clients
      description: |
        The HTTP protocol of Electric, for its client libraries. The table needs a history. The guide `docs/guides/electric.md` tells
        what is supported.
      parameters:
        - name: table
          in: query
          required: true
          description: The table.
          schema:
            type: string
          example: account
        - name: offset
          in: query
          required: true
          description: |
            Where to continue: `-1` or `now` at first, then the header `electric-offset` of the last response.
          schema:
            type: string
          example: '-1'
        - name: handle
          in: query
          description: The header `electric-handle` of the last response.
          schema:
            type: string
        - name: live
          in: query
          description: With `true`, the response waits for a change.
          schema:
            type: boolean
        - name: cursor
          in: query
          description: The header `electric-cursor` of the last response.
          schema:
            type: string
        - name: where
          in: query
          description: A condition in SQL that the rows must meet. The value of `$1` is the parameter `params[1]`, and so on.
          schema:
            type: string
        - name: columns
          in: query
          description: The columns to return, with commas between them.
          schema:
            type: string
        - name: replica
          in: query
          description: With `full`, updates and deletes have all columns.
          schema:
            type: string
            enum: [default, full]
        - name: log
          in: query
          description: With `changes_only`, the current rows are left out.
          schema:
            type: string
            enum: [full, changes_only]
        - name: live_sse
          in: query
          description: With `true` and `live`, the response is a stream of server-sent events.
          schema:
            type: boolean
        - name: experimental_live_sse
          in: query
          description: The same as `live_sse`.
          schema:
            type: boolean
        - name: expired_handle
          in: query
          description: Ignored. Clients send it to get past caches.
          schema:
            type: string
        - name: cache-buster
          in: query
          description: Ignored. Clients send it to get past caches.
          schema:
            type: string
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The next messages of the shape.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
            electric-handle:
              description: Names the shape, and changes with the offset. Send the latest as `handle`.
              schema:
                type: string
            electric-offset:
              description: Send it as `offset`.
              schema:
                type: string
            electric-schema:
              description: The types of the columns as JSON, unless `live`.
              schema:
                type: string
            electric-cursor:
              description: With `live`, send it as `cursor`.
              schema:
                type: string
            electric-up-to-date:
              description: Present if nothing more is known yet.
              schema:
                type: string
          content:
            application/json:
              schema:
                type: array
                items:
                  $ref: '#/components/schemas/ShapeMessage'
              example:
                - headers: {control: up-to-date}
            text/event-stream:
              schema:
                type: string
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          description: |
            The shape must be read again from the start with the handle in `electric-handle`. The body is a message of
            the protocol, not a problem.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                type: array
                items:
                  $ref: '#/components/schemas/ShapeMessage'
              example:
                - headers: {control: must-refetch}
        '413':
          $ref: '#/components/responses/TooLarge'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/undo:
    post:
      tags: [History]
      operationId: postUndo
      x-permission: user
      summary: Undo one transaction
      description: |
        Puts the rows that a transaction changed back as they were, in a new transaction, and keeps what has happened since.
        You need the right to write every table that it changes. If some of the rows have changed again, nothing is changed
        and the problem names them, unless you send `skip_conflicts`. With `dry_run`, the response tells what would happen.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UndoRequest'
            example: {transaction_id: 7f3c9a52-18, dry_run: true}
      responses:
        '200':
          description: What was changed, or would be.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/UndoResult'
              example:
                transaction_id: 7f3c9a52-19
                index: 4712
                dry_run: false
                undone: {transaction_id: 7f3c9a52-18, index: 4711, time: '2026-03-01T09:30:00.250Z', user: shop}
                tables:
                  - {table: account, inserted: 1, updated: 0, deleted: 0}
                changes:
                  - {table: account, op: insert, key: {id: 1}, before: null, after: {id: 1, owner: Ada, balance: 70}}
                changes_total: 1
                conflicts: []
                conflicts_total: 0
                unrecorded_tables: []
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/UndoRefused'
        '410':
          $ref: '#/components/responses/HistoryGone'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/webhooks:
    get:
      tags: [History]
      operationId: getWebhooks
      x-permission: admin
      summary: The webhooks
      description: |
        Each with its position and the state of its deliveries. Secrets are not returned.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: All of them.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Webhooks'
              example:
                webhooks:
                  - name: billing
                    url: https://billing.example.com/hooks/quorate
                    tables: [account]
                    position: '4711'
                    state: delivering
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/webhooks/{name}:
    get:
      tags: [History]
      operationId: getWebhook
      x-permission: admin
      summary: One webhook
      description: |
        Its position and the state of its deliveries. The secret is not returned.
      parameters:
        - $ref: '#/components/parameters/WebhookName'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The webhook.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Webhook'
              example:
                name: billing
                url: https://billing.example.com/hooks/quorate
                tables: [account]
                position: '4711'
                state: delivering
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    put:
      tags: [History]
      operationId: putWebhook
      x-permission: admin
      summary: Create or change a webhook
      description: |
        The cluster posts the events of the change feed to the URL: signed, in order and at least once. Its host
        must be among the server's `webhook-hosts`. A webhook that exists keeps its secret and its position unless you send
        others, and one that has stopped starts again. The guide `docs/guides/webhooks.md` describes the messages.
      parameters:
        - $ref: '#/components/parameters/WebhookName'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/WebhookRequest'
            example: {url: 'https://billing.example.com/hooks/quorate', tables: [account]}
      responses:
        '200':
          description: The webhook, as it is now.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Webhook'
              example:
                name: billing
                url: https://billing.example.com/hooks/quorate
                tables: [account]
                position: '4711'
                state: delivering
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/HistoryOff'
        '410':
          $ref: '#/components/responses/HistoryGone'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    delete:
      tags: [History]
      operationId: deleteWebhook
      x-permission: admin
      summary: Remove a webhook
      description: |
        A delivery that is under way may still arrive.
      parameters:
        - $ref: '#/components/parameters/WebhookName'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '204':
          description: It is gone.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /:
    get:
      tags: [libSQL]
      operationId: getLibsqlSocket
      x-permission: none
      summary: Open a WebSocket for a client of libSQL
      description: |
        Hrana 1, 2 and 3 in JSON: offer the protocol `hrana3`, `hrana2` or `hrana1`. The first message is a `hello`,
        whose `jwt` is the token; without one, the Authorization header or the certificate counts. Each request that runs
        SQL is checked and counted like a POST to /v3/pipeline. Only pages of this server, or of `--cors-origins`, can
        connect. A request that does not ask for a WebSocket gets 404, unless it prefers `text/html`, as a browser's does.
      responses:
        '302':
          description: A browser is sent to the console.
          headers:
            Location:
              description: The path of the console, with `?db=NAME` for a database other than `main`.
              schema:
                type: string
            Vary:
              description: Always `Accept`.
              schema:
                type: string
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            text/plain:
              schema:
                type: string
                description: A note for people.
        '101':
          description: The connection is a WebSocket now.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        default:
          $ref: '#/components/responses/HttpError'
  /info:
    get:
      tags: [libSQL]
      operationId: getLibsqlInfo
      x-permission: none
      summary: Lead an embedded replica to its refusal
      description: |
        Quorate does not serve embedded replicas (`syncUrl`). After this answer, their clients ask for `/export/1` or
        `/sync/1/...`, get 404, and show its explanation at once.
      responses:
        '200':
          description: Always the same.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LibsqlMessage'
              example: {current_generation: 1}
        default:
          $ref: '#/components/responses/HttpError'
  /v1/execute:
    post:
      tags: [libSQL]
      operationId: postLibsqlExecute
      x-permission: user
      summary: Run one statement
      description: Version 1 of the protocol, for older clients.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/LibsqlMessage'
            example: {stmt: {sql: SELECT 1}}
      responses:
        '200':
          description: What the statements have returned, also if some of them failed.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LibsqlMessage'
              example: {result: {cols: [{name: '1', decltype: null}], rows: [[{type: integer, value: '1'}]], affected_row_count: 0, last_insert_rowid: null}}
        '400':
          description: The statement has failed, or the request is not accepted.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LibsqlMessage'
              example: {message: 'UNIQUE constraint failed: account.id', code: SQLITE_CONSTRAINT}
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v1/batch:
    post:
      tags: [libSQL]
      operationId: postLibsqlBatch
      x-permission: user
      summary: Run several statements
      description: Version 1 of the protocol, for older clients.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/LibsqlMessage'
            example: {batch: {steps: [{stmt: {sql: SELECT 1}}]}}
      responses:
        '200':
          description: What the statements have returned, also if some of them failed.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LibsqlMessage'
              example: {result: {step_results: [null], step_errors: [null]}}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v2:
    get:
      tags: [libSQL]
      operationId: getLibsql
      x-permission: none
      summary: Tell a client that this version of the protocol is spoken
      description: Clients ask before they use it.
      responses:
        '200':
          description: It is.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LibsqlMessage'
              example: {}
        default:
          $ref: '#/components/responses/HttpError'
  /v2/pipeline:
    post:
      tags: [libSQL]
      operationId: postLibsqlPipeline
      x-permission: user
      summary: Run the requests of a connection
      description: Version 2 of the protocol (Hrana 2 over HTTP). A `baton` stands for the connection. It is good at every node. If a request follows `close`, or a condition refers to a step that does not come before it, nothing runs and the status is 400.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/LibsqlMessage'
            example: {baton: null, requests: [{type: execute, stmt: {sql: SELECT 1}}, {type: close}]}
      responses:
        '200':
          description: What the statements have returned, also if some of them failed.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LibsqlMessage'
              example: {baton: null, base_url: null, results: []}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v3:
    get:
      tags: [libSQL]
      operationId: getLibsqlThree
      x-permission: none
      summary: Tell a client that this version of the protocol is spoken
      description: Clients ask before they use it.
      responses:
        '200':
          description: It is.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LibsqlMessage'
              example: {}
        default:
          $ref: '#/components/responses/HttpError'
  /v3/pipeline:
    post:
      tags: [libSQL]
      operationId: postLibsqlPipelineThree
      x-permission: user
      summary: Run the requests of a connection
      description: The same as /v2/pipeline.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/LibsqlMessage'
            example: {baton: null, requests: [{type: get_autocommit}, {type: close}]}
      responses:
        '200':
          description: What the statements have returned, also if some of them failed.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LibsqlMessage'
              example: {baton: null, base_url: null, results: []}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v3/cursor:
    post:
      tags: [libSQL]
      operationId: postLibsqlCursor
      x-permission: user
      summary: Run several statements and return their rows line by line
      description: The rows of a query outside a transaction are streamed, however many there are. The last line has the type `replication_index`. Without it, the answer was cut off.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/LibsqlMessage'
            example: {baton: null, batch: {steps: [{stmt: {sql: SELECT 1}}]}}
      responses:
        '200':
          description: What the statements have returned, also if some of them failed.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/x-ndjson:
              schema:
                type: string
              example: '{"type":"replication_index","replication_index":null}'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/Conflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v1/databases:
    get:
      tags: [Databases]
      operationId: getDatabases
      x-permission: login
      summary: List the databases
      description: |
        Returns a page of the databases in which the client has a role, in the order of their names' bytes, with `main` in
        its place.
      parameters:
        - name: limit
          in: query
          description: The most databases to return.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
            default: 100
        - name: after
          in: query
          description: The `next` of the page before.
          schema:
            type: string
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Disk'
      responses:
        '200':
          description: The page.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DatabasePage'
              example:
                databases:
                  - {name: main, id: '0000000000000000', bytes: 16384, max_bytes: null, created_at: null}
                  - {name: shop, id: 9f3c51d07be2a441, bytes: 1048576, max_bytes: null, created_at: '2026-01-31T09:30:00Z'}
                next: shop
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/databases/{name}:
    get:
      tags: [Databases]
      operationId: getDatabase
      x-permission: login
      summary: Describe a database
      description: Returns the database with its size on the leader.
      parameters:
        - $ref: '#/components/parameters/DatabaseName'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Disk'
      responses:
        '200':
          $ref: '#/components/responses/Database'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    put:
      tags: [Databases]
      operationId: putDatabase
      x-permission: admin
      summary: Create, fork or import a database
      description: |
        Creates an empty database, a fork of another one (`from`), or a database from the SQLite file in the body. The
        name appears only when the database is complete. A failed request leaves nothing.

        A fork has every write that was acknowledged before the request. It is copied on the process that you ask, so
        a witness returns 503. A file is checked like that of POST /v1/restore. Each process forks or imports four
        databases at once; further requests wait for up to 10 s.

        With `at`, the fork is rebuilt from the continuous backup, on any process that has `--backup-to`. For a recent
        point, the request waits for the backup's next round. A point in the future, or a server without a backup, gets
        400. A point that the backup does not cover gets 404, with the reason `unknown_database` if no database had the
        name then.

        A taken name gets 409. But if the same request with the same `Idempotency-Key` has created that database, the
        response is 201 again. The key is remembered for as long as the database exists.
      parameters:
        - $ref: '#/components/parameters/DatabaseName'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/IdempotencyKey'
        - name: max_bytes
          in: query
          description: The size limit, for a request whose body is a file.
          schema:
            type: integer
            format: int64
            minimum: 1
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/DatabaseRequest'
            examples:
              empty:
                summary: An empty database of at most 1 GiB
                value: {max_bytes: 1073741824}
              fork:
                summary: A fork
                value: {from: main}
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '201':
          $ref: '#/components/responses/Database'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/DatabaseExists'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    patch:
      tags: [Databases]
      operationId: patchDatabase
      x-permission: admin
      summary: Change a database's size limit
      description: Omitted fields are unchanged. `main` cannot have a limit, nor a large volume one far below its size.
      parameters:
        - $ref: '#/components/parameters/DatabaseName'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/DatabasePatch'
            example: {max_bytes: 1073741824}
      responses:
        '200':
          $ref: '#/components/responses/Database'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    delete:
      tags: [Databases]
      operationId: deleteDatabase
      x-permission: admin
      summary: Delete a database
      description: |
        Deletes the database on every node, and ends its open transactions, streams and WebSockets. The name is free at
        once, and a new database of that name inherits nothing. `main` cannot be deleted.
      parameters:
        - $ref: '#/components/parameters/DatabaseName'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '204':
          description: The database is deleted.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/pages/query:
    post:
      tags: [Pages]
      operationId: postPagesQuery
      x-permission: all_tables
      summary: Read pages
      description: |
        Returns pages of the database's file, their checksums, and which pages have changed since an earlier response.
        The read is linearizable, and all of it is as of one index. A query may ask for 4,096 pages; a response holds
        about 1 MiB of them. `main` gets 501.
      parameters:
        - $ref: '#/components/parameters/DatabaseId'
        - $ref: '#/components/parameters/PagesTimeoutMs'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        description: The query, encoded as in `docs/internals/formats.md`.
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: The pages, encoded as in `docs/internals/formats.md`.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/pages:
    post:
      tags: [Pages]
      operationId: postPages
      x-permission: database_admin
      summary: Commit pages
      description: |
        Runs one step of a mount's write: it takes or releases the write lock, sends a part of a commit, commits, or
        settles a commit whose outcome is unknown. A retry of a commit gets its outcome, and a settled commit never
        happens later. After 503 with the reason `pages_interrupted`, retry from the first part. `main` gets 501.

        After the first commit, the application's own SQLite is responsible for the indexes. Nodes then refuse `REINDEX`,
        SQL writes to tables with computed indexes, and a history of rows.
      parameters:
        - $ref: '#/components/parameters/DatabaseId'
        - $ref: '#/components/parameters/PagesTimeoutMs'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        description: The step, encoded as in `docs/internals/formats.md`.
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: The outcome, encoded as in `docs/internals/formats.md`.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/MountConflict'
        '412':
          $ref: '#/components/responses/HistoryOrMount'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/owner:
    get:
      tags: [Pages]
      operationId: getOwner
      x-permission: database_admin
      summary: Tell which mount is the only writer
      description: Returns the exclusive mount that owns the database, if there is one. `main` gets 501.
      parameters:
        - $ref: '#/components/parameters/DatabaseId'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The owner.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Ownership'
              example: {is_owned: true, host: web1, directory: /mnt/db, has_lease: true}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    put:
      tags: [Pages]
      operationId: putOwner
      x-permission: database_admin
      summary: Make a mount the only writer
      description: |
        Makes an exclusive mount the owner of the database. All other writers then get 409 with the reason
        `database_owned`. So does this request, until the present owner has left or has been silent for its `lease_ms`.
        `PUT /v1/mounts/{id}` renews the lease. `main` gets 501.
      parameters:
        - $ref: '#/components/parameters/DatabaseId'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/OwnerRequest'
            example: {mount: 5f3a9c0e7b21d846, host: web1, lease_ms: 3000}
      responses:
        '204':
          description: The mount owns the database.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/MountConflict'
        '412':
          $ref: '#/components/responses/HistoryOrMount'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    delete:
      tags: [Pages]
      operationId: deleteOwner
      x-permission: database_admin
      summary: Release a database from its owner
      description: |
        Lets others write again. Without `mount` or `force`, it gets 409 with the reason `database_owned` until the
        owner's lease has ended. `main` gets 501.
      parameters:
        - $ref: '#/components/parameters/DatabaseId'
        - name: mount
          in: query
          description: The id of a mount that gives up the database. If another mount owns it, nothing changes.
          schema:
            type: string
            pattern: '^[0-9A-Fa-f]{16}$'
        - name: force
          in: query
          description: Release the database even if its owner is running. That mount's next write fails.
          schema:
            type: boolean
        - $ref: '#/components/parameters/RequestId'
      responses:
        '204':
          description: The database has no owner, or another one than `mount`.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/MountConflict'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/mounts:
    get:
      tags: [Mounts]
      operationId: getMounts
      x-permission: admin
      summary: List the mounts
      description: Returns the mounts that have reported to the present leader within the last minute.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The mounts.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MountList'
              example:
                mounts:
                  - id: 5f3a9c0e7b21d846
                    user: shop
                    host: web1
                    directory: /mnt/quorate
                    mode: exclusive
                    databases: 1
                    lag_ms: 0
                    locks: [shop]
                    is_silent: false
                    silent_ms: 120
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/mounts/{id}:
    put:
      tags: [Mounts]
      operationId: putMount
      x-permission: login
      summary: Report on a mount
      description: |
        Tells the leader that a mount is running, and renews its lease on all databases that it owns. The leader keeps
        reports in memory only. The id of another user's mount gets 403, as does a standby without a role in its volume.
      parameters:
        - name: id
          in: path
          required: true
          description: The mount's id, which it draws at random when it starts. It has 16 hexadecimal digits, and is not 0.
          schema:
            type: string
            pattern: '^[0-9A-Fa-f]{16}$'
          example: 5f3a9c0e7b21d846
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/MountRequest'
            example: {host: web1, directory: /mnt/quorate, mode: exclusive, databases: 1, lag_ms: 0, locks: [shop]}
      responses:
        '200':
          description: The leader has the report.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MountReceipt'
              example: {is_leader: true, accepts_projects: true}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volume/query:
    post:
      tags: [Pages]
      operationId: postVolumeQuery
      x-permission: all_tables
      summary: Read a volume
      description: |
        Returns a volume's state, and with it changes, checksums, blocks or a directory. The read is linearizable, and
        all of it is as of one index. A response holds about 2 MiB.
      parameters:
        - $ref: '#/components/parameters/DatabaseId'
        - $ref: '#/components/parameters/PagesTimeoutMs'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        description: The query, encoded as in `docs/internals/formats.md`.
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: The reply, encoded as in `docs/internals/formats.md`.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/NotAVolume'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volume:
    get:
      tags: [Pages]
      operationId: getVolume
      x-permission: database_admin
      summary: Describe a volume
      description: Returns the volume's size, its owner and its standbys.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The volume.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/VolumeInfo'
              example:
                name: wiki
                id: 9f3c51d07be2a441
                files: 1204
                bytes: 73400320
                max_bytes: null
                version: 52110
                is_importing: false
                is_move_requested: false
                owner: {id: 5f3a9c0e7b21d846, host: web1, directory: /var/lib/wiki, lag_ms: 0, is_silent: false}
                standbys: []
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/NotAVolume'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    post:
      tags: [Pages]
      operationId: postVolume
      x-permission: database_admin
      summary: Write to a volume
      description: |
        Runs one step of `quorate run`: it makes a volume of a database without tables, takes it, commits up to 4 MiB of
        changes, releases it, asks its owner to leave, or frees space. Each step is safe to repeat. A step with the wrong
        owner, epoch or version also gets 200: its outcome has the verdict.

        The first volume changes the cluster's format. It gets 503 until every member runs a release that has volumes.
      parameters:
        - $ref: '#/components/parameters/DatabaseId'
        - $ref: '#/components/parameters/PagesTimeoutMs'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        description: The step, encoded as in `docs/internals/formats.md`.
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: The outcome, encoded as in `docs/internals/formats.md`.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/NotAVolume'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volume/files:
    get:
      tags: [Pages]
      operationId: getVolumeDirectory
      x-permission: database_admin
      summary: List a directory of this volume
      description: The same as `GET /v1/volumes/{name}/files`, for an admin of the volume.
      parameters:
        - name: path
          in: query
          description: The directory, such as `data/uploads`. Links are not followed. Without it, the top directory.
          schema:
            type: string
        - name: after
          in: query
          description: Only files whose names come after this one. Pass the `next` of the previous page.
          schema:
            type: string
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The files.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/VolumeFiles'
              example:
                files:
                  - {name: compose.yaml, type: file, bytes: 412, modified_at: '2026-05-01T12:30:00Z'}
                next: null
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/NotAVolume'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volume/file:
    get:
      tags: [Pages]
      operationId: getVolumeFile
      x-permission: database_admin
      summary: Download a file of this volume
      description: |
        Streams a regular file as the cluster has it. If the file changes meanwhile, the body ends without its last chunk.
        A SQLite database lacks the commits that are in its WAL; `quorate volume export` copies both from one instant.
      parameters:
        - name: path
          in: query
          required: true
          description: The file, such as `uploads/logo.png`, escaped as in a listing. Links are not followed.
          schema:
            type: string
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The file.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/NotAVolume'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volumes:
    get:
      tags: [Mounts]
      operationId: getVolumes
      x-permission: admin
      summary: List the volumes
      description: Returns up to 100 volumes by name, each with its size, its owner and its standbys.
      parameters:
        - name: after
          in: query
          description: Only volumes whose names come after this one. Pass the `next` of the previous page.
          schema:
            type: string
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The volumes.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/VolumePage'
              example:
                volumes:
                  - name: wiki
                    id: 9f3c51d07be2a441
                    files: 1204
                    bytes: 73400320
                    max_bytes: null
                    version: 52110
                    is_importing: false
                    is_move_requested: false
                    owner: {id: 5f3a9c0e7b21d846, host: web1, directory: /var/lib/wiki, lag_ms: 0, is_silent: false}
                    standbys: []
                next: null
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volumes/{name}/files:
    get:
      tags: [Mounts]
      operationId: getVolumeFiles
      x-permission: admin
      summary: List a directory of a volume
      description: |
        Returns up to 200 of its files by name, as the cluster has them. In names and paths, a backslash is doubled, and a
        control character or a byte that is not UTF-8 is written as `\xNN`.
      parameters:
        - $ref: '#/components/parameters/DatabaseName'
        - name: path
          in: query
          description: The directory, such as `data/uploads`. Links are not followed. Without it, the top directory.
          schema:
            type: string
        - name: after
          in: query
          description: Only files whose names come after this one. Pass the `next` of the previous page.
          schema:
            type: string
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The files.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/VolumeFiles'
              example:
                files:
                  - {name: compose.yaml, type: file, bytes: 412, modified_at: '2026-05-01T12:30:00Z'}
                next: null
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/NotAVolume'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volumes/{name}/options:
    put:
      tags: [Mounts]
      operationId: putVolumeOptions
      x-permission: admin
      summary: Store the options of a volume's hosts
      description: |
        `quorate run --service` sends this, and `quorate run NAME --service` on another machine then runs them as root.
        The options of all volumes may have 16 KiB together.
      parameters:
        - $ref: '#/components/parameters/DatabaseName'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/VolumeOptionsRequest'
            example:
              arguments: [--compose, --restart, home, /opt/stacks]
              essentials: [--compose, the directory /opt/stacks]
              working_directory: ''
      responses:
        '200':
          description: They are stored.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/VolumeOptions'
              example:
                arguments: [--compose, --restart, home, /opt/stacks]
                essentials: [--compose, the directory /opt/stacks]
                working_directory: ''
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volumes/{name}/move:
    post:
      tags: [Mounts]
      operationId: postVolumeMove
      x-permission: admin
      summary: Move a volume to a standby
      description: |
        Asks the owner to stop its application and leave the volume, and returns at once. `GET /v1/volumes` shows the new
        owner. It is refused with 409 unless a standby is ready.
      parameters:
        - $ref: '#/components/parameters/DatabaseName'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/VolumeMoveRequest'
            example:
              to: 5f3a9c0e7b21d846
      responses:
        '204':
          description: The owner has been asked.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/VolumeNotReady'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/volumes/{name}/restore:
    post:
      tags: [Mounts]
      operationId: postVolumeRestore
      x-permission: admin
      summary: Take a volume back to an earlier point
      description: |
        Reads that state from the continuous backup, stops the application, keeps the present as a fork, and replaces the
        files. A host then starts the application. This takes as long as two copies of the volume, and goes on if the client
        leaves. A witness refuses it.
      parameters:
        - $ref: '#/components/parameters/DatabaseName'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/VolumeRestoreRequest'
            example:
              at: '2026-05-01T12:30:00Z'
      responses:
        '200':
          description: The volume is restored.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RestoredVolume'
              example:
                index: 52117
                fork: wiki.before-restore-20260501-123000Z-9f3c51d0
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/VolumeNotReady'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/users:
    get:
      tags: [Access]
      operationId: getUsers
      x-permission: admin
      summary: List the users
      description: Returns all users, without their passwords.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The users, by name.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Users'
              example:
                users:
                  - name: shop
                    role: read
                    tables: {orders: write}
                    has_password: true
                    etag: '"5d1e0c7a93b84f26a0c3e9d17b6f2845"'
                    limits: {requests_per_second: 0, concurrent_requests: 0, statement_time_ms: 0}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/users/{name}:
    get:
      tags: [Access]
      operationId: getUser
      x-permission: admin
      summary: Read a user
      description: Returns the user, without the password.
      parameters:
        - $ref: '#/components/parameters/UserName'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          $ref: '#/components/responses/User'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    put:
      tags: [Access]
      operationId: putUser
      x-permission: admin
      summary: Create or change a user
      description: |
        Fields and limits that the request lacks stay as they are. But the role `none` also ends the exceptions that allow
        something. The change holds on every node from the returned index on.

        The first user must be an admin with a password, because from then on everybody has to log in. There must
        always be an admin who can, unless the server has an `admin-token-file`.
      parameters:
        - $ref: '#/components/parameters/UserName'
        - $ref: '#/components/parameters/RequestId'
        - name: If-Match
          in: header
          description: The user's `etag`. The request gets 412 if the user has changed since, or is gone.
          schema:
            type: string
        - name: If-None-Match
          in: header
          description: With `*`, the request gets 409 if the user exists.
          schema:
            type: string
            enum: ['*']
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UserRequest'
            examples:
              admin:
                summary: The first user
                value: {role: admin, password: correct horse battery staple}
              application:
                summary: May read everything but one table, and write to one
                value:
                  role: read
                  tables: {orders: write, salaries: none}
                  limits: {requests_per_second: 500}
      responses:
        '200':
          $ref: '#/components/responses/User'
        '201':
          $ref: '#/components/responses/User'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/UserDiffers'
        '412':
          $ref: '#/components/responses/UserDiffers'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    delete:
      tags: [Access]
      operationId: deleteUser
      x-permission: admin
      summary: Remove a user
      description: Removes the user, all tokens that act for them, and the unused join tokens that they have created.
      parameters:
        - $ref: '#/components/parameters/UserName'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          $ref: '#/components/responses/Removed'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/users/{name}/password:
    put:
      tags: [Access]
      operationId: putPassword
      x-permission: login
      summary: Change a user's password
      description: |
        Changes the password and nothing else. The old one stops working, and the user's tokens stay valid.

        An admin may change anybody's password. Other users may change their own, and must log in with their present
        password for that: a token or a certificate is not enough.
      parameters:
        - $ref: '#/components/parameters/UserName'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PasswordRequest'
            example: {password: correct horse battery staple}
      responses:
        '200':
          $ref: '#/components/responses/User'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/users/{name}/databases/{database}:
    put:
      tags: [Access]
      operationId: putGrant
      x-permission: admin
      summary: Set a user's permissions in a database
      description: |
        Changes what the user may do in this database. What the request lacks stays, as for a user. The grant ends when
        the database is deleted, so a later database of the same name does not have it.
      parameters:
        - $ref: '#/components/parameters/UserName'
        - $ref: '#/components/parameters/GrantDatabase'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/GrantRequest'
            example: {role: write, tables: {invoices: read}}
      responses:
        '200':
          $ref: '#/components/responses/Grant'
        '201':
          $ref: '#/components/responses/Grant'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    delete:
      tags: [Access]
      operationId: deleteGrant
      x-permission: admin
      summary: Remove a user's permissions in a database
      description: From then on, the database looks to the user as if it did not exist, unless they are an admin of the cluster.
      parameters:
        - $ref: '#/components/parameters/UserName'
        - $ref: '#/components/parameters/GrantDatabase'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          $ref: '#/components/responses/Removed'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/tokens:
    get:
      tags: [Access]
      operationId: getTokens
      x-permission: admin
      summary: List the tokens
      description: Returns what is known about each token. The tokens themselves are stored nowhere.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The tokens, by id.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Tokens'
              example:
                tokens:
                  - id: k3v9x0q2m7ab
                    user: shop
                    note: checkout service
                    created_ms: 1767225600000
                    expires_ms: null
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

    post:
      tags: [Access]
      operationId: postToken
      x-permission: admin
      summary: Create a token
      description: |
        Creates a token that acts for a user, with all of their permissions, or only with those in one `database`. The
        response is the only place where it is ever shown.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/TokenRequest'
            example: {user: shop, note: checkout service, expires_in_s: 7776000}
      responses:
        '201':
          description: The token.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/CreatedToken'
              example:
                id: k3v9x0q2m7ab
                user: shop
                note: checkout service
                created_ms: 1767225600000
                expires_ms: 1775001600000
                token: quorate_k3v9x0q2m7ab_vXx6Yp0hGmVQ1s3kJr8cZt5uWq2nLb7oEa4dFi9gHjk
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/tokens/{id}:
    delete:
      tags: [Access]
      operationId: deleteToken
      x-permission: admin
      summary: Revoke a token
      description: |
        From the returned index on, no node accepts the token. One that is cut off from the others goes on with the users
        and tokens that it knows.
      parameters:
        - name: id
          in: path
          required: true
          description: The token's id, which is also the part between the underscores of the token.
          schema:
            type: string
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          $ref: '#/components/responses/Removed'
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/settings:
    get:
      tags: [Cluster]
      operationId: getSettings
      x-permission: admin
      summary: List the settings
      description: |
        Every option of `quorate serve`, with the cluster's value and the nodes' own. Without a leader, the values are the
        last that this node knows.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: All settings.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SettingList'
              example:
                {settings: [{name: statement-time-ms, scope: cluster, group: SQL limits, description: How long a query may run., value_name: MS,
                 list: false, file: false, common: true, default: '10000', value: 30s, overrides: []}]}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
  /v1/settings/{name}:
    get:
      tags: [Cluster]
      operationId: getSetting
      x-permission: admin
      summary: Read a setting
      description: |
        One item of `GET /v1/settings`.
      parameters:
        - $ref: '#/components/parameters/SettingName'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The setting.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Setting'
              example:
                {name: statement-time-ms, scope: cluster, group: SQL limits, description: How long a query may run., value_name: MS,
                 list: false, file: false, common: true, default: '10000', value: 30s, overrides: []}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'
    put:
      tags: [Cluster]
      operationId: putSetting
      x-permission: admin
      summary: Change a setting of the cluster
      description: |
        Each node tries the value first. If it is invalid, or a node cannot use it, the response is 400 with the cause.
        `mode` switches as `PUT /v1/cluster/mode` does.
        `backup-to` requires every data node to respond, and setting it resumes paused backups. The change is audited, and
        needs no restart.
      parameters:
        - $ref: '#/components/parameters/SettingName'
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SettingChange'
            example:
              value: 30s
      responses:
        '200':
          description: The value is in effect, except where `warnings` says otherwise.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Setting'
              example:
                {name: statement-time-ms, scope: cluster, group: SQL limits, description: How long a query may run., value_name: MS,
                 list: false, file: false, common: true, default: '10000', value: 30s, overrides: []}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
    delete:
      tags: [Cluster]
      operationId: deleteSetting
      x-permission: admin
      summary: Return a setting to its default
      description: |
        It is checked like any change.
      parameters:
        - $ref: '#/components/parameters/SettingName'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The cluster has no value for it.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Setting'
              example:
                {name: statement-time-ms, scope: cluster, group: SQL limits, description: How long a query may run., value_name: MS,
                 list: false, file: false, common: true, default: '10000', value: null, overrides: []}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'
  /v1/events:
    get:
      tags: [Cluster]
      operationId: getEvents
      x-permission: admin
      summary: The cluster's latest events
      description: The last 100, newest first. The setting `notify-url` names a URL that gets them.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The events.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterEvents'
              example:
                events:
                  - id: 7
                    time: '2026-05-01T12:30:00.000Z'
                    kind: takeover
                    subject: home
                    message: Volume home is now on m2. Its host on m1 has stopped reporting.
                    is_pending: false
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster:
    get:
      tags: [Cluster]
      operationId: getCluster
      x-permission: status
      summary: The state of the cluster and of each node
      description: The leader's view, and the health of this process. It responds within a second, also without a leader.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The state.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Cluster'
              example:
                cluster_id: 4f1d7c0e8b2a
                mode: quorum
                term: 3
                commit_index: 4711
                leader: n1
                source: n1
                nodes:
                  - id: n1
                    role: leader
                    preferred_leader: true
                    state: running
                    instance: 3c2c2cd226bd4168
                    out_of_dual_write: false
                    engine: sqlite
                    engine_version: 3.40.1
                    match_index: 4711
                    applied_index: 4711
                    lag: 0
                    digest: 0f343b0931126a20f133d67c2b018a3b
                  - id: n2
                    role: follower
                    preferred_leader: false
                    state: failed
                    detail: 'disk I/O error'
                    instance: b54e0f1600cc4d19
                    out_of_dual_write: false
                    engine: sqlite
                    engine_version: 3.40.1
                    match_index: 4702
                    applied_index: 4702
                    lag: 9
                    digest: 8c736521b4f3a1d2e6970512ffde3c44
                    disk_free_bytes: 52428800
                    last_contact_ms: 5230
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/mode:
    put:
      tags: [Cluster]
      operationId: putClusterMode
      x-permission: admin
      summary: Switch what a write needs
      description: |
        `quorum`: a majority of the nodes must have a write. `dual_write`: every node must prepare it, else it happens on
        none. The switch goes through the replicated log, so all nodes make it at the same place; it holds for every write
        with a higher index than the one answered.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ModeRequest'
            example:
              mode: dual_write
      responses:
        '200':
          description: The mode is switched (or was so already).
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ModeAnswer'
              example:
                mode: dual_write
                index: 4712
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/leader:
    post:
      tags: [Cluster]
      operationId: postClusterLeader
      x-permission: admin
      summary: Hand leadership to another node
      description: |
        The leader waits until the node has everything, then tells it to take over. Writes go on: those that arrive in the
        few milliseconds between are kept and decided by the new leader. If there is a preferred leader, it gets leadership
        back by itself once it has been well for a while.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/LeaderRequest'
            example:
              node: n2
      responses:
        '200':
          description: The node leads.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LeaderAnswer'
              example:
                leader: n2
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/nodes:
    post:
      tags: [Cluster]
      operationId: postClusterNodes
      x-permission: admin
      summary: Let a node join the cluster
      description: |
        The node must be running at this address, started with `--node-id` and `--peer-listen` and without files of another
        cluster. It joins as a learner, receives everything, and votes once it has caught up: look at its `role`. A node that
        was started with `--join` does this by itself. The id of a node that is dead and has lost its files may be used again.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/NodeRequest'
            example:
              node: n4
              peer: 10.0.0.4:7001
      responses:
        '201':
          description: The node is a member.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AddedNode'
              example:
                added: n4
                index: 4713
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/NodeInUse'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/nodes/{id}:
    delete:
      tags: [Cluster]
      operationId: deleteClusterNode
      x-permission: admin
      summary: Take a node out of the cluster
      description: |
        The node takes no part any more: it neither votes nor counts. This may be any node, also the leader, and also one that
        is dead for good. It is refused if too few of the remaining nodes can be reached to decide anything. With TLS between
        the nodes, its certificate is refused from then on. To let the machine join again, stop its process, delete its
        files, and give it a new certificate or join token, or add it with `POST /v1/cluster/nodes`.
      parameters:
        - name: id
          in: path
          required: true
          description: The node's id.
          schema:
            type: string
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The node is out.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RemovedNode'
              example:
                removed: n3
                index: 4712
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/identity:
    get:
      tags: [Cluster]
      operationId: getClusterIdentity
      x-permission: none
      security: []
      summary: Which cluster does this server belong to?
      description: |
        Before you send a login to a URL that you have learned from `GET /v1/cluster`, check that it responds with the same
        identity as the server that named it. The response needs no leader, so it also tells a busy node from a silent one.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The identity.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterIdentity'
              example:
                cluster_id: 4f1d7c0e8b2a
                branch: 0
        '400':
          $ref: '#/components/responses/BadRequest'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/ca:
    get:
      tags: [Cluster]
      operationId: getClusterCa
      x-permission: none
      security: []
      summary: Get the certificate of the cluster's CA
      description: |
        Compare its fingerprint with one that you got another way, such as in a join token, before you trust it. A node
        without `--ca-key` responds with 404.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The certificate.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterCa'
              example:
                certificate: "-----BEGIN CERTIFICATE-----\nMIIB...\n-----END CERTIFICATE-----\n"
                fingerprint: 83994d773549f667e62315c09fe0f8dd12d2152786cfac970bcf1510bebc82dc
        '400':
          $ref: '#/components/responses/BadRequest'
        '404':
          $ref: '#/components/responses/NotFound'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/join-tokens:
    post:
      tags: [Cluster]
      operationId: postJoinToken
      x-permission: admin
      summary: Create a token with which one machine can join
      description: |
        The token works once, and is shown only here. Its holder gets all data and the CA's key. `DELETE /v1/tokens/{id}`
        revokes it. A node without `--ca-key` responds with 404.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/JoinTokenRequest'
            example:
              replaces: n3
      responses:
        '201':
          description: The token.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/CreatedJoinToken'
              example:
                id: 35w5yr13wud4
                expires_ms: 1777642267000
                replaces: n3
                token: quorate-join_35w5yr13wud4_83994d77...
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/NodeInUse'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/join:
    post:
      tags: [Cluster]
      operationId: postClusterJoin
      x-permission: none
      security: []
      summary: Exchange a join token for a node's certificate
      description: |
        `quorate cluster join` sends this, once it has checked the server's CA. The node becomes a member when it connects
        to the peers with that certificate. A token that is unknown, used or expired gets 403. A retry with the same
        `attempt` and `public_key` succeeds until the token expires.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/JoinRequest'
      responses:
        '201':
          description: The cluster accepts this key for the node.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/JoinedNode'
              example:
                node: n3
                peers: ['10.0.0.1:7101', '10.0.0.2:7101']
                certificate: "-----BEGIN CERTIFICATE-----\nMIIB...\n-----END CERTIFICATE-----\n"
                ca_key: "-----BEGIN PRIVATE KEY-----\n...\n-----END PRIVATE KEY-----\n"
        '400':
          $ref: '#/components/responses/BadRequest'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          $ref: '#/components/responses/NodeInUse'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/cluster/verify:
    post:
      tags: [Cluster]
      operationId: postClusterVerify
      x-permission: database_admin
      summary: Compare the content of all nodes
      description: |
        Reads all content of every node as of one index, while writes go on, and compares it table by table. This reads
        everything, so give it time (`timeout_ms`) when there is much. That nodes differ, or that one could not be read, is
        a result and not an error: look at `equal`.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/VerifyRequest'
            example:
              timeout_ms: 60000
      responses:
        '200':
          description: The comparison.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/VerifyReport'
              example:
                equal: true
                index: 4712
                differences: []
                nodes:
                  - id: n1
                    digest: 0f343b0931126a20f133d67c2b018a3b
                    schema: 5be6128e18c267976142ea7d17be3111
                    tables:
                      account:
                        rows: 2
                        digest: 99aa06d3014798d86001c324468d497f
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/vacuum:
    get:
      tags: [Cluster]
      operationId: getVacuum
      x-permission: database_admin
      summary: Show how far VACUUM has come
      description: Reports on a `POST /v1/vacuum` that this server is working on.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The progress.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/VacuumProgress'
              example:
                running: true
                percent: 42
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '501':
          $ref: '#/components/responses/NotSupported'
        default:
          $ref: '#/components/responses/HttpError'
    post:
      tags: [Cluster]
      operationId: postVacuum
      x-permission: database_admin
      summary: Rebuild the database without its free pages
      description: |
        Runs `VACUUM` on all nodes, for up to six hours. Reads go on meanwhile. Other writes wait, and fail if their timeout
        ends first. If the client closes the connection before the new pages are being sent, nothing is changed.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/VacuumRequest'
            example:
              auto_vacuum: incremental
      responses:
        '200':
          description: The rebuilt database is committed.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/VacuumResult'
              example:
                index: 4712
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '409':
          $ref: '#/components/responses/MountConflict'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '422':
          $ref: '#/components/responses/SqlRefused'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/backup:
    get:
      tags: [Backup]
      operationId: getBackup
      x-permission: all_tables
      summary: The content as a file
      description: |
        Streams a copy of the whole database, as of one index, while writes go on: `Quorate-Index` says which. It is a plain
        database file of the storage engine, without anything of Quorate's own, so any program that reads SQLite reads it.
        The copy is that of a node of the process that is asked, which is made first, beside its database, and needs as much
        room on its disk. A body that ends without its last chunk was cut off and is no backup.
      parameters:
        - name: consistency
          in: query
          description: |
            `linearizable`: it has everything that was acknowledged before it was asked for. `local`: what the node has, which
            also works while no leader is known.
          schema:
            type: string
            enum: [linearizable, local]
            default: linearizable
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: The file.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
            Content-Disposition:
              description: Suggests a name for the file.
              schema:
                type: string
              example: attachment; filename="quorate-4711.db"
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/log:
    get:
      tags: [Backup]
      operationId: getLog
      x-permission: database_admin
      summary: List commits from the backup
      description: |
        Lists the commits of a database or a volume, oldest first, with the tables or files that they changed. Requires the
        continuous backup. Each line has a `type`:

        | type | fields |
        |---|---|
        | `range` | the indexes `from` and `to`, and `backup_begins`. It comes before all results |
        | `commit` | `index`, `time`, `writers`, `bytes`, and `text` for people. `tables` has counts of rows, in a volume with their `file`. `files` has up to 100 of `path` and `change`. `is_itemized` is false if `text` says more, such as a schema change. If the commit is part of a SQLite transaction without a journal, `transaction` has its `file`, and `from` and `to` of the writes between two pauses; with `limit`, `from` is null |
        | `progress` | `step`, `done`, and `total`, which is 0 if it is unknown |
        | `note` | `text`, which the user should read |
        | `end` | none |
        | `error` | `error`, a problem. It replaces `end` |
      parameters:
        - name: from
          in: query
          description: Begin after this index, or at this time of RFC 3339. By default, where the backup begins.
          schema:
            type: string
        - $ref: '#/components/parameters/DiffTo'
        - $ref: '#/components/parameters/DiffTable'
        - $ref: '#/components/parameters/DiffDeleted'
        - name: file
          in: query
          description: In a volume, only this file or directory.
          schema:
            type: string
        - name: limit
          in: query
          description: Only the last commits. For those before them, set `to` below the first index.
          schema:
            type: integer
            minimum: 1
            maximum: 1000
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: One JSON object on each line. The response is complete only if the last has the type `end`.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/x-ndjson:
              schema:
                type: string
              example: |
                {"type":"range","from":811,"to":812,"backup_begins":{"index":3,"time":"2026-04-24T08:00:00Z"}}
                {"type":"commit","index":812,"time":"2026-05-01T12:30:07.412Z","writers":["ada"],"bytes":310,"text":"account: 1 deleted","is_itemized":true,"tables":[{"name":"account","inserted":0,"changed":0,"deleted":1}],"files":[]}
                {"type":"end"}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '412':
          $ref: '#/components/responses/NoBackup'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/diff:
    get:
      tags: [Backup]
      operationId: getDiff
      x-permission: database_admin
      summary: Compare two points in time
      description: |
        Restores two states from the continuous backup, and compares their rows, or the files of a volume. The lines are
        those of `GET /v1/log`, with these in place of `commit`:

        | type | fields |
        |---|---|
        | `schema` | `kind`, `name`, and the SQL `before` and `after`, or null |
        | `table` | `name`, `columns`, `key`, and the counts `inserted`, `changed` and `deleted`. All come before the first row |
        | `row` | `table`, and the values `before` and `after`, or null. In a row of more than 8 MiB, a long value is `{"omitted_bytes":N}` |
        | `file` | `path`, `kind` (`file`, `directory`, `link`), `change` (`added`, `changed`, `deleted`, `metadata`), `bytes_before`, `bytes_after`, `is_sqlite` |
        | `sql` | `text`, the next chunk of the reversing script |
      parameters:
        - name: from
          in: query
          required: true
          description: The earlier point, as an index or a time of RFC 3339.
          schema:
            type: string
          example: '811'
        - $ref: '#/components/parameters/DiffTo'
        - $ref: '#/components/parameters/DiffTable'
        - $ref: '#/components/parameters/DiffDeleted'
        - name: file
          in: query
          description: In a volume, compare the rows of this SQLite file.
          schema:
            type: string
        - name: limit
          in: query
          description: The rows to send for each table; 20 if it is omitted. The counts include all.
          schema:
            type: integer
            minimum: 0
        - name: undo_sql
          in: query
          description: |
            Instead of rows, send SQL that puts back the earlier cells, rows and dropped tables, in all tables or in each
            `table`. It fires no trigger, and keeps later writes. A single commit of several transactions requires
            `table` or `deleted`.
          schema:
            type: boolean
            default: false
        - name: skip_conflicts
          in: query
          description: With `undo_sql`, the SQL reverses what has no conflict, and lists the rest.
          schema:
            type: boolean
            default: false
        - $ref: '#/components/parameters/Integers'
        - $ref: '#/components/parameters/RequestId'
      responses:
        '200':
          description: One JSON object on each line. The response is complete only if the last has the type `end`.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/x-ndjson:
              schema:
                type: string
              example: |
                {"type":"range","from":811,"to":812,"backup_begins":{"index":3,"time":"2026-04-24T08:00:00Z"}}
                {"type":"table","name":"account","columns":["id","owner"],"key":["id"],"inserted":0,"changed":0,"deleted":1}
                {"type":"row","table":"account","before":[3,"Alan"],"after":null}
                {"type":"end"}
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '404':
          $ref: '#/components/responses/NotFound'
        '412':
          $ref: '#/components/responses/NoBackup'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /v1/restore:
    post:
      tags: [Backup]
      operationId: postRestore
      x-permission: database_admin
      summary: Make a file the content of all nodes
      description: |
        Puts a database file of the storage engine, such as GET /v1/backup gives, in the place of everything that the
        database holds, on every node at the same index. The server stores and checks the file, and then sends it to all
        nodes through the replicated log. Until its last byte is there, nothing changes, and writes go on. What was written
        before the index of the answer and is not in the file is gone then. All nodes put the new content in place at the same
        time, for which they stop serving for about a second, or for as long as their disks take to copy the file. Nodes that
        are away do so when they are back. Requests that are under way at that moment may fail with `node_unavailable`.

        First, the present data is saved as the database `NAME.before-restore-TIME-ID`, which stays until an admin of the
        cluster deletes it. If that fails, as on a witness or a full disk, nothing is restored. The fork also gets the
        writes that arrive during the restore, unless this server fails before it responds. If it cannot get them, the
        response is 500 with the outcome `applied`, and names the file that has them.

        All Idempotency-Keys are forgotten, also those from before the backup. A request that is sent again runs again.

        The file is checked as a whole before it replaces anything. It is refused, and nothing changes, if it is damaged,
        or if it needs a collation, a function or a virtual table that this server does not have. Text in UTF-16 is converted.

        If the connection breaks before the answer, the restore has happened if a read shows it, and not otherwise.
      parameters:
        - $ref: '#/components/parameters/RequestId'
      requestBody:
        required: true
        description: The file. Its size is limited (1 TiB, unless the server is configured otherwise).
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: Every node that serves has the content of the file.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                type: object
                required: [index, bytes]
                properties:
                  index:
                    $ref: '#/components/schemas/Index'
                  bytes:
                    description: The size of the file.
                    type: integer
                    format: int64
                    minimum: 1
                  fork:
                    description: The name of the database that has the former data.
                    type: string
              example:
                index: 4812
                bytes: 1048576
                fork: shop.before-restore-20260501-123000Z-3f9a1c07
        '400':
          $ref: '#/components/responses/BadRequest'
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '413':
          $ref: '#/components/responses/TooLarge'
        '415':
          $ref: '#/components/responses/UnsupportedMediaType'
        '429':
          $ref: '#/components/responses/Overloaded'
        '500':
          $ref: '#/components/responses/ServerError'
        '501':
          $ref: '#/components/responses/NotSupported'
        '503':
          $ref: '#/components/responses/Unavailable'
        '507':
          $ref: '#/components/responses/DiskFull'
        default:
          $ref: '#/components/responses/HttpError'

  /healthz:
    get:
      tags: [Operation]
      operationId: getHealthz
      x-permission: none
      security: []
      summary: Is the process alive?
      description: Any answer says so. It is given whatever state the cluster is in.
      responses:
        '200':
          description: It is.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Liveness'
              example:
                status: ok
        default:
          $ref: '#/components/responses/HttpError'

  /readyz:
    get:
      tags: [Operation]
      operationId: getReadyz
      x-permission: none
      security: []
      summary: Should this process get requests?
      description: |
        Yes if this process has just made a linearizable read within a second, and has not been told to stop. Otherwise
        `detail` says why not. `health.can_read` of `GET /v1/cluster` is the same judgement.
      responses:
        '200':
          description: It should.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Readiness'
              example:
                status: ready
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /metrics:
    get:
      tags: [Operation]
      operationId: getMetrics
      x-permission: status
      summary: Numbers for Prometheus
      description: |
        In Prometheus' text format: requests by route, method and class of status with their durations, connections, bytes
        sent, transactions by what became of them, and of each data node of this process its term, indexes, lag, log and
        queue. `quorate_node_lag_entries` and `quorate_transactions_total{result="no_leader"}` are worth an alert.
        The leader's process adds the mounts. Only an admin of the cluster gets their names, and those of their databases.
      responses:
        '200':
          description: One sample on each line, with HELP and TYPE.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            text/plain:
              schema:
                type: string
              example: |
                # HELP quorate_node_lag_entries Decided entries that the node has not applied.
                # TYPE quorate_node_lag_entries gauge
                quorate_node_lag_entries{node="n1"} 0
        '401':
          $ref: '#/components/responses/Unauthenticated'
        '403':
          $ref: '#/components/responses/NotPermitted'
        '429':
          $ref: '#/components/responses/Overloaded'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/HttpError'

  /openapi.yaml:
    get:
      tags: [Operation]
      operationId: getOpenApi
      x-permission: none
      security: []
      summary: This document
      description: What generators and tools take. It needs no other file.
      responses:
        '200':
          description: The description of exactly the version that is running.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            application/yaml:
              schema:
                description: An OpenAPI document.
        default:
          $ref: '#/components/responses/HttpError'

  /docs:
    get:
      tags: [Operation]
      operationId: getDocs
      x-permission: none
      security: []
      summary: This document for people
      description: Open it in a browser. It loads nothing from other servers.
      responses:
        '200':
          description: A page that shows /openapi.yaml.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            text/html:
              schema:
                type: string
                description: A web page.
        default:
          $ref: '#/components/responses/HttpError'

  /docs/redoc.js:
    get:
      tags: [Operation]
      operationId: getDocsScript
      x-permission: none
      security: []
      summary: The script of the page /docs
      description: Redoc, compressed by gzip whatever `Accept-Encoding` says.
      responses:
        '200':
          description: The script.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            text/javascript:
              schema:
                type: string
                description: JavaScript.
        default:
          $ref: '#/components/responses/HttpError'

  /console:
    get:
      tags: [Operation]
      operationId: getConsole
      x-permission: none
      security: []
      summary: The web console
      description: |
        Open it in a browser: nodes, tables, SQL, users and backups. It uses this API with the rights of whoever logs in, and
        loads nothing from other servers.
      responses:
        '200':
          description: The page, compressed by gzip whatever `Accept-Encoding` says.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            text/html:
              schema:
                type: string
                description: A web page.
        '304':
          description: The browser has this version already.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        default:
          $ref: '#/components/responses/HttpError'

  /console/{file}:
    get:
      tags: [Operation]
      operationId: getConsoleFile
      x-permission: none
      security: []
      summary: A script or style sheet of the web console
      description: What the page /console loads.
      parameters:
        - name: file
          in: path
          required: true
          description: The file's name.
          schema:
            type: string
          example: app.js
      responses:
        '200':
          description: The file, compressed by gzip whatever `Accept-Encoding` says.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            text/javascript:
              schema:
                type: string
                description: JavaScript.
            text/css:
              schema:
                type: string
                description: A style sheet.
            text/html:
              schema:
                type: string
                description: The page itself.
        '304':
          description: The browser has this version already.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
        default:
          $ref: '#/components/responses/HttpError'

  /problems/{code}:
    get:
      tags: [Operation]
      operationId: getProblem
      x-permission: none
      security: []
      summary: What an error code means and what to do about it
      description: The `type` of every error leads here.
      parameters:
        - name: code
          in: path
          required: true
          description: The `code` of an error.
          schema:
            type: string
          example: version_conflict
      responses:
        '200':
          description: A text for people.
          headers:
            Quorate-Index:
              $ref: '#/components/headers/QuorateIndex'
            X-Request-Id:
              $ref: '#/components/headers/XRequestId'
          content:
            text/plain:
              schema:
                type: string
        '404':
          $ref: '#/components/responses/NotFound'
        default:
          $ref: '#/components/responses/HttpError'

components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: A token from POST /v1/tokens, or a JWT of the identity provider that --jwt-keys names.
    password:
      type: http
      scheme: basic
      description: A user's name and password.

  parameters:
    SettingName:
      name: name
      in: path
      required: true
      description: An option of `quorate serve`, without its dashes.
      schema:
        type: string
      example: statement-time-ms
    Disk:
      name: disk
      in: query
      description: Adds `disk_bytes` to each database.
      schema:
        type: boolean
    DatabaseName:
      name: name
      in: path
      required: true
      description: |
        The database's name: 1 to 128 letters, digits, `.`, `_` and `-`. It cannot be `.` or `..`, or end in `-wal`,
        `-shm` or `-journal`.
      schema:
        type: string
        pattern: '^[A-Za-z0-9_.-]{1,128}$'
      example: shop
    DatabaseId:
      name: id
      in: query
      description: |
        The database's `id`. If the name has passed to another database, the request gets 404 with the reason
        `unknown_database`.
      schema:
        type: string
    GrantDatabase:
      name: database
      in: path
      required: true
      description: The name of a database other than `main`.
      schema:
        type: string
        pattern: '^[A-Za-z0-9_.-]{1,128}$'
      example: shop
    UserName:
      name: name
      in: path
      required: true
      description: The user's name, 1 to 64 letters, digits, `-`, `_`, `.` and `@`.
      schema:
        type: string
        pattern: '^[A-Za-z0-9_.@-]{1,64}$'
      example: shop
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: |
        Makes a write happen once, however often it is sent. Choose a new one for each new request, such as a UUID: 1 to 255
        printable ASCII characters, as they are or in double quotes. Each user has keys of their own.

        As the request may have been sent before, an answer that only says that it cannot be served now has the outcome
        `unknown`. Send it again with the same key.
      schema:
        type: string
        pattern: '^([ -~]{1,255}|"[ -~]{1,255}")$'
      example: 5f2a8c1e-transfer
    Formulas:
      name: formulas
      in: query
      description: |
        For CSV. With `escape`, a text that a spreadsheet would run as a formula gets an apostrophe in front, and all
        values of its row get quotes, by which POST /v1/ingest knows to remove it. By default, values are exact.
      schema:
        type: string
        enum: [keep, escape]
        default: keep
    DiffTo:
      name: to
      in: query
      description: The later point, as an index or a time of RFC 3339. By default, now.
      schema:
        type: string
    DiffTable:
      name: table
      in: query
      description: Only these tables.
      schema:
        type: array
        items:
          type: string
    DiffDeleted:
      name: deleted
      in: query
      description: Only deleted rows and files.
      schema:
        type: boolean
        default: false
    Integers:
      name: integers
      in: query
      description: |
        `string` writes the integers of rows, and `last_insert_id`, as JSON strings, for clients whose numbers lose digits
        above 2^53.
      schema:
        type: string
        enum: [number, string]
        default: number
    TableName:
      name: table
      in: path
      required: true
      description: The table's name, percent-encoded. Case does not matter, as in SQL.
      schema:
        type: string
      example: account
    RowId:
      name: id
      in: path
      required: true
      description: |
        The row's primary key; its row id, where the table declares no key. The parts of a composite key stand in the
        order of the key, between commas. Each part is percent-encoded, so that a comma inside of one is `%2C` and a slash
        `%2F`; `text:42` is the text "42" where a column could hold the number as well, `text:` the empty text, and
        `base64:AAE%3D` a BLOB, all with a plain colon. `Location` has the id of a row in this form.
      schema:
        type: string
      example: '1'
    Conversions:
      name: conversions
      in: query
      description: |
        A value becomes its column's declared type exactly, or is refused, as `"N/A"` is for an INTEGER. `accept` passes
        such a value to the database as it is.
      schema:
        type: string
        enum: [refuse, accept]
        default: refuse
    IfMatch:
      name: If-Match
      in: header
      description: |
        The `ETag` that the client has read, or only the row's version in quotes: `"3"`. `*` stands for any version, but the
        row must exist. Without it, the answer is 428.
      schema:
        type: string
      example: '"3"'
    ReadConsistency:
      name: consistency
      in: query
      description: What the read must see.
      schema:
        $ref: '#/components/schemas/Consistency'
    MinIndex:
      name: min_index
      in: query
      description: |
        Wait until this index is applied on the node that is read; if that is not before the deadline, 503 `stale_read`.
      schema:
        type: integer
        format: int64
        minimum: 0
    WriteMode:
      name: mode
      in: query
      description: |
        Strengthens the cluster's mode for this write. Asking for a weaker one than the cluster's is refused (400).
      schema:
        $ref: '#/components/schemas/Mode'
    TimeoutMs:
      name: timeout_ms
      in: query
      description: The time for the whole request, in milliseconds. By default 10,000, unless the operator chose another.
      schema:
        type: integer
        minimum: 1
        maximum: 120000
    PagesTimeoutMs:
      name: timeout_ms
      in: query
      description: |
        The time for the whole request, in milliseconds. By default 10,000, unless the operator chose another. The server
        waits no longer than 120 s for a read, and an hour for a write.
      schema:
        type: integer
        minimum: 1
    AccessToken:
      name: access_token
      in: query
      description: |
        A token to log in with, for a browser's `EventSource`, which cannot send headers. Proxies may log URLs, so prefer
        the header `Authorization`.
      schema:
        type: string
    AsOf:
      name: as_of
      in: query
      description: |
        Read the table as it was at this index, or at this time (RFC 3339). Its history must reach back so far, and it must
        not have been redefined or restored since.
      schema:
        type: string
    Before:
      name: before
      in: query
      description: The `next_before` of the page before; without it, the newest.
      schema:
        type: string
    WebhookName:
      name: name
      in: path
      required: true
      description: The webhook's name, 1 to 64 letters, digits, `_`, `.` and `-`, beginning with a letter or a digit.
      schema:
        type: string
        pattern: '^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$'
      example: billing
    RequestId:
      name: X-Request-Id
      in: header
      description: |
        Names the request in the response and in errors. 1 to 128 visible ASCII characters; anything else is ignored and
        the server makes one of its own.
      schema:
        type: string

  headers:
    QuorateIndex:
      description: |
        The causal token. After a write, its index in the replicated log; after a read, the index that it saw; otherwise
        the highest index applied on any node of this process. Give it as `min_index` to a later read.
      required: true
      schema:
        $ref: '#/components/schemas/Index'
    XRequestId:
      description: The request's id, given by the client or made by the server.
      required: true
      schema:
        type: string
    ETag:
      description: |
        A digest of the row's content, after its version and a hyphen if it has an integer there.
      schema:
        type: string
      example: '"3-9f2c41d07be85a6613c0d4e27a9b5f18"'
    Location:
      description: The row's path. Absent when no path can name it, because its key holds NULL or an infinity.
      schema:
        type: string
      example: /v1/tables/account/rows/1
    WwwAuthenticate:
      description: How to log in.
      required: true
      schema:
        type: string
    RetryAfter:
      description: After how many seconds to try again.
      required: true
      schema:
        type: integer

  responses:
    Database:
      description: The database, as it is now.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/DatabaseInfo'
          example: {name: shop, id: 9f3c51d07be2a441, bytes: 1048576, max_bytes: 1073741824, created_at: '2026-01-31T09:30:00Z'}
    DatabaseExists:
      description: Another database has this name. The `reason` is `database_exists`. Nothing was changed.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    Grant:
      description: The user's permissions in the database, as they are now.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Grant'
          example: {role: write, tables: {invoices: read}}
    User:
      description: The user, as they are now.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/User'
          example:
            name: shop
            role: read
            tables: {orders: write, salaries: none}
            has_password: true
            etag: '"5d1e0c7a93b84f26a0c3e9d17b6f2845"'
            limits: {requests_per_second: 500, concurrent_requests: 0, statement_time_ms: 0}
    Removed:
      description: It is gone.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Removed'
          example: {removed: shop, index: 4712}
    Unauthenticated:
      description: |
        `unauthenticated`: users have to log in, and the request has no credentials or wrong ones. Nothing was run.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
        WWW-Authenticate:
          $ref: '#/components/headers/WwwAuthenticate'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    NotPermitted:
      description: |
        `not_permitted`: the user may not do this; `detail` says what is missing. Nothing was changed.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    QueryAnswer:
      description: The rows.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/QueryAnswer'
          examples:
            arrays:
              value:
                columns: [id, owner, balance]
                types: [INTEGER, TEXT, INTEGER]
                rows: [[1, Ada, 70], [2, Grace, 80]]
                truncated: false
                index: 4711
                node: n1
            objects:
              value:
                columns: [balance]
                types: [INTEGER]
                rows: [{balance: 70}]
                truncated: false
                index: 4711
                node: n2
        application/x-ndjson:
          schema:
            type: string
            description: One JSON value on each line; see Streams.
          example: |
            {"columns":["id","owner"],"types":["INTEGER","TEXT"],"node":"n1","index":4711}
            [1,"Ada"]
            [2,"Grace"]
            {"end":true,"rows":2,"truncated":false}
        text/csv:
          schema:
            type: string
            description: See Streams.
          example: "id,owner\r\n1,Ada\r\n2,Grace\r\n"
    BadRequest:
      description: |
        The request is not what the API takes: JSON, UTF-8, types, an unknown field or query parameter, a value out of its
        range, HTTP framing. Nothing was run. `detail` says what and where.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
          example:
            type: /problems/malformed_request
            title: Malformed request
            status: 400
            detail: /statements/0 has the unknown field "parms". Known are sql, params, expect_rows, allow_no_rows.
            code: malformed_request
            retryable: false
            outcome: not_applied
            statement: 0
            request_id: 8e4ed8494c507b9f
    NotFound:
      description: What the request names does not exist.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    Conflict:
      description: |
        `version_conflict`: an UPDATE or DELETE touched no row, so somebody else changed or removed it. Read it again and
        decide what to do. `row_count_mismatch`: `expect_rows` was not met. The whole transaction was rolled back.
        `precondition_failed` with the reason `database_owned`: an exclusive mount is the only writer.
        With `database_is_volume`, only `quorate run` writes.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
          example:
            type: /problems/version_conflict
            title: Version conflict
            status: 409
            detail: The UPDATE touched no row.
            code: version_conflict
            retryable: false
            outcome: not_applied
            statement: 0
            request_id: 8e4ed8494c507ba0
    MountConflict:
      description: |
        `precondition_failed`, and nothing was applied. The `reason` is `database_owned` if an exclusive mount is the only
        writer, or the sender no longer is. For pages, it is `pages_stale` if the database has changed since they were
        read, and `database_replaced` if it was restored. A volume gives `database_is_volume`.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    NotAVolume:
      description: |
        `precondition_failed` with the reason `not_a_volume`: the database is no volume, or another program has changed
        it. Nothing was applied.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    VolumeNotReady:
      description: |
        `precondition_failed` with the reason `not_a_volume`, or with `volume_not_ready` if the volume cannot be moved or
        restored like this.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    HistoryOrMount:
      description: |
        `precondition_failed`: a database cannot have both a history of rows and a mount that writes. Nothing was changed.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    HistoryOff:
      description: |
        `history_off`: the table has no history. An admin can switch it on with `PUT /v1/history`.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    HistoryGone:
      description: |
        `history_gone`: the history does not reach back that far. `oldest_index` is the oldest position that can be
        used.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    UserDiffers:
      description: '`user_exists`, or `precondition_failed`: the user is not as it was read. Nothing was changed.'
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    UndoRefused:
      description: |
        `undo_conflict`: rows have changed since the transaction, and `conflicts` names them. Without any, the transaction
        cannot be undone, or only in part, and `detail` says why. `history_off`: no table has a history. Nothing was changed.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    LiveResults:
      description: A stream of results.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        text/event-stream:
          schema:
            type: string
          x-event-schema:
            $ref: '#/components/schemas/LiveEvent'
          example: |
            data: {"type":"result","columns":["n"],"types":[""],"rows":[[2]],"truncated":false,"index":4711,"node":"n1"}
    NoBackup:
      description: '`precondition_failed`: the server has no continuous backup.'
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
          example:
            type: /problems/precondition_failed
            title: Version changed
            status: 412
            detail: Earlier states come from the continuous backup, which is not set up, or is paused.
            code: precondition_failed
            retryable: false
            outcome: not_applied
            request_id: 8e4ed8494c507ba3
    VersionDiffers:
      description: |
        `precondition_failed`: the row has another `ETag` than If-Match names, or it is there in spite of `If-None-Match: *`.
        `current_version` and `ETag` have the version as it was right after the refusal. Nothing was changed.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
        ETag:
          $ref: '#/components/headers/ETag'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
          example:
            type: /problems/precondition_failed
            title: Version changed
            status: 412
            detail: The row 1 of the table "account" has another version.
            code: precondition_failed
            retryable: false
            outcome: not_applied
            current_version: 3
            request_id: 8e4ed8494c507ba3
    VersionNeeded:
      description: '`precondition_required`: the header If-Match is missing. Nothing was changed.'
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
          example:
            type: /problems/precondition_required
            title: Version required
            status: 428
            detail: This needs the header If-Match with the ETag or the version that you have read.
            code: precondition_required
            retryable: false
            outcome: not_applied
            request_id: 8e4ed8494c507ba4
    RowRefused:
      description: |
        `not_a_table`: a view or virtual table, or one whose rows have no key. `constraint_failed`: UNIQUE, NOT NULL, CHECK
        or FOREIGN KEY. `sql_error`: what else the database refuses. `idempotency_key_reused`: the key stands for another
        request. Nothing was changed.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
          example:
            type: /problems/not_a_table
            title: Not a table with addressable rows
            status: 422
            detail: '"v" is a view. Read it with POST /v1/query, and change it with POST /v1/transactions.'
            code: not_a_table
            retryable: false
            outcome: not_applied
            request_id: 8e4ed8494c507ba5
    NodeInUse:
      description: |
        `identity_mismatch`: another process takes part in the cluster under this node's id.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    TooLarge:
      description: |
        `limit_exceeded`: the request passes a limit, which `detail` names. `result_too_large`: its result would.
        With the reason `database_full`, the write would make the database, or its kept results, larger than `max_bytes` allows.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    UnsupportedMediaType:
      description: The body must have a type that the operation lists, and no Content-Encoding. JSON must be in UTF-8.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    SqlRefused:
      description: |
        The database refuses the statement: `sql_error`, `parameter_mismatch`, `forbidden_sql`, `constraint_failed` or
        `statement_timeout`. The whole transaction was rolled back. `idempotency_key_reused`: the key stands for another
        request.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
          example:
            type: /problems/constraint_failed
            title: Constraint failed
            status: 422
            detail: 'UNIQUE constraint failed: account.id'
            code: constraint_failed
            retryable: false
            outcome: not_applied
            statement: 0
            request_id: 8e4ed8494c507ba1
    Overloaded:
      description: A queue or a memory limit is reached; `overloaded`. Nothing was run. Try again after `Retry-After`.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
        Retry-After:
          $ref: '#/components/headers/RetryAfter'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    ServerError:
      description: |
        The server failed: `internal`, `io_error`, `corrupt` or `replica_mismatch`. `outcome` says what is known of the
        transaction.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    NotSupported:
      description: |
        The server runs on a database that replicates itself, and `detail` names the tool that does this there
        (`not_supported`). For pages also: the database is `main`, which cannot be mounted.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    Unavailable:
      description: |
        Not now: `no_leader` (none was elected before the request's deadline), `node_unavailable` (`node` names it), `deadline_exceeded`, `leadership_lost`, `stale_read`,
        `quarantined`, `shutting_down` or `too_many_connections`. Try again after `Retry-After`, but mind `outcome`: when it
        is `unknown`, the transaction may have been applied.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
        Retry-After:
          $ref: '#/components/headers/RetryAfter'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
          example:
            type: /problems/no_leader
            title: No leader
            status: 503
            detail: No leader was found before the deadline.
            code: no_leader
            retryable: true
            outcome: not_applied
            request_id: 8e4ed8494c507ba2
    DiskFull:
      description: The disk is full; `disk_full`. Nothing was applied.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
    HttpError:
      description: |
        What any path can answer: 404 `not_found`, 405 `method_not_allowed` (with the header `Allow`), 408
        `request_timeout`, 414 `target_too_long`, 417 `expectation_failed`, 431 `header_too_large`, 503
        `too_many_connections`. Queries and feeds also: 406 `not_acceptable`; streams also: 426 `http_version`.
        A request that names a database also: `malformed_request` for a bad name, and `not_supported` on PostgreSQL.
      headers:
        Quorate-Index:
          $ref: '#/components/headers/QuorateIndex'
        X-Request-Id:
          $ref: '#/components/headers/XRequestId'
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'

  schemas:
    Index:
      type: integer
      format: int64
      minimum: 0
      description: A place in the replicated log.
    Mode:
      type: string
      enum: [quorum, dual_write]
      description: |
        `quorum`: a majority of the nodes must have a write, the others catch up. `dual_write`: every node must prepare
        it, else it happens on none. On PostgreSQL, `dual_write` is acknowledged once every standby has applied it, and
        refused while one is missing.
    Consistency:
      type: string
      enum: [local, leader, linearizable]
      default: linearizable
      description: |
        `linearizable`: sees everything that was acknowledged before the read began. `leader`: the data of the leader, without
        asking the others. Right after a change of leader it may lack the last writes, but none older than the election
        timeout (0.6 s unless configured). `local`: the data of one node, as it is.
    Shape:
      type: string
      enum: [arrays, objects]
      default: arrays
      description: |
        `objects` needs columns with different names; a result that names one twice is refused (400).

    Value:
      description: |
        An SQL value, in parameters and results alike:

        | SQL | JSON |
        |---|---|
        | NULL | `null` |
        | INTEGER | a number without point and exponent, exact in 64 bits with sign. Larger ones are refused. |
        | REAL | a number with a point or an exponent; `{"real":"Infinity"}` and `{"real":"-Infinity"}` |
        | TEXT | a string; `{"base64":"...","text":true}` when its bytes are not UTF-8 |
        | BLOB | `{"base64":"..."}`: standard alphabet, with padding |

        Parameters may also be `true` and `false`, which are the integers 1 and 0, and `{"integer":"9007199254740993"}`
        for clients whose numbers lose digits.

        The objects are `Base64Value`, `IntegerValue` and `RealValue`. This schema has no `type`, and neither have
        `Parameters`, `QueryRow` and `ExactInteger`, so that generated clients take and give the values of their own language.
      example: Ada
    LibsqlMessage:
      type: object
      description: As the protocol of libSQL defines it (Hrana over HTTP).
      additionalProperties: true
      example: {}
    Base64Value:
      type: object
      description: A BLOB, or TEXT that is not UTF-8.
      required: [base64]
      properties:
        base64:
          description: The bytes, in the standard alphabet and with padding.
          type: string
          format: byte
        text:
          type: boolean
          description: True for TEXT whose bytes are not UTF-8, else it is a BLOB.
      example:
        base64: AAECAw==
    IntegerValue:
      type: object
      description: An integer as a string, for clients whose numbers lose digits. Only in parameters.
      required: [integer]
      additionalProperties: false
      properties:
        integer:
          description: Its decimal digits. It must fit into a signed 64-bit integer.
          type: string
          pattern: '^-?[0-9]+$'
      example:
        integer: '9223372036854775807'
    RealValue:
      type: object
      description: A REAL that JSON has no number for.
      required: [real]
      properties:
        real:
          description: Its name.
          type: string
          enum: [Infinity, '-Infinity']
    Parameters:
      description: |
        Exactly one value for each placeholder of the statement, at most 32,766: an array for `?`, in their order; an object
        for `:name`, `@name` and `$name`, by name without the first character; null or absent for none.
      example: [30, 2]

    ParameterRow:
      description: |
        One value for each placeholder of the statement: an array for `?`, in their order; an object for `:name`, `@name` and
        `$name`, by name without the first character.
      example: [30, 2]

    Statement:
      type: object
      description: One SQL statement of a transaction.
      required: [sql]
      additionalProperties: false
      properties:
        sql:
          type: string
          minLength: 1
          maxLength: 1048576
          description: Exactly one SQL statement. It must not contain the character U+0000.
        params:
          $ref: '#/components/schemas/Parameters'
        params_batch:
          description: |
            Instead of `params`, many of them: the statement is run once with each, in their order. They all have the form of
            the first: arrays of one length, or objects with the same names. There is one result for all: `rows_affected`
            is the sum, `last_insert_id` that of the last, and `rows` are those of all, one after the other.
            `expect_rows` and `allow_no_rows` are for each run. An error says which list it was (`params_index`).
            Only for statements that read or change rows.
          type: array
          minItems: 1
          maxItems: 1000000
          items:
            $ref: '#/components/schemas/ParameterRow'
        expect_rows:
          type: integer
          format: int64
          minimum: 0
          description: The number of rows that the statement must affect; with another one, 409 `row_count_mismatch`.
        allow_no_rows:
          type: boolean
          description: True if an UPDATE, a DELETE or an upsert with a condition that touches no row is no conflict. False by default.
    TransactionRequest:
      type: object
      description: One transaction.
      required: [statements]
      additionalProperties: false
      properties:
        statements:
          description: They run in this order.
          type: array
          minItems: 1
          maxItems: 10000
          items:
            $ref: '#/components/schemas/Statement'
        mode:
          allOf:
            - $ref: '#/components/schemas/Mode'
          description: |
            Strengthens the cluster's mode for this transaction. Asking for a weaker one than the cluster's is refused
            (400).
        foreign_keys:
          description: |
            `check_at_end` is for rebuilding a table: foreign keys neither refuse nor change anything while the transaction
            runs, and every reference in the database is checked at its end. With `enforce`, the default, a table cannot
            be dropped if that would change rows of others.
          type: string
          enum: [enforce, check_at_end]
        timeout_ms:
          $ref: '#/components/schemas/Timeout'
    Timeout:
      type: integer
      minimum: 1
      maximum: 120000
      description: The time for the whole request, in milliseconds. By default 10,000, unless the operator chose another.
    ExactInteger:
      description: An integer of 64 bits; a number or, with `integers=string`, a string.
      example: 42
    StatementResult:
      type: object
      description: What one statement did.
      required: [rows_affected, last_insert_id]
      properties:
        rows_affected:
          type: integer
          format: int64
          description: |
            By INSERT, UPDATE or DELETE itself; what triggers and foreign keys changed further is not counted.
        last_insert_id:
          description: |
            The rowid that this transaction inserted last, up to and with this statement; 0 if there is none. A string with
            `integers=string`. As in SQLite itself, other writes to a virtual table may change it too.
          allOf:
            - $ref: '#/components/schemas/ExactInteger'
        columns:
          type: array
          description: Of a statement that gives back rows; absent otherwise.
          items:
            type: string
        rows:
          type: array
          description: Of a statement that gives back rows; absent otherwise.
          items:
            type: array
            items:
              $ref: '#/components/schemas/Value'
    IngestSummary:
      type: object
      description: What a complete upload has committed.
      required: [end, rows, transactions]
      properties:
        end:
          type: boolean
          description: Always true.
        rows:
          type: integer
          format: int64
          description: The number of rows.
        transactions:
          type: integer
          format: int64
          description: The number of transactions.
        ignored:
          type: integer
          format: int64
          description: How many rows a constraint or trigger left out.
        notes:
          type: array
          description: What was skipped or converted.
          items:
            type: string
        columns:
          type: array
          description: With `create=true`, the columns of the new table.
          items:
            type: string
    CsvPreview:
      type: object
      description: How the first 4 MiB of a CSV file are read.
      required: [encoding, separator, header_line, skipped, columns, rows, row_count, complete, notes]
      properties:
        encoding:
          type: string
          description: UTF-8, or what the Content-Type names.
        separator:
          type: string
          description: As for the parameter `separator`.
          enum: [comma, semicolon, tab, pipe]
        header_line:
          type: integer
          description: The line of the header; 0 if there is none.
        skipped:
          type: array
          description: The first 20 rows that are left out.
          items:
            type: object
            required: [line, reason]
            properties:
              line:
                type: integer
              reason:
                type: string
                enum: [title, empty, header]
        columns:
          type: array
          description: The columns that get values, in the order of the file.
          items:
            type: object
            required: [name, header, type]
            properties:
              name:
                type: string
                description: The name in the table.
              header:
                type: string
                description: The name in the file.
              type:
                type: string
                description: As an existing table declares it. For a new one, `INTEGER`, `REAL`, `TEXT` or `BLOB`.
        rows:
          type: array
          description: The first 20 rows. Each value is text or null; numbers have a decimal point and no thousands separators.
          items:
            type: array
            items:
              type: string
              nullable: true
        row_count:
          type: integer
          description: How many rows were examined.
        complete:
          type: boolean
          description: Whether those are all rows of the body.
        notes:
          type: array
          description: Sentences for people about what is skipped, converted or left as text.
          items:
            type: string
      example:
        encoding: UTF-8
        separator: semicolon
        header_line: 2
        skipped:
          - line: 1
            reason: title
        columns:
          - name: amount
            header: Amount
            type: REAL
        rows:
          - ['12.50']
        row_count: 1
        complete: true
        notes:
          - Skipped the title on line 1.
    TransactionReceipt:
      type: object
      description: A transaction that is decided and applied.
      required: [transaction_id, index, term, mode, results, nodes]
      properties:
        transaction_id:
          description: The id that the server gave it.
          type: string
        index:
          $ref: '#/components/schemas/Index'
        term:
          type: integer
          format: int64
          description: The leader's term in which it was committed.
        mode:
          $ref: '#/components/schemas/Mode'
        results:
          type: array
          description: One for each statement, in their order.
          items:
            $ref: '#/components/schemas/StatementResult'
        nodes:
          $ref: '#/components/schemas/TransactionNodes'
    InteractiveRequest:
      type: object
      description: One of several requests for the same transaction.
      additionalProperties: false
      properties:
        state:
          type: string
          description: What the last answer had; without it, a transaction begins.
        statements:
          type: array
          minItems: 1
          maxItems: 10000
          description: The next statements. Only a request that ends the transaction may have none.
          items:
            $ref: '#/components/schemas/Statement'
        foreign_keys:
          type: string
          enum: [enforce, check_at_end]
          description: As for other transactions. Only with the first statements.
        commit:
          type: boolean
          description: Whether the transaction ends with these statements.
        rollback:
          type: boolean
          description: Ends the transaction without its changes, so that other writes go on at once. Only with `state` alone.
        concurrent:
          type: boolean
          description: |
            Takes no write lock: nobody waits, and each request runs all statements again. Only with the first statements.
        timeout_ms:
          $ref: '#/components/schemas/Timeout'
    InteractiveAnswer:
      type: object
      description: The results of one request. After a commit, it also has everything that other transactions have.
      required: [results]
      properties:
        state:
          type: string
          description: To be sent with the next request. Missing after a commit or a rollback.
        results:
          type: array
          description: One for each statement of the request, in their order.
          items:
            $ref: '#/components/schemas/StatementResult'
        transaction_id:
          description: The id that the server gave it.
          type: string
        index:
          $ref: '#/components/schemas/Index'
        term:
          type: integer
          format: int64
          description: The leader's term in which it was committed.
        mode:
          $ref: '#/components/schemas/Mode'
        nodes:
          $ref: '#/components/schemas/TransactionNodes'
    TransactionNodes:
      type: object
      description: Which nodes had the transaction when the response was sent.
      required: [committed, pending]
      properties:
        committed:
          type: array
          description: |
            The nodes known to have the transaction: in their log, and with `dual_write` also in their database.
          items:
            type: string
        pending:
          type: array
          description: The nodes not known to have it yet. They catch up.
          items:
            type: string
    TransactionState:
      description: The outcome of a transaction that was sent with an Idempotency-Key.
      type: object
      required: [key, state]
      properties:
        key:
          type: string
          description: The Idempotency-Key.
        state:
          description: |
            `committed`: it was applied, and the other members describe the result. `aborted`: the leader refused it
            for the reason in `code` and `detail`, and nothing was applied; a retry with the same key runs it again.
            `in_doubt`: it is still being decided; ask again.
          type: string
          enum: [committed, aborted, in_doubt]
        transaction_id:
          type: string
          description: The id that the server gave it.
        index:
          $ref: '#/components/schemas/Index'
        term:
          type: integer
          format: int64
          minimum: 0
          description: The leader's term of office in which it was decided.
        mode:
          $ref: '#/components/schemas/Mode'
        results:
          type: array
          description: One for each statement, in their order.
          items:
            $ref: '#/components/schemas/StatementResult'
        nodes:
          $ref: '#/components/schemas/TransactionNodes'
        code:
          description: Why it was refused; `/problems/{code}` explains it.
          type: string
        detail:
          type: string
          description: What went wrong, for humans.

    QueryRequest:
      type: object
      description: One reading statement.
      required: [sql]
      additionalProperties: false
      properties:
        sql:
          type: string
          minLength: 1
          maxLength: 1048576
          description: Exactly one statement that only reads.
        params:
          $ref: '#/components/schemas/Parameters'
        consistency:
          $ref: '#/components/schemas/Consistency'
        min_index:
          type: integer
          format: int64
          minimum: 0
          description: |
            Wait until this index is applied on the node that is read; if that is not before the deadline, 503
            `stale_read`.
        max_rows:
          type: integer
          minimum: 1
          maximum: 100000
          description: |
            The most rows to return. If there are more, `truncated` is true. Without it, more than 100,000 rows are an
            error, unless the result is streamed.
        timeout_ms:
          $ref: '#/components/schemas/Timeout'
        shape:
          $ref: '#/components/schemas/Shape'
        node:
          type: string
          description: |
            The id of the node to read from. Only with the consistency `local`, which otherwise reads any node that is
            running, and the leader first. An unknown id is answered 404.
    QueryPart:
      type: object
      description: One of several reading statements.
      required: [sql]
      additionalProperties: false
      properties:
        sql:
          type: string
          minLength: 1
          maxLength: 1048576
          description: Exactly one statement that only reads.
        params:
          $ref: '#/components/schemas/Parameters'
        max_rows:
          type: integer
          minimum: 1
          maximum: 100000
          description: The most rows to return. If there are more, `truncated` is true. Without it, more than 100,000 are an error.
    QueryRow:
      description: An array of values or, with `shape=objects`, an object of values by column name.
      example: [1, Ada, 70]
    QueryAnswer:
      type: object
      description: The rows of a query.
      required: [columns, types, rows, truncated, index, node]
      properties:
        columns:
          description: Their names, in the order of the statement.
          type: array
          items:
            type: string
        types:
          type: array
          description: The declared type of each column, in upper case; empty for an expression.
          items:
            type: string
        rows:
          description: In the order of the statement.
          type: array
          items:
            $ref: '#/components/schemas/QueryRow'
        truncated:
          type: boolean
          description: True when there are more rows than `max_rows`.
        index:
          $ref: '#/components/schemas/Index'
        node:
          type: string
          description: The node whose content was read.
    QueriesRequest:
      type: object
      description: Several reading statements that see the same moment.
      required: [queries]
      additionalProperties: false
      properties:
        queries:
          type: array
          minItems: 1
          maxItems: 100
          description: The statements.
          items:
            $ref: '#/components/schemas/QueryPart'
        consistency:
          $ref: '#/components/schemas/Consistency'
        min_index:
          type: integer
          format: int64
          minimum: 0
          description: As for a single query.
        timeout_ms:
          $ref: '#/components/schemas/Timeout'
        shape:
          $ref: '#/components/schemas/Shape'
        node:
          type: string
          description: As for a single query.
    QueriesAnswer:
      type: object
      description: The rows of several statements.
      required: [results, index, node]
      properties:
        results:
          type: array
          description: One for each statement, in their order.
          items:
            $ref: '#/components/schemas/QueryPartResult'
        index:
          $ref: '#/components/schemas/Index'
        node:
          type: string
          description: The node whose content was read.
    QueryPartResult:
      type: object
      description: The rows of one of several statements.
      required: [columns, types, rows, truncated]
      properties:
        columns:
          description: Their names, in the order of the statement.
          type: array
          items:
            type: string
        types:
          type: array
          description: The declared type of each column, in upper case; empty for an expression.
          items:
            type: string
        rows:
          description: In the order of the statement.
          type: array
          items:
            $ref: '#/components/schemas/QueryRow'
        truncated:
          type: boolean
          description: True when there are more rows than `max_rows`.

    Table:
      type: object
      description: A table or view.
      required: [name, kind, without_rowid, versioned, columns]
      properties:
        name:
          type: string
          description: As it was created.
        kind:
          type: string
          enum: [table, view, virtual]
          description: '`virtual`: its rows are kept by a module, such as FTS5.'
        without_rowid:
          type: boolean
          description: True if it was created WITHOUT ROWID, so that its primary key is all it is found by.
        versioned:
          type: boolean
          description: True if it has a column `version` that the server increments.
        columns:
          type: array
          description: In their order; empty for a view whose tables are gone.
          items:
            $ref: '#/components/schemas/Column'
    Column:
      type: object
      description: A column of a table or view.
      required: [name, type, not_null, default, primary_key, generated, hidden]
      properties:
        name:
          type: string
          description: As it was created.
        type:
          type: string
          description: As declared; may be empty.
        not_null:
          type: boolean
          description: True if it was declared NOT NULL.
        default:
          type: string
          nullable: true
          description: The SQL text of its DEFAULT; null when it has none.
        primary_key:
          type: integer
          minimum: 0
          description: Its position in the primary key, from 1; 0 when it is no part of it.
        generated:
          type: boolean
          description: Computed from other columns; it cannot be given.
        hidden:
          type: boolean
          description: A column of a virtual table that rows do not show.
        references:
          $ref: '#/components/schemas/Reference'
    Reference:
      type: object
      description: What a foreign key of this column alone refers to; missing when there is none.
      required: [table, column]
      properties:
        table:
          type: string
          description: The table's name.
        column:
          type: string
          description: The column's name.
    RowsRequest:
      type: object
      description: Rows to write.
      required: [rows]
      additionalProperties: false
      properties:
        rows:
          type: array
          minItems: 1
          description: They may have different columns.
          items:
            $ref: '#/components/schemas/Row'
        if_exists:
          type: string
          enum: [fail, skip, update]
          description: |
            What to do with a row whose key exists: `fail` (the default), leave it as it is (`skip`), or set the columns that
            are sent and count up its version (`update`). With `update`, a `version` that is sent must be the stored one, and
            one above 1 creates no row. In each case the row must be one that could be inserted, so it needs
            every `NOT NULL` column that has no default. PATCH changes a row without them.
        key:
          type: array
          description: The columns that say whether a row exists; without them, the primary key. Others must be unique.
          items:
            type: string
        omit_rows:
          type: boolean
          description: Whether the answer has only their number, and not the rows as they were written.
    WrittenRows:
      type: object
      description: What was written.
      required: [rows_affected, index]
      properties:
        rows_affected:
          type: integer
          format: int64
          description: How many rows were inserted or updated.
        rows:
          type: array
          description: Those rows, in their order.
          items:
            $ref: '#/components/schemas/Row'
        index:
          $ref: '#/components/schemas/Index'
    Row:
      type: object
      description: |
        A row: its values by column. In a column declared as JSON, a value comes back as it was sent; on PostgreSQL, that
        holds for objects and arrays, and a string is JSON text. Of a table without a primary key, answers have the row id as well, under the name
        `rowid` (`_rowid_` or `oid`, where a column has taken that). In requests, a column that the table does not have is
        refused (400).
      additionalProperties:
        $ref: '#/components/schemas/Value'
    RowPage:
      type: object
      description: Some of a table's rows.
      required: [rows, next_cursor, index]
      properties:
        rows:
          type: array
          description: In the order of the primary key, or of the row id.
          maxItems: 1000
          items:
            $ref: '#/components/schemas/Row'
        next_cursor:
          type: string
          nullable: true
          description: Opaque. Where the next page begins; null when there is none.
        total:
          type: integer
          format: int64
          minimum: 0
          description: With `count=exact`, how many rows meet the filters, on all pages.
        index:
          $ref: '#/components/schemas/Index'

    Position:
      type: string
      description: Opaque, and the same on every node. As `after`, it continues exactly after its event. Other databases refuse it.
      example: 4711_5be0c7a1
    HistoryRequest:
      type: object
      description: The settings to change.
      additionalProperties: false
      properties:
        tables:
          type: array
          items:
            type: string
          description: The tables that have a history; empty with `all_tables`.
        all_tables:
          type: boolean
          description: Whether every table has one, also those created later.
        keep_seconds:
          type: integer
          format: int64
          minimum: 1
          description: For how long changes are kept.
        keep_bytes:
          type: integer
          format: int64
          minimum: 1024
          description: The most bytes to keep on each node. The oldest changes go first.
    History:
      type: object
      description: The settings of the history, and its size.
      required: [tables, all_tables, keep_seconds, keep_bytes, stored_bytes, oldest_index, index]
      properties:
        tables:
          type: array
          items:
            type: string
          description: The tables that have a history; empty with `all_tables`.
        all_tables:
          type: boolean
          description: Whether every table has one, also those created later.
        keep_seconds:
          type: integer
          format: int64
          minimum: 1
          description: For how long changes are kept.
        keep_bytes:
          type: integer
          format: int64
          minimum: 1024
          description: The most bytes to keep on each node. The oldest changes go first.
        stored_bytes:
          type: integer
          format: int64
          description: The size of the changes that are kept now.
        oldest_index:
          type: integer
          format: int64
          description: The oldest index after which changes are kept.
        index:
          $ref: '#/components/schemas/Index'
    Change:
      type: object
      description: What a transaction did to one row.
      required: [table, op, key, before, after]
      properties:
        table:
          type: string
          description: The table's name.
        op:
          type: string
          enum: [insert, update, delete]
          # If two enums share a name, oapi-codegen renames the constants of both, also those of earlier releases.
          x-enumNames: [OpInsert, OpUpdate, OpDelete]
          description: What happened to the row.
        key:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          description: The row's primary key, by column; `rowid` if the table has none.
        old_key:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          description: The key before, if an update changed it.
        before:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          nullable: true
          description: The row before; null for an insert. Virtual generated columns are left out.
        after:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          nullable: true
          description: The row afterwards; null for a delete.
    KeyedRow:
      type: object
      description: A current row with its key.
      required: [key, row]
      properties:
        key:
          $ref: '#/components/schemas/Row'
        row:
          $ref: '#/components/schemas/Row'
    ChangeEvent:
      type: object
      description: |
        An event of the change feed. Its `type` tells which members it has. Ignore types that you do not know.
      required: [type]
      properties:
        type:
          type: string
          description: |
            `transaction`: the `changes` of one transaction. `definition`: `table` was created, altered or dropped, so
            read it again. `restore`: the database was replaced, so read everything again. `rows`: some current `rows`
            of `table`. `progress`: nothing else has happened up to `position`. `error`: the last event of a stream that
            cannot go on.
        position:
          $ref: '#/components/schemas/Position'
        transaction_id:
          type: string
          description: The transaction's id, as in its receipt.
        index:
          $ref: '#/components/schemas/Index'
        time:
          type: string
          format: date-time
          description: When the leader ran it, by the leader's clock.
        user:
          type: string
          nullable: true
          description: Who sent it, if anybody was logged in.
        changes:
          type: array
          items:
            $ref: '#/components/schemas/Change'
          description: Of `transaction`, those that pass the filters and that you may read.
        table:
          type: string
          description: Of `definition` and `rows`, the table's name.
        sql:
          type: string
          nullable: true
          description: Of `definition`, the table's CREATE statement; null if it was dropped, or its history was switched off.
        rows:
          type: array
          items:
            $ref: '#/components/schemas/KeyedRow'
          description: Of `rows`, some of the rows at `index`.
        first:
          type: boolean
          description: Of `rows`, true if these are the first of the table, so that you forget those that you have.
        title:
          type: string
          description: Of `error`, as in `Problem`.
        status:
          type: integer
          description: Of `error`, as in `Problem`.
        detail:
          type: string
          description: Of `error`, what went wrong, for humans.
        code:
          type: string
          description: Of `error`, one of the codes of `Problem`.
        reason:
          type: string
          description: Of `error`, as in `Problem`. It is `unknown_database` if the database has been deleted.
        retryable:
          type: boolean
          description: Of `error`, whether to connect again.
        outcome:
          type: string
          description: Of `error`, as in `Problem`.
        request_id:
          type: string
          description: Of `error`, the header `X-Request-Id` of the response.
        oldest_index:
          type: integer
          format: int64
          description: Of the error `history_gone`, the oldest position that can be used.
    ChangePage:
      type: object
      description: Some events of the change feed.
      required: [events, next, has_more, index]
      properties:
        events:
          type: array
          items:
            $ref: '#/components/schemas/ChangeEvent'
          description: In the order of their commits.
        next:
          $ref: '#/components/schemas/Position'
        has_more:
          type: boolean
          description: True if there is more after `next` already.
        index:
          $ref: '#/components/schemas/Index'
    LiveEvent:
      type: object
      description: An event of a live query. Its `type` tells which members it has. Ignore types that you do not know.
      required: [type]
      properties:
        type:
          type: string
          description: |
            `result`: the members of `QueryAnswer`. `progress`: the result is still the same at `index`. `error`: the
            last event of a stream that cannot go on.
        columns:
          type: array
          items:
            type: string
          description: Of `result`, their names.
        types:
          type: array
          items:
            type: string
          description: Of `result`, the declared type of each column.
        rows:
          type: array
          items:
            $ref: '#/components/schemas/QueryRow'
          description: Of `result`, all rows.
        truncated:
          type: boolean
          description: Of `result`, true when there are more rows than `max_rows`.
        index:
          $ref: '#/components/schemas/Index'
        position:
          $ref: '#/components/schemas/Position'
        node:
          type: string
          description: The node whose content was read.
        title:
          type: string
          description: Of `error`, as in `Problem`.
        status:
          type: integer
          description: Of `error`, as in `Problem`.
        detail:
          type: string
          description: Of `error`, what went wrong, for humans.
        code:
          type: string
          description: Of `error`, one of the codes of `Problem`.
        reason:
          type: string
          description: Of `error`, as in `Problem`. It is `unknown_database` if the database has been deleted.
        retryable:
          type: boolean
          description: Of `error`, whether to connect again.
        outcome:
          type: string
          description: Of `error`, as in `Problem`.
        request_id:
          type: string
          description: Of `error`, the header `X-Request-Id` of the response.
        results:
          type: array
          items:
            $ref: '#/components/schemas/QueryPartResult'
          description: |
            Of `result`, if the request had `queries`: one for each, in place of the members above.
    TableChanges:
      type: object
      description: How many rows of a table a transaction changed.
      required: [table, inserted, updated, deleted]
      properties:
        table:
          type: string
          description: The table's name.
        inserted:
          type: integer
          format: int64
          description: The rows that it inserted.
        updated:
          type: integer
          format: int64
          description: The rows that it updated.
        deleted:
          type: integer
          format: int64
          description: The rows that it deleted.
        redefined:
          type: boolean
          description: In the timeline, whether it created, altered or dropped the table.
    TimelineEntry:
      type: object
      description: A transaction in the history, or a restore.
      required: [position, index, time, tables]
      properties:
        position:
          $ref: '#/components/schemas/Position'
        transaction_id:
          type: string
          description: The transaction's id, as in its receipt.
        index:
          $ref: '#/components/schemas/Index'
        time:
          type: string
          format: date-time
          description: When the leader ran it, by the leader's clock.
        user:
          type: string
          nullable: true
          description: Who sent it, if anybody was logged in.
        restore:
          type: boolean
          description: True if the whole database was replaced here.
        tables:
          type: array
          items:
            $ref: '#/components/schemas/TableChanges'
          description: The tables that it changed and that you may read.
        unrecorded_tables:
          type: array
          items:
            type: string
          description: Tables without a history that it also changed.
    Timeline:
      type: object
      description: Some transactions in the history.
      required: [transactions, next_before, index]
      properties:
        transactions:
          type: array
          items:
            $ref: '#/components/schemas/TimelineEntry'
          description: Newest first.
        next_before:
          type: string
          nullable: true
          description: Where the next page begins; null when there is none.
        index:
          $ref: '#/components/schemas/Index'
        withheld_through:
          type: integer
          format: int64
          description: |
            Only if you may not see the past of the table that had this name until this index: it was dropped, built anew
            or renamed.
    RowVersion:
      type: object
      description: A change of one row, with its transaction.
      required: [position, transaction_id, index, time, table, op, key, before, after]
      properties:
        position:
          $ref: '#/components/schemas/Position'
        transaction_id:
          type: string
          description: The transaction's id, as in its receipt.
        index:
          $ref: '#/components/schemas/Index'
        time:
          type: string
          format: date-time
          description: When the leader ran it, by the leader's clock.
        user:
          type: string
          nullable: true
          description: Who sent it, if anybody was logged in.
        table:
          type: string
          description: The table's name.
        op:
          type: string
          enum: [insert, update, delete]
          x-enumNames: [OpInsert, OpUpdate, OpDelete]
          description: What happened to the row.
        key:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          description: The row's primary key, by column; `rowid` if the table has none.
        old_key:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          description: The key before, if an update changed it.
        before:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          nullable: true
          description: The row before; null for an insert. Virtual generated columns are left out.
        after:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          nullable: true
          description: The row afterwards; null for a delete.
    RowVersions:
      type: object
      description: Some changes of one row.
      required: [versions, next_before, index]
      properties:
        versions:
          type: array
          items:
            $ref: '#/components/schemas/RowVersion'
          description: Newest first.
        next_before:
          type: string
          nullable: true
          description: Where the next page begins; null when there is none.
        index:
          $ref: '#/components/schemas/Index'
        withheld_through:
          type: integer
          format: int64
          description: |
            Only if you may not see the past of the table that had this name until this index: it was dropped, built anew
            or renamed.
    UndoRequest:
      type: object
      description: The transaction to undo.
      required: [transaction_id]
      additionalProperties: false
      properties:
        transaction_id:
          type: string
          description: Its id, from its receipt, the timeline or the feed.
        index:
          type: integer
          format: int64
          minimum: 0
          description: Its index, if you know it, so that it is found without a search.
        dry_run:
          type: boolean
          description: Change nothing, and tell what would happen.
        skip_conflicts:
          type: boolean
          description: Leave the rows that have changed since as they are, and restore the others.
        trust_keys:
          type: boolean
          description: Where it is uncertain which row a reference meant, take the row that has the key.
        timeout_ms:
          $ref: '#/components/schemas/Timeout'
    UndoneTransaction:
      type: object
      description: The transaction that is undone.
      required: [transaction_id, index, time]
      properties:
        transaction_id:
          type: string
          description: The transaction's id, as in its receipt.
        index:
          $ref: '#/components/schemas/Index'
        time:
          type: string
          format: date-time
          description: When the leader ran it, by the leader's clock.
        user:
          type: string
          nullable: true
          description: Who sent it, if anybody was logged in.
    UndoConflict:
      type: object
      description: A row that cannot be put back.
      required: [table, key, reason, detail]
      properties:
        table:
          type: string
          description: The table's name.
        key:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Value'
          description: The row's primary key, by column; `rowid` if the table has none.
        reason:
          type: string
          description: |
            Why not, for programs: `changed`, `gone`, `key_taken`, `unique_taken`, `parent_missing`, `parent_replaced`,
            `referenced`, `uncertain` or `constraint`.
        detail:
          type: string
          description: Why not, for humans.
    UndoResult:
      type: object
      description: What an undo changed, or would change.
      required: [transaction_id, index, dry_run, undone, tables, changes, changes_total, conflicts, conflicts_total, unrecorded_tables]
      properties:
        transaction_id:
          type: string
          nullable: true
          description: The id of the new transaction, which can be undone in turn; null if there is none.
        index:
          $ref: '#/components/schemas/Index'
        dry_run:
          type: boolean
          description: True if this is only a preview.
        undone:
          $ref: '#/components/schemas/UndoneTransaction'
        tables:
          type: array
          items:
            $ref: '#/components/schemas/TableChanges'
          description: How many rows the undo changes.
        changes:
          type: array
          items:
            $ref: '#/components/schemas/Change'
          description: The first changes that the undo makes.
        changes_total:
          type: integer
          format: int64
          description: How many it makes in all.
        conflicts:
          type: array
          items:
            $ref: '#/components/schemas/UndoConflict'
          description: The first rows that it leaves as they are.
        conflicts_total:
          type: integer
          format: int64
          description: How many it leaves in all.
        unrecorded_tables:
          type: array
          items:
            type: string
          description: |
            Tables without a history that the transaction also changed, and the virtual tables among `stale_tables`. They
            stay as they are.
        stale_tables:
          type: array
          items:
            type: string
          description: Tables that triggers feed from the changed ones, and that the undo may leave out of date.
        unverified_tables:
          type: array
          items:
            type: string
          description: |
            Tables whose rows the undo has told by their keys alone. If a key was reused, a reference may mean another
            row now.
    WebhookRequest:
      type: object
      description: Where to post which changes.
      required: [url]
      additionalProperties: false
      properties:
        url:
          type: string
          description: Where to post them.
        tables:
          type: array
          items:
            type: string
          description: The tables; without it, all that have a history.
        secret:
          type: string
          description: The key of the signatures, `whsec_` and base64. Without it, a new webhook gets a random one.
        after:
          type: string
          description: The position to begin after, or `now`. Without it, a new webhook begins now.
        integers:
          type: string
          enum: [number, string]
          description: How messages write the integers of rows. By default as numbers.
        part_bytes:
          type: integer
          minimum: 1024
          maximum: 16777216
          description: The largest body of a message with several changes. A larger transaction comes in parts. Without it, a new webhook gets 65536.
    Webhook:
      type: object
      description: A receiver of the change feed.
      required: [name, url, tables, position, state]
      properties:
        name:
          type: string
          description: Its name.
        url:
          type: string
          description: Where changes are posted.
        tables:
          type: array
          items:
            type: string
          description: Its tables; empty for all that have a history.
        position:
          $ref: '#/components/schemas/Position'
        state:
          type: string
          enum: [delivering, retrying, stopped]
          description: How its deliveries go.
        last_error:
          type: string
          description: Why the last delivery failed.
        secret:
          type: string
          description: The key of the signatures; only when it was just created or set.
        index:
          $ref: '#/components/schemas/Index'
        integers:
          type: string
          enum: [number, string]
          description: How messages write the integers of rows. By default as numbers.
        part_bytes:
          type: integer
          description: The largest body of a message with several changes. A webhook that was stored without it has parts with up to 1 MiB of changes.
        failing_since:
          type: string
          format: date-time
          description: When its deliveries began to fail.
        attempts:
          type: integer
          description: How often the present message has been sent. Only the process that sends it knows.
    Webhooks:
      type: object
      description: All webhooks.
      required: [webhooks]
      properties:
        webhooks:
          type: array
          items:
            $ref: '#/components/schemas/Webhook'
          description: In the order of their names.
        index:
          $ref: '#/components/schemas/Index'
    ShapeMessage:
      type: object
      description: A message of Electric's protocol, with `headers` and, for a change, `key` and `value`.
      additionalProperties: true

    Role:
      type: string
      enum: [none, read, write, admin, database_admin]
      description: |
        A user whose own role is `database_admin` is an admin of `main`, but not of the cluster. In any other database, it means `admin`.

        What the user may do with all tables that `tables` does not name. `write` includes changing the schema, unless
        `tables` takes away a right. An `admin` may do everything in the database, such as restoring it. An admin of
        `main` is an admin of the cluster: they also manage users, nodes, webhooks and all other databases.
    UserLimits:
      type: object
      description: Limits of one user, counted by each process. 0 means no limit of their own.
      properties:
        requests_per_second:
          type: integer
          minimum: 0
          maximum: 4294967295
          description: Further requests get 429.
        concurrent_requests:
          type: integer
          minimum: 0
          maximum: 4294967295
          description: Requests in progress at the same time. Further ones get 429.
        statement_time_ms:
          type: integer
          minimum: 0
          maximum: 4294967295
          description: How long a query, or the statements of a transaction together, may run.
    TableRights:
      type: object
      description: |
        Rights to single tables, by name, instead of those of the role. They hold for everything that a statement reads
        or writes, also through views, triggers and foreign keys. A full-text table includes the tables it consists of.
      additionalProperties:
        type: string
        enum: [none, read, write]
    Grant:
      type: object
      description: What a user may do in one database other than `main`.
      required: [role]
      properties:
        role:
          $ref: '#/components/schemas/Role'
        tables:
          $ref: '#/components/schemas/TableRights'
    GrantRequest:
      type: object
      description: What is to change about a grant. A new one has the role `none` by default.
      minProperties: 1
      properties:
        role:
          $ref: '#/components/schemas/Role'
        tables:
          $ref: '#/components/schemas/TableRights'
    Grants:
      type: object
      description: |
        A user's permissions in databases other than `main`, by name. A response has this field only if the user has ever
        had one. A request without it leaves them as they are.
      additionalProperties:
        $ref: '#/components/schemas/Grant'
    User:
      type: object
      description: A user. `role` and `tables` are for the database `main`.
      required: [name, role, tables, has_password, limits, etag]
      properties:
        name:
          type: string
          description: The user's name.
        role:
          $ref: '#/components/schemas/Role'
        tables:
          $ref: '#/components/schemas/TableRights'
        databases:
          $ref: '#/components/schemas/Grants'
        has_password:
          type: boolean
          description: Whether the user can log in with a password.
        limits:
          $ref: '#/components/schemas/UserLimits'
        etag:
          type: string
          description: For `If-Match`. It changes with the user's permissions, limits and password.
    DatabaseInfo:
      type: object
      description: A database of the cluster.
      required: [name, id, bytes, max_bytes, created_at]
      properties:
        name:
          type: string
          description: Its routes are under `/db/NAME/`.
        id:
          type: string
          description: 16 hexadecimal digits. A database that takes the name of a deleted one has another id.
        bytes:
          type: integer
          format: int64
          minimum: 0
          description: Its size on the leader.
        disk_bytes:
          type: integer
          format: int64
          minimum: 0
          description: With `disk=true`, the size of its files on the leader, including the WAL, kept results and history.
        max_bytes:
          type: integer
          format: int64
          nullable: true
          description: Its size limit, or null.
        created_at:
          type: string
          format: date-time
          nullable: true
          description: When it was created; null for `main`.
        is_volume:
          type: boolean
          description: True for a volume, whose limit counts the bytes of its files. Absent otherwise.
    DatabasePage:
      type: object
      description: Some databases, by name.
      required: [databases, next]
      properties:
        databases:
          type: array
          description: The databases.
          items:
            $ref: '#/components/schemas/DatabaseInfo'
        next:
          type: string
          nullable: true
          description: The `after` of the next page; null on the last one.
    DatabaseRequest:
      type: object
      description: What a new database holds. Without `from`, it is empty.
      additionalProperties: false
      properties:
        from:
          type: string
          pattern: '^[A-Za-z0-9_.-]{1,128}$'
          description: The database to fork. With `at`, the one that had this name then, even if it has been deleted since.
        at:
          description: >-
            Fork `from` as it was at this index of the log (an integer), or at this time of RFC 3339 (a string). A time
            without a fraction includes all of its second.
        max_bytes:
          type: integer
          format: int64
          minimum: 1
          nullable: true
          description: The size limit. A write that would exceed it gets 413 with the reason `database_full`.
    DatabasePatch:
      type: object
      description: The settings of a database to change.
      additionalProperties: false
      properties:
        max_bytes:
          type: integer
          format: int64
          minimum: 1
          nullable: true
          description: The size limit; null removes it.
    Ownership:
      type: object
      description: The exclusive mount that owns a database.
      required: [is_owned]
      properties:
        is_owned:
          type: boolean
          description: If false, the other fields are absent.
        host:
          type: string
          description: The mount's host.
        directory:
          type: string
          description: Its mount point. Absent if the leader has no recent report from it.
        has_lease:
          type: boolean
          description: False once it has been silent for longer than its lease.
    OwnerRequest:
      type: object
      description: The mount that is to own a database.
      required: [mount, lease_ms]
      additionalProperties: false
      properties:
        mount:
          type: string
          pattern: '^[0-9A-Fa-f]{16}$'
          description: Its id.
        host:
          type: string
          maxLength: 255
          description: Its host, which the errors of other writers name.
        lease_ms:
          type: integer
          minimum: 1
          maximum: 60000
          description: After this long without a report, it has stopped, and another mount may take the database.
    MountRequest:
      type: object
      description: What a mount reports about itself. Texts have at most 255 bytes, and no control characters.
      required: [mode]
      additionalProperties: false
      properties:
        host:
          type: string
          maxLength: 255
          description: Its host.
        directory:
          type: string
          maxLength: 255
          description: Its mount point.
        mode:
          type: string
          enum: [shared, read_only, exclusive, standby]
          description: How it uses its databases. A `standby` waits to become `exclusive`.
        databases:
          type: integer
          format: int64
          minimum: 0
          maximum: 4294967295
          description: How many databases it has fetched.
        lag_ms:
          type: integer
          format: int64
          minimum: 0
          maximum: 4294967295
          description: For how long a database that is being read has waited to be compared with the cluster's.
        locks:
          type: array
          maxItems: 16
          description: Databases whose write lock it holds.
          items:
            type: string
            pattern: '^[A-Za-z0-9_.-]{1,128}$'
        leaving:
          type: boolean
          description: It has stopped writing for good, so the leader forgets it.
        volume:
          type: string
          pattern: '^[0-9A-Fa-f]{16}$'
          description: For a host of a volume, that database's id, which is not 0. It is then listed with the volume.
        application:
          allOf:
            - $ref: '#/components/schemas/VolumeApplication'
          description: If it has `failures`, a host that is `leaving` still counts for the volume's health for a minute.
        is_cache_full:
          type: boolean
          description: The disk of the host's cache is full.
        address:
          type: string
          maxLength: 255
          description: The floating address that the host has while it owns its volume.
        problem:
          type: string
          maxLength: 600
          description: What is wrong with an owner's application, or why a standby could not run it. It has no control characters.
        exits:
          type: array
          maxItems: 3
          description: The latest exits of the application on this host that nobody had asked for.
          items:
            $ref: '#/components/schemas/ReportedExit'
        projects:
          type: array
          maxItems: 100
          description: The Compose projects of an owner, with at most 400 services in all.
          items:
            $ref: '#/components/schemas/VolumeProject'
    ReportedExit:
      type: object
      description: An exit, as its host reports it.
      additionalProperties: false
      properties:
        at_ms:
          type: integer
          format: int64
          minimum: 0
          maximum: 253402300799999
          description: When it happened, in milliseconds since 1970.
        exit_code:
          type: integer
          minimum: 0
          maximum: 255
          description: Its exit code.
        cause:
          type: string
          maxLength: 200
          description: What happened. It has no control characters.
    MountReceipt:
      type: object
      description: The response to a mount's report.
      required: [is_leader]
      properties:
        is_leader:
          type: boolean
          description: Whether the server that responds is the leader. If not, it has forwarded the report.
        accepts_projects:
          type: boolean
          description: Whether a report may have `projects`. A node of release 1.0 omits it.
    MountInfo:
      type: object
      description: A mount, as of its last report.
      required: [id, user, host, directory, mode, databases, lag_ms, locks, is_silent, silent_ms]
      properties:
        id:
          type: string
          description: Its id.
        user:
          type: string
          nullable: true
          description: Its user; null if nobody has to log in.
        host:
          type: string
          description: Its host.
        directory:
          type: string
          description: Its mount point.
        mode:
          type: string
          description: '`shared`, `read_only`, `exclusive` or `standby`.'
        databases:
          type: integer
          format: int64
          description: How many databases it has fetched.
        lag_ms:
          type: integer
          format: int64
          description: For how long a database that is being read has waited to be compared with the cluster's.
        locks:
          type: array
          description: Up to 16 databases whose write lock it holds.
          items:
            type: string
        is_silent:
          type: boolean
          description: It has not reported for 2 s. It then has no locks, and is left out once another starts in its place.
        silent_ms:
          type: integer
          format: int64
          description: The time since its last report.
    MountList:
      type: object
      description: The running mounts.
      required: [mounts]
      properties:
        mounts:
          type: array
          description: The mounts, by id.
          items:
            $ref: '#/components/schemas/MountInfo'
    VolumeHost:
      type: object
      nullable: true
      description: A host that runs `quorate run`. As an owner, it is null if there is none.
      required: [id, host, directory, lag_ms, is_silent]
      properties:
        id:
          type: string
          description: The id of its lease.
        host:
          type: string
          description: Its name.
        directory:
          type: string
          description: Where it shows the volume. Empty if the leader has not heard from it.
        lag_ms:
          type: integer
          format: int64
          description: The age of the oldest change that it may not have sent or fetched.
        is_silent:
          type: boolean
          description: Whether it has not reported for 2 s, or never to this leader.
        application:
          allOf:
            - $ref: '#/components/schemas/VolumeApplication'
          description: |
            Absent for a host without a command. A standby has it, in the state `none`, only while the application has kept
            failing there and has not worked anywhere since.
        address:
          type: string
          description: The floating address that it has while it is the owner. Absent if it has none.
        problem:
          type: string
          description: What is wrong with an owner's application, or why a standby could not run it. Absent if nothing is.
        projects:
          type: array
          description: The first 100 Compose projects of an owner. Absent if it has none.
          items:
            $ref: '#/components/schemas/VolumeProject'
    VolumeProject:
      type: object
      description: A Compose project in a volume.
      properties:
        name:
          type: string
          maxLength: 80
          description: Its name in Compose.
        path:
          type: string
          maxLength: 80
          description: Its directory, from the volume's top, which itself is `.`.
        state:
          type: string
          maxLength: 16
          description: '`starting`, `running`, `unhealthy`, `exited`, `finished` or `stopped`. Later releases may add states.'
        failures:
          type: integer
          format: int64
          minimum: 0
          maximum: 4294967295
          description: How often it has failed in a row on this host.
        problem:
          type: string
          maxLength: 300
          description: What is wrong with it. Absent if nothing is.
        sync:
          type: string
          maxLength: 16
          description: '`response` if only its packets wait for the cluster, or `commit` if its calls do. Absent unless its host holds packets.'
        sync_reason:
          type: string
          maxLength: 300
          description: Why its calls wait.
        services:
          type: array
          maxItems: 400
          description: Its services.
          items:
            $ref: '#/components/schemas/ProjectService'
    ProjectService:
      type: object
      description: A service of a Compose project.
      properties:
        name:
          type: string
          maxLength: 80
          description: Its name.
        state:
          type: string
          maxLength: 16
          description: As that of a project, or `paused`.
    VolumeApplication:
      type: object
      description: The command of a volume's owner.
      properties:
        state:
          type: string
          description: |
            `starting`, `running`, `unhealthy` or `exited`. With `--health`, it is `starting` until a check has passed.
            Later releases may add states.
        exit_code:
          type: integer
          minimum: 0
          maximum: 255
          description: Of its last failure.
        failures:
          type: integer
          format: int64
          minimum: 0
          maximum: 4294967295
          description: How often it has failed in a row on this host. A minute of work ends the series.
    VolumeInfo:
      type: object
      description: A volume. It has either `error` and `health`, or all other fields.
      required: [name, id]
      properties:
        name:
          type: string
          description: The name of its database.
        id:
          type: string
          description: The id of its database.
        error:
          type: string
          description: In a list, why this volume could not be read.
        files:
          type: integer
          format: int64
          description: Its files, directories and symbolic links.
        bytes:
          type: integer
          format: int64
          description: The size of its files.
        max_bytes:
          type: integer
          format: int64
          nullable: true
          description: The limit of `bytes`, or null.
        version:
          type: integer
          format: int64
          description: Counts its changes.
        is_importing:
          type: boolean
          description: Whether an import has begun and not ended.
        is_move_requested:
          type: boolean
          description: Whether its owner has been asked to leave it to a standby.
        owner:
          $ref: '#/components/schemas/VolumeHost'
        standbys:
          type: array
          items:
            $ref: '#/components/schemas/VolumeHost'
          description: Those that have reported within the last minute.
        health:
          allOf:
            - $ref: '#/components/schemas/Verdict'
          description: Whether its application serves. A volume without hosts is stopped, and passes.
        warnings:
          type: array
          items: {type: string}
          description: For people, what could stop it.
        exits:
          type: array
          description: Newest first, the last three of each host that runs, or has failed within the last minute.
          items:
            $ref: '#/components/schemas/VolumeExit'
        options:
          allOf:
            - $ref: '#/components/schemas/VolumeOptions'
          description: Absent unless a service has stored them.
    VolumeOptionsRequest:
      type: object
      description: The options with which a volume's hosts are to run.
      additionalProperties: false
      required: [arguments]
      properties:
        arguments:
          type: array
          minItems: 1
          items: {type: string}
          description: What follows `quorate run`.
        essentials:
          type: array
          items: {type: string}
          description: The options in which all hosts must agree. A standby that differs is not ready.
        working_directory:
          type: string
          description: That of the command. Empty if it does not matter.
    VolumeOptions:
      type: object
      description: The options with which a volume's hosts run.
      required: [arguments, essentials, working_directory]
      properties:
        arguments:
          type: array
          minItems: 1
          items: {type: string}
          description: What follows `quorate run`.
        essentials:
          type: array
          items: {type: string}
          description: The options in which all hosts must agree. A standby that differs is not ready.
        working_directory:
          type: string
          description: That of the command. Empty if it does not matter.
    ClusterEvents:
      type: object
      description: The cluster's latest events.
      required: [events]
      properties:
        events:
          type: array
          description: Newest first.
          items:
            $ref: '#/components/schemas/ClusterEvent'
    ClusterEvent:
      type: object
      description: Something that people should hear of.
      required: [id, time, kind, subject, message, is_pending]
      properties:
        id:
          type: integer
          format: int64
          description: It grows with each event.
        time:
          type: string
          format: date-time
          description: When the leader noted it.
        kind:
          type: string
          description: |
            `takeover`, `node_lost`, `node_back`, `standby_lost`, `standby_back`, `application_failing`,
            `application_back`, `backup_failing` or `backup_back`. Later releases may add others.
        subject:
          type: string
          description: A node, a volume, `VOLUME/PATH` for a Compose project, or `backup`.
        message:
          type: string
          description: For people.
        is_pending:
          type: boolean
          description: Whether `notify-url` has yet to get it.
    VolumeExit:
      type: object
      description: An end of the application that nobody had asked for, or a start that has failed.
      required: [time, host, exit_code, cause]
      properties:
        time:
          type: string
          description: When it happened, by the host's clock, as in RFC 3339.
        host:
          type: string
          description: Where it happened.
        directory:
          type: string
          description: Where that host shows the volume.
        exit_code:
          type: integer
          description: That of the command or the service. A start that has failed has 1.
        cause:
          type: string
          description: For people, what happened.
    VolumeFile:
      type: object
      description: A name in a directory of a volume.
      required: [name, type, bytes, modified_at]
      properties:
        name:
          type: string
          description: Its name.
        type:
          type: string
          description: '`file`, `directory` or `link`.'
        bytes:
          type: integer
          format: int64
          description: The size of a file; otherwise 0.
        modified_at:
          type: string
          description: When it was last written, as in RFC 3339.
        target:
          type: string
          description: Where a link leads.
    VolumeFiles:
      type: object
      description: Some of a directory's files.
      required: [files, next]
      properties:
        files:
          type: array
          items:
            $ref: '#/components/schemas/VolumeFile'
          description: The files, by name.
        next:
          type: string
          nullable: true
          description: The `after` of the next page, or null.
    VolumeMoveRequest:
      type: object
      description: Where a volume should go.
      additionalProperties: false
      properties:
        to:
          type: string
          pattern: '^[0-9A-Fa-f]{16}$'
          description: The `id` of a standby. Without it, any may take the volume.
    VolumeRestoreRequest:
      type: object
      description: The point to which a volume goes back.
      required: [at]
      additionalProperties: false
      properties:
        at:
          description: >-
            An index of the log (an integer), or a time of RFC 3339 (a string). A time without a fraction includes all of its
            second.
    RestoredVolume:
      type: object
      description: The result of a volume's restore.
      required: [index, fork]
      properties:
        index:
          type: integer
          format: int64
          description: The index at which the files were replaced.
        fork:
          type: string
          description: The new volume that has the files as they were before, with every acknowledged write.
    VolumePage:
      type: object
      description: Some of the volumes.
      required: [volumes, next]
      properties:
        volumes:
          type: array
          items:
            $ref: '#/components/schemas/VolumeInfo'
          description: The volumes, by name.
        next:
          type: string
          nullable: true
          description: The `after` of the next page, or null.
    Users:
      type: object
      description: All users.
      required: [users]
      properties:
        users:
          type: array
          description: The users, by name.
          items:
            $ref: '#/components/schemas/User'
    UserRequest:
      type: object
      description: What is to change about a user. A new one requires `role`.
      properties:
        role:
          $ref: '#/components/schemas/Role'
        tables:
          $ref: '#/components/schemas/TableRights'
        databases:
          $ref: '#/components/schemas/Grants'
        limits:
          $ref: '#/components/schemas/UserLimits'
        password:
          type: string
          minLength: 8
          maxLength: 1024
          description: Stored as an Argon2id hash. Without it, the user keeps the present one, or has none.
    PasswordRequest:
      type: object
      description: A user's new password.
      required: [password]
      properties:
        password:
          type: string
          minLength: 8
          maxLength: 1024
          description: Stored as an Argon2id hash.
    Token:
      type: object
      description: What is known about a token.
      required: [id, user, note, created_ms, expires_ms]
      properties:
        id:
          type: string
          description: Names the token.
        user:
          type: string
          description: The user for whom it acts.
        note:
          type: string
          description: What was written about it when it was created.
        created_ms:
          type: integer
          format: int64
          description: When it was created, in milliseconds of Unix time.
        expires_ms:
          type: integer
          format: int64
          nullable: true
          description: When it expires, in milliseconds of Unix time; null for never.
        database:
          type: string
          description: The only database that it is good for. Absent if it has no such limit.
    Tokens:
      type: object
      description: All tokens.
      required: [tokens]
      properties:
        tokens:
          type: array
          description: The tokens, by id.
          items:
            $ref: '#/components/schemas/Token'
        join_tokens:
          type: array
          description: The join tokens that are neither used nor expired, by id. Absent if there are none.
          items:
            $ref: '#/components/schemas/UnusedJoinToken'
    UnusedJoinToken:
      type: object
      description: A token with which one machine can still join.
      required: [id, expires_ms]
      properties:
        id:
          type: string
          description: '`DELETE /v1/tokens/{id}` revokes it.'
        expires_ms:
          type: integer
          format: int64
          description: When it expires, as Unix time in milliseconds.
        replaces:
          type: string
          description: The node whose place the new machine takes.
    TokenRequest:
      type: object
      description: The token to create.
      required: [user]
      properties:
        user:
          type: string
          description: The user for whom it acts.
        note:
          type: string
          maxLength: 200
          description: What it is for.
        expires_in_s:
          type: integer
          minimum: 1
          maximum: 4294967295
          description: After how many seconds it expires. Without this, never.
        database:
          type: string
          description: |
            The only database that it is good for. Without this, the token has all of its user's permissions.
    CreatedToken:
      type: object
      description: A new token.
      required: [id, user, note, created_ms, expires_ms, token]
      properties:
        id:
          type: string
          description: Names the token.
        user:
          type: string
          description: The user for whom it acts.
        note:
          type: string
          description: What was written about it.
        created_ms:
          type: integer
          format: int64
          description: When it was created, in milliseconds of Unix time.
        expires_ms:
          type: integer
          format: int64
          nullable: true
          description: When it expires, in milliseconds of Unix time; null for never.
        database:
          type: string
          description: The only database that it is good for. Absent if it has no such limit.
        token:
          type: string
          description: 'What to send as `Authorization: Bearer TOKEN`.'
    Removed:
      type: object
      description: What was removed.
      required: [removed, index]
      properties:
        removed:
          type: string
          description: Its name or id.
        index:
          $ref: '#/components/schemas/Index'
    ModeRequest:
      type: object
      description: The cluster's new mode.
      required: [mode]
      additionalProperties: false
      properties:
        mode:
          $ref: '#/components/schemas/Mode'
        timeout_ms:
          $ref: '#/components/schemas/Timeout'
    ModeAnswer:
      type: object
      description: The cluster's mode.
      required: [mode, index]
      properties:
        mode:
          $ref: '#/components/schemas/Mode'
        index:
          $ref: '#/components/schemas/Index'
    LeaderRequest:
      type: object
      description: The new leader.
      required: [node]
      additionalProperties: false
      properties:
        node:
          type: string
          description: The id of the new leader.
        timeout_ms:
          $ref: '#/components/schemas/Timeout'
    LeaderAnswer:
      type: object
      description: The leader.
      required: [leader]
      properties:
        leader:
          type: string
          description: The id of the leader.
    NodeRequest:
      type: object
      description: The new node.
      required: [node, peer]
      additionalProperties: false
      properties:
        node:
          type: string
          pattern: '^[A-Za-z0-9_.-]{1,64}$'
          description: The id of the new node, as given to its process with `--node-id`.
        peer:
          type: string
          description: HOST:PORT of its peer port.
        timeout_ms:
          $ref: '#/components/schemas/Timeout'
    AddedNode:
      type: object
      description: The node that has joined.
      required: [added, index]
      properties:
        added:
          type: string
          description: The node's id.
        index:
          $ref: '#/components/schemas/Index'
    RemovedNode:
      type: object
      description: The node that was removed.
      required: [removed, index]
      properties:
        removed:
          type: string
          description: The node's id.
        index:
          $ref: '#/components/schemas/Index'
    ClusterIdentity:
      type: object
      description: What all nodes of one cluster have in common.
      required: [cluster_id]
      properties:
        cluster_id:
          description: As in `GET /v1/cluster`.
          type: string
        branch:
          description: |
            Tells a cluster from one that runs on copies of its files. It is omitted if all nodes run in one process, and
            on PostgreSQL.
          type: integer
          format: int64
          minimum: 0
    ClusterCa:
      type: object
      description: The CA that certifies the nodes.
      required: [certificate, fingerprint]
      properties:
        certificate:
          type: string
          description: In PEM format.
        fingerprint:
          type: string
          description: The SHA-256 of the certificate, in hexadecimal digits.
    JoinTokenRequest:
      type: object
      description: The join token to create.
      additionalProperties: false
      properties:
        expires_in_s:
          type: integer
          minimum: 1
          maximum: 2592000
          description: After how many seconds it expires. By default, 3600.
        replaces:
          type: string
          description: The new machine takes the place and the id of this node, which must be down.
    CreatedJoinToken:
      type: object
      description: A new join token.
      required: [id, expires_ms, token]
      properties:
        id:
          type: string
          description: Names the token, also in the audit log.
        expires_ms:
          type: integer
          format: int64
          description: When it expires, as Unix time in milliseconds.
        replaces:
          type: string
          description: The node whose place the new machine takes.
        token:
          type: string
          description: For `quorate cluster join --token`. It contains the CA's fingerprint.
    JoinRequest:
      type: object
      description: A machine that wants to become a node.
      required: [token, attempt, public_key]
      additionalProperties: false
      properties:
        token:
          type: string
          description: The join token.
        attempt:
          type: string
          minLength: 20
          description: A random secret of this machine, with which it can retry.
        public_key:
          type: string
          description: The key to certify, in PEM format.
        hosts:
          type: array
          maxItems: 16
          description: The host names and IP addresses for the certificate.
          items:
            type: string
        node:
          type: string
          description: The node's id. By default, the first of n1, n2 and so on that no node has had.
        witness:
          type: boolean
          description: Whether the node will be a witness.
    JoinedNode:
      type: object
      description: What a new node needs to connect.
      required: [node, peers, certificate, ca_key]
      properties:
        node:
          type: string
          description: The node's id.
        peers:
          type: array
          description: The peer addresses of the members, for `--join`.
          items:
            type: string
        certificate:
          type: string
          description: The node's certificate, in PEM format.
        ca_key:
          type: string
          description: The CA's private key, in PEM format, with which the node renews its certificate.
        volumes:
          type: array
          items: {type: string}
          description: The volumes whose options the cluster stores.
    VacuumRequest:
      type: object
      description: What else to change while the database is rebuilt.
      additionalProperties: false
      properties:
        auto_vacuum:
          description: The new value of SQLite's `PRAGMA auto_vacuum`. Without it, the database keeps its own.
          type: string
          enum: [none, full, incremental]
          x-enumNames: [VacuumNone, VacuumFull, VacuumIncremental]

    VacuumResult:
      type: object
      description: A VACUUM that is committed.
      required: [index]
      properties:
        index:
          description: Its place in the log.
          type: integer
          format: int64
          minimum: 0

    VacuumProgress:
      type: object
      description: Whether this server is working on a VACUUM.
      required: [running]
      properties:
        running:
          description: Whether a `POST /v1/vacuum` waits for its response here.
          type: boolean
        percent:
          description: An estimate of how much is done. Only the leader's server has one.
          type: integer
          format: int32
          minimum: 0
          maximum: 99

    VerifyRequest:
      type: object
      description: How long the comparison may take.
      additionalProperties: false
      properties:
        timeout_ms:
          $ref: '#/components/schemas/Timeout'

    Cluster:
      type: object
      description: The cluster as one node sees it.
      required: [cluster_id, mode, term, commit_index, leader, source, nodes]
      properties:
        cluster_id:
          description: The id that all its databases carry.
          type: string
        mode:
          $ref: '#/components/schemas/Mode'
        term:
          description: The leader's term.
          type: integer
          format: int64
        commit_index:
          $ref: '#/components/schemas/Index'
        leader:
          type: string
          nullable: true
          description: The id of the leader; null if none is known.
        source:
          type: string
          description: |
            Whose view this is: the leader's or, while no leader responds, that of a node of the process you asked,
            which knows little about the others.
        nodes:
          description: All members.
          type: array
          items:
            $ref: '#/components/schemas/Node'
        health:
          $ref: '#/components/schemas/Health'
        backup:
          $ref: '#/components/schemas/BackupState'
        settings:
          $ref: '#/components/schemas/SettingsState'
    SettingsState:
      type: object
      description: Where the nodes disagree about settings, or cannot follow them.
      required: [backups_paused, differences, problems]
      properties:
        backups_paused:
          type: boolean
          description: The cluster was restored or recovered, and `backup-to` has not been set again.
        differences:
          type: array
          items:
            $ref: '#/components/schemas/SettingRemark'
          description: A node's own value differs from the cluster's, or, without one, from another data node's.
        problems:
          type: array
          items:
            $ref: '#/components/schemas/SettingRemark'
          description: A node cannot put a setting into effect, or has another directory for backups than the others.
    SettingRemark:
      type: object
      description: A remark about one setting on one node.
      required: [name, node, detail]
      properties:
        name:
          type: string
          description: The setting.
        node:
          type: string
          description: The node's id.
        detail:
          type: string
          description: A sentence for people.
    SettingList:
      type: object
      description: All settings.
      required: [settings]
      properties:
        settings:
          type: array
          items:
            $ref: '#/components/schemas/Setting'
          description: In the order of `quorate serve --help`.
    Setting:
      type: object
      description: A setting, and its values.
      required: [name, scope, group, description, value_name, list, file, common, default, value, overrides]
      properties:
        name:
          type: string
          description: The option, without its dashes.
        scope:
          type: string
          description: Either `cluster` or `node`. Only the former can be changed here.
        group:
          type: string
          description: Its heading in the reference.
        description:
          type: string
          description: What it means.
        value_name:
          type: string
          description: The form of a value, such as `MS`.
        list:
          type: boolean
          description: It accepts several values, one on each line.
        file:
          type: boolean
          description: It may name a file, which the nodes pass on. The value is then `secret:` and a digest.
        common:
          type: boolean
          description: It is one of the twenty settings that most installations need.
        default:
          type: string
          nullable: true
          description: The default, if it has one.
        value:
          type: string
          nullable: true
          description: The cluster's value, if it has one.
        overrides:
          type: array
          items:
            $ref: '#/components/schemas/SettingOverride'
          description: The nodes that have a value of their own.
        warnings:
          type: array
          items:
            type: string
          description: After a change, what to know about it, such as the nodes that keep another value.
    SettingOverride:
      type: object
      description: A node's own value.
      required: [node, value, source]
      properties:
        node:
          type: string
          description: The node's id.
        value:
          type: string
          description: The value, without any password.
        source:
          type: string
          description: The option, the variable, or the line of a file.
    SettingChange:
      type: object
      description: A new value.
      required: [value]
      additionalProperties: false
      properties:
        value:
          type: string
          description: As the option accepts it. A list has one item on each line. An integer or an array of strings works too.
        content:
          type: string
          description: The text of the file that `value` names. It is required for a file, unless `value` names a secret that the node has.
    Health:
      type: object
      description: How the process that you asked judges itself and its cluster.
      required: [can_read, can_commit, safe_to_stop]
      properties:
        can_read:
          allOf:
            - $ref: '#/components/schemas/Verdict'
          description: Whether this process answers a linearizable read within a second.
        can_commit:
          allOf:
            - $ref: '#/components/schemas/Verdict'
          description: Whether the cluster commits writes.
        safe_to_stop:
          allOf:
            - $ref: '#/components/schemas/Verdict'
          description: Whether the cluster would continue to read and commit without this process.
    Verdict:
      type: object
      description: The result of a health check.
      required: [ok]
      properties:
        ok:
          description: Whether the check has passed.
          type: boolean
        reason:
          description: |
            Why not: `stopping`, `node_unavailable`, `behind`, `no_leader`, `leader_silent`, `no_majority`,
            `node_required`, `last_copy`, `missing_link` or `disk_full`. For a volume: `unreadable`, `no_owner`,
            `owner_stalled`, `application_starting`, `application_unhealthy` or `application_failing`. Later releases may add reasons.
          type: string
        detail:
          description: The same for people.
          type: string
    BackupState:
      type: object
      description: The continuous backup. It is `failing` while a data node lacks `backup-to`, and with `backups_paused`. Absent if the cluster has none.
      required: [state, restore_check]
      properties:
        state:
          description: It is `late` if nothing fails, but ten rounds of `backup-every-ms`, and at least 5 s, are missing.
          type: string
          enum: [starting, up_to_date, late, failing]
        detail:
          description: Why it is failing.
          type: string
        index:
          $ref: '#/components/schemas/Index'
        complete_at:
          description: Everything that was written before this time is in the backup.
          type: string
          format: date-time
        databases:
          type: object
          description: Which databases can be restored. Absent while none is known to be.
          required: [index, unrestorable, unrestorable_count]
          properties:
            index: {type: integer, format: int64, description: All databases but the unrestorable ones restore up to this log entry.}
            unrestorable:
              type: array
              description: The names of up to 100 databases that need a new snapshot first.
              items: {type: string}
            unrestorable_count: {type: integer, description: The number of all such databases.}
        restore_check:
          $ref: '#/components/schemas/RestoreCheck'
    RestoreCheck:
      type: object
      description: The leader's last attempt to restore its backup.
      required: [state]
      properties:
        state:
          description: It is `none` until the first check has ended.
          type: string
          enum: [none, passed, failed]
          x-enumNames: [CheckNone, CheckPassed, CheckFailed]
        detail:
          description: Why it has failed.
          type: string
        index:
          $ref: '#/components/schemas/Index'
        passed_at:
          description: When a check last passed. It restored `index`.
          type: string
          format: date-time
    Node:
      type: object
      description: One node as the leader sees it.
      required: [id, role, preferred_leader, state, instance, out_of_dual_write, match_index, applied_index, lag]
      properties:
        id:
          description: Its name in the cluster.
          type: string
        role:
          type: string
          enum: [leader, follower, witness, learner]
          description: |
            A witness votes and keeps the log, but has no data. A learner receives
            everything and does not vote yet.
        preferred_leader:
          type: boolean
          description: It is elected first.
        state:
          type: string
          enum: [running, starting, catching_up, repairing, installing, failed, quarantined, removed, stopped, unreachable, unknown]
          description: |
            `running`: it has applied what was committed a second ago. `repairing`: its copy of some database is missing
            or not trusted, and it is re-syncing from the others. `installing`: it is installing a snapshot. `stopped`: also
            while it shuts down. `unknown`: only the leader knows.
        safe_to_stop:
          allOf:
            - $ref: '#/components/schemas/Verdict'
          description: Whether the cluster would continue to read and commit without this node. Absent on PostgreSQL.
        detail:
          type: string
          description: |
            Why it is not running. The leader says here if the copies of the nodes differ and no majority agrees: which
            nodes and tables differ, and at which index that was found.
        missing_links:
          type: array
          items: {type: string}
          description: The nodes that it cannot reach, although the leader reaches both. Absent if there are none.
        url:
          type: string
          description: Where its process serves clients, if that is another one.
        peer:
          type: string
          description: HOST:PORT of its peer port when it joined.
        instance:
          type: string
          description: Changes when a node loses its files and joins again.
        out_of_dual_write:
          type: boolean
          description: True while dual_write continues without it (`--dual-write-degrade`).
        engine:
          type: string
          description: Absent while the node has not reported.
        engine_version:
          type: string
          description: |
            Of the engine's library. While nodes run different versions, as in a rolling upgrade, statements that change
            the schema are refused with `node_unavailable`.
        version:
          type: string
          description: Its release of Quorate. Absent while the node has not reported, and for witnesses.
        match_index:
          allOf:
            - $ref: '#/components/schemas/Index'
          description: The last log entry that it is known to have.
        applied_index:
          allOf:
            - $ref: '#/components/schemas/Index'
          description: The last log entry that is in its database.
        lag:
          type: integer
          format: int64
          description: How many committed log entries it has not applied yet.
        digest:
          type: string
          description: A digest chained over all transactions it has applied. Nodes with equal digests at the same index have equal content.
        disk_free_bytes:
          type: integer
          format: int64
          description: Free space on its disk, if it is known.
        last_contact_ms:
          type: integer
          format: int64
          description: Since the leader last heard from it; absent for the leader itself.

    VerifyReport:
      type: object
      description: The comparison of all nodes.
      required: [equal, index, differences, nodes]
      properties:
        equal:
          type: boolean
          description: True when every node could be read and all content is equal.
        index:
          $ref: '#/components/schemas/Index'
        differences:
          type: array
          description: One sentence for each.
          items:
            type: string
        nodes:
          description: Each node that has content.
          type: array
          items:
            $ref: '#/components/schemas/VerifiedNode'
    VerifiedNode:
      type: object
      description: One node's content.
      required: [id]
      properties:
        id:
          description: The node.
          type: string
        not_compared:
          type: string
          description: Why this node's content could not be compared. The fields below are then absent.
        digest:
          type: string
          description: The chained digest of all transactions it has applied.
        schema:
          type: string
          description: The digest of its schema.
        tables:
          type: object
          description: The tables by name.
          additionalProperties:
            $ref: '#/components/schemas/VerifiedTable'
    VerifiedTable:
      type: object
      description: One table's content.
      required: [rows, digest]
      properties:
        rows:
          description: How many there are.
          type: integer
          format: int64
        digest:
          description: The digest of all its rows, whatever their order.
          type: string

    Liveness:
      type: object
      description: The process is alive.
      required: [status]
      properties:
        status:
          description: Always `ok`.
          type: string
          enum: [ok]
    Readiness:
      type: object
      description: The process takes requests.
      required: [status]
      properties:
        status:
          description: Always `ready`.
          type: string
          enum: [ready]

    Problem:
      type: object
      description: An error (RFC 9457).
      required: [type, title, status, detail, code, retryable, outcome, request_id]
      properties:
        type:
          type: string
          description: A page that explains the code.
          example: /problems/version_conflict
        title:
          description: A short name for the error, for humans.
          type: string
        status:
          description: The HTTP status.
          type: integer
        detail:
          type: string
          description: What went wrong, for humans.
        message:
          type: string
          description: On the paths of libSQL, the same as `detail`.
        error:
          type: string
          description: On the paths of libSQL, the same as `detail`.
        code:
          type: string
          description: The error code, for programs. The page behind `type` explains it.
          enum:
            - malformed_request
            - limit_exceeded
            - result_too_large
            - sql_error
            - parameter_mismatch
            - forbidden_sql
            - not_permitted
            - constraint_failed
            - version_conflict
            - row_count_mismatch
            - idempotency_key_reused
            - statement_timeout
            - overloaded
            - no_leader
            - node_unavailable
            - replica_mismatch
            - deadline_exceeded
            - leadership_lost
            - stale_read
            - disk_full
            - io_error
            - corrupt
            - identity_mismatch
            - quarantined
            - not_found
            - precondition_required
            - precondition_failed
            - version_column_missing
            - not_a_table
            - not_supported
            - shutting_down
            - internal
            - unauthenticated
            - method_not_allowed
            - not_acceptable
            - request_timeout
            - target_too_long
            - unsupported_media_type
            - expectation_failed
            - http_version
            - too_many_logins
            - header_too_large
            - too_many_connections
            - history_off
            - history_gone
            - undo_conflict
            - user_exists
        reason:
          type: string
          description: |
            Tells apart errors of one code, for programs. Absent if the code says all that is known. Later releases
            may add values. For SQL: `syntax`, `several_statements`, `no_statement`, `unknown_column`,
            `datatype_mismatch` and `read_only`. For databases: `unknown_database` (404), `database_exists` (409) and
            `database_full` (413). For mounts: `database_owned`, `database_replaced` and `pages_stale` (409). For volumes:
            `not_a_volume`, `database_is_volume` and `volume_not_ready` (409). These nine are
            explained at `/problems/REASON`. With `pages_interrupted` (503), retry a commit of pages from its first part.
            With `attempt_refused`, this request changed nothing, and only an earlier one with its key may have.
        retryable:
          type: boolean
          description: True when the same request may succeed later.
        outcome:
          type: string
          enum: [not_applied, applied, unknown]
          description: |
            Whether the transaction was applied. After `not_applied` it never will be; after `unknown` it may have
            been.
        statement:
          type: integer
          description: The position of the failing statement in its transaction, from 0.
        params_index:
          type: integer
          description: The position of the parameter list in `params_batch` that it failed with, from 0.
        constraint:
          type: string
          description: Of `constraint_failed`, the kind of constraint, if the database tells it.
          enum: [unique, not_null, check, foreign_key, trigger, type]
        table:
          type: string
          description: The table that the constraint belongs to, if the database tells it.
        columns:
          type: array
          description: The columns that the constraint is about, if the database tells them.
          items:
            type: string
        rows:
          type: integer
          format: int64
          description: For an upload, the number of rows committed. They remain.
        line:
          type: integer
          format: int64
          description: For a script or an upload, the line that failed, from 1, if there is one.
        node:
          type: string
          description: The node that caused the error, where one did.
        state:
          type: string
          description: For a transaction in several requests, the state to go on from. It includes the failure.
        current_version:
          description: |
            Of `precondition_failed`: the row's version as it was right after the refusal; null when it has none or is gone.
          allOf:
            - $ref: '#/components/schemas/Value'
        request_id:
          description: The header `X-Request-Id` of the response.
          type: string
        oldest_index:
          type: integer
          format: int64
          description: Of `history_gone`, the oldest position that can be used.
        conflicts:
          type: array
          items:
            $ref: '#/components/schemas/UndoConflict'
          description: Of `undo_conflict`, the first rows that have changed since.
        conflicts_total:
          type: integer
          format: int64
          description: Of `undo_conflict`, how many there are in all.
