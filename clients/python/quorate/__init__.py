"""Quorate, a replicated SQL database, from Python."""

from .client import Client
from .databases import Database
from .errors import ConstraintFailed, Error, PreconditionFailed, SerializationConflict, UndoConflict, VersionConflict
from .history import Change, Event, KeyedRow, Undo
from .subscription import Subscription
from .tables import StoredRow, Table, WrittenRows
from .transactions import Transaction
from .values import Result, Row, Rows

__all__ = ["Change", "Client", "ConstraintFailed", "Database", "Error", "Event", "KeyedRow", "PreconditionFailed",
           "Result", "Row", "Rows", "SerializationConflict", "StoredRow", "Subscription", "Table", "Transaction",
           "Undo", "UndoConflict", "VersionConflict", "WrittenRows"]
