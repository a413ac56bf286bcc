"""Quorate, a replicated SQL database, from Python."""

from .client import Client
from .databases import Database
from .errors import ConstraintFailed, Error, UndoConflict, VersionConflict
from .history import Change, Event, KeyedRow, Undo
from .subscription import Subscription
from .values import Result, Row, Rows

__all__ = ["Change", "Client", "ConstraintFailed", "Database", "Error", "Event", "KeyedRow", "Result", "Row", "Rows",
           "Subscription", "Undo", "UndoConflict", "VersionConflict"]
