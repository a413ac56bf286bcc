// Encodes statements and their parameters for messages (core/wire/wire_codec.hpp). Malformed input
// makes the Decoder fail.
//
// The format has no field for a StepKind. A release is a step without statements, so an opening
// must have some. A continuation begins with a statement that never gives the answer it claims, so
// a leader that knows nothing of steps refuses it, and cannot commit a part of a transaction. A
// series is marked in the same way, so that such a leader cannot take it for one transaction.
#pragma once

#include <vector>

#include "base/data/bytes.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

void put(Encoder& out, const Parameters& parameters);
Parameters get_parameters(Decoder& in);

void put(Encoder& out, const std::vector<Statement>& statements);
std::vector<Statement> get_statements(Decoder& in);

// Writes its statements, after the one that marks a continuation or a series. The digests of
// requests under idempotency keys are stored, and are computed from these bytes.
void put_statements(Encoder& out, const Transaction& transaction);
// Reverses that, once the statements and LockStep::id are read.
void decode_marks(Transaction& transaction);
// After that, turns the statements into the commands that they stand for (command_codec.hpp).
void decode_commands(Transaction& transaction);

}  // namespace quorate
