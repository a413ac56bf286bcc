"""A connection to PostgreSQL that prepares statements in the protocol, and sends bytes as they are. psycopg2 does
neither, and a read through its PREPARE and EXECUTE costs a fifth more processor time."""

import ctypes

CONNECTION_OK, PGRES_COMMAND_OK, PGRES_TUPLES_OK = 0, 1, 2


class Handle(ctypes.c_void_p):
    """ctypes would turn a plain pointer into an int, and pass that back in 32 bits."""


LIBPQ = ctypes.CDLL("libpq.so.5")
LIBPQ.PQconnectdb.restype = LIBPQ.PQexec.restype = LIBPQ.PQprepare.restype = LIBPQ.PQexecPrepared.restype = Handle
LIBPQ.PQgetvalue.restype = LIBPQ.PQerrorMessage.restype = ctypes.c_char_p


class PostgresConnection:
    def __init__(self, url: str) -> None:
        self.handle, self.names = LIBPQ.PQconnectdb(url.encode()), {}
        if LIBPQ.PQstatus(self.handle) != CONNECTION_OK:
            raise RuntimeError(LIBPQ.PQerrorMessage(self.handle).decode())

    def run(self, sql: str, *values: int | bytes) -> int | None:
        """Returns the first value of the result, an integer. `values` are for ?1, ?2 and so on, and of one type."""
        if not values:
            return self.value_of(LIBPQ.PQexec(self.handle, sql.encode()))
        if sql not in self.names:
            self.names[sql] = b"s%d" % len(self.names)
            self.value_of(LIBPQ.PQprepare(self.handle, self.names[sql], sql.replace("?", "$").encode(), 0, None))
        count, sizes, formats = len(values), None, None
        if isinstance(values[0], bytes):
            sizes, formats = (ctypes.c_int * count)(*map(len, values)), (ctypes.c_int * count)(*[1] * count)
        else:
            values = [b"%d" % each for each in values]
        pointers = (ctypes.c_char_p * count)(*values)
        return self.value_of(LIBPQ.PQexecPrepared(self.handle, self.names[sql], count, pointers, sizes, formats, 0))

    def value_of(self, result: Handle) -> int | None:
        status = LIBPQ.PQresultStatus(result)
        text = LIBPQ.PQgetvalue(result, 0, 0) if status == PGRES_TUPLES_OK else None
        LIBPQ.PQclear(result)
        if status not in (PGRES_COMMAND_OK, PGRES_TUPLES_OK):
            raise RuntimeError(LIBPQ.PQerrorMessage(self.handle).decode())
        return int(text) if text else None

    def close(self) -> None:
        LIBPQ.PQfinish(self.handle)
