// Encodes statements and their parameters for messages (core/wire/wire_codec.hpp). Malformed input
// makes the Decoder fail.
#pragma once

#include <vector>

#include "core/data/bytes.hpp"
#include "core/data/transaction.hpp"

namespace quorate {

void put(Encoder& out, const Parameters& parameters);
Parameters get_parameters(Decoder& in);

void put(Encoder& out, const std::vector<Statement>& statements);
std::vector<Statement> get_statements(Decoder& in);

}  // namespace quorate
