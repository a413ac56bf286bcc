// Values as PostgreSQL sends and takes them, in its text format.
#pragma once

#include <libpq-fe.h>

#include <string>

#include "base/data/value.hpp"

namespace quorate {

// Integers, REAL and DOUBLE PRECISION are numbers, BOOLEAN is 1 or 0, and BYTEA is bytes.
// Everything else is text as PostgreSQL writes it, and takes it again: also NUMERIC, because
// numbers in JSON have 15 digits for most clients.
Value value_of(const PGresult* result, int row, int column);

// The integer or boolean in the first row; 0 if it is NULL.
std::uint64_t number_at(const PGresult* row, int column);

// The type of a column in upper case, as in CREATE TABLE; empty for those made by extensions and
// users.
std::string type_name(Oid type);

// Returns the text to send for a number or a text. Not for NULL and BLOBs.
std::string to_postgres_text(const Value& value);

}  // namespace quorate
