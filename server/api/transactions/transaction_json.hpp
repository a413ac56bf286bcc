// Decodes the body of POST /v1/transactions and writes the response.
#pragma once

#include <chrono>
#include <span>
#include <string>

#include "base/json/json_writer.hpp"
#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/coordinator.hpp"
#include "protocol/sql/transaction.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {

struct TransactionRequest {
  Transaction transaction;
  std::chrono::milliseconds timeout;
};

// Tells read_json() which part of the body to read as rows of parameters.
JsonRowsMember transaction_rows(const CoreLimits& limits);

// Decodes a body that was read with transaction_rows(). Errors: malformed_request, limit_exceeded.
// Errors in a statement include its position. `taken` names a field that the caller handles itself.
Result<TransactionRequest> decode_transaction(JsonValue& body, const CoreLimits& limits,
                                              std::string_view taken = {});

// One request of several for the same transaction.
struct InteractiveRequest {
  // From an earlier answer; empty at the beginning.
  std::string state = {};
  std::vector<Statement> statements = {};
  bool checks_references_at_end = false;
  bool is_concurrent = false;
  bool commits = false;
  bool rolls_back = false;
  std::chrono::milliseconds timeout;
};
Result<InteractiveRequest> decode_interactive(JsonValue& body, const CoreLimits& limits);
// Appends {"state":"...","results":[...]}
void append_open_transaction(std::string& out, std::string_view state,
                             const std::vector<StatementResult>& results, IntegerStyle integers);

void append_receipt(std::string& out, const WriteReceipt& receipt, IntegerStyle integers);
// Appends {"index":7,"results":[...]}
void append_outcome(std::string& out, std::uint64_t index, std::span<const StatementResult> results,
                    IntegerStyle integers);

// Appends the outcome of the transaction with this key. Not for State::unknown.
void append_key_state(std::string& out, std::string_view key, const KeyState& state,
                      IntegerStyle integers);

}  // namespace quorate
