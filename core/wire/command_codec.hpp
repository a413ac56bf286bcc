// Encodes commands (core/commands/command.hpp). The format has no field for them: a command's name
// takes the place of a statement's SQL, and its arguments that of the parameters. The digests of
// requests under idempotency keys are stored, and are computed from these bytes.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "base/data/bytes.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// Writes the name and the arguments.
void put_command(Encoder& out, const Command& command);
// Never fails: what it cannot read becomes an UnreadableCommand.
std::shared_ptr<const Command> decode_command(std::string name, Parameters arguments);

// For error messages and hashes. The view lives as long as the command.
std::string_view command_name(const Command& command);
// Returns the size that limits count: that of the name, and size_of() each argument. Copies neither
// pages nor rows.
std::size_t command_bytes(const Command& command);

}  // namespace quorate
