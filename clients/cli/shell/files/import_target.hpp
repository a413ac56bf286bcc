// The table that .import fills, and what an earlier import has left in it. Blocks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "clients/cli/shell/files/import_journal.hpp"
#include "clients/cpp/api_client.hpp"
#include "common/csv/csv_layout.hpp"

namespace quorate {

struct ImportTarget {
  std::string table;
  // Empty if there is no such table.
  CsvTarget columns = {};
  bool is_view = false;
  // nullopt if they cannot be counted quickly, or say nothing about what was inserted.
  std::optional<std::uint64_t> rows = {};

  bool is_new() const { return columns.names.empty(); }
};

Result<ImportTarget> find_import_target(ApiClient& server, const std::string& table);

// Takes the response to the transaction that was sent last.
void note_commit(ImportState& state, const JsonTree& receipt, const ImportTarget& target);

// Returns the state to go on from: `earlier` if its rows are still in the table, and a new one if
// there are none. Error: precondition_failed, if the number of rows does not tell.
Result<ImportState> starting_state(ApiClient& server, const ImportTarget& target,
                                   std::optional<ImportState> earlier);

// Returns the error for an earlier import that cannot be continued without the user's decision.
std::unexpected<Error> cannot_continue(const ImportState& earlier, const std::string& why);

}  // namespace quorate
