#include "clients/cli/commands/undo_target.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <optional>

#include "base/util/whole_number.hpp"
#include "clients/cli/commands/undo_preview.hpp"
#include "clients/cli/terminal/text_table.hpp"

namespace quorate {
namespace {

constexpr const char* kWhereIdsAre = " `quorate history list` shows the ids.";

// Returns a sentence about what the history has at the index.
Result<std::string> describe_index(ApiClient& server, std::uint64_t index) {
  constexpr std::size_t kMaxNamedIds = 10;
  const Result<JsonTree> history = server.send("GET", "/v1/history");
  if (!history) return fail(history);
  if (const auto latest = history->value("index", std::uint64_t{0}); index > latest)
    return fmt::format("The latest index is {}.{}", latest, kWhereIdsAre);
  const std::string from_backup = " With a backup, `quorate db diff --undo-sql` reverses it.";
  if (const auto oldest = history->value("oldest_index", std::uint64_t{0}); index <= oldest)
    return fmt::format("The history begins after index {}.{}", oldest, from_backup);
  const Result<JsonTree> page = server.send(
      "GET",
      fmt::format("/v1/history/transactions?before={}&limit={}", index + 1, kMaxNamedIds + 1));
  if (!page) return fail(page);
  std::string commands;
  std::size_t count = 0;
  for (const JsonTree& entry : page->value("transactions", JsonTree::array())) {
    if (entry.at("index") != index || entry.value("restore", false)) continue;
    if (++count > kMaxNamedIds)
      return fmt::format("It has many: see `quorate history list --before {}`.", index + 1);
    commands += fmt::format("\n  {}  {}", on_one_line(entry.value("transaction_id", "")),
                            counts_text(entry.at("tables")));
  }
  if (count == 0) return "The history shows no transaction at that index." + from_backup;
  return (count == 1 ? "Use the id of the transaction at that index:"
                     : "Use the id of one of the transactions at that index:") +
         commands;
}

}  // namespace

std::string explain_missing_transaction(ApiClient& server, const std::string& target,
                                        const std::string& message) {
  const std::optional<std::uint64_t> index = whole_number<std::uint64_t>(target);
  if (!index) return on_one_line(message) + kWhereIdsAre;
  const Result<std::string> found = describe_index(server, *index);
  return fmt::format("No transaction has the id {}, and an index does not name one.{}", target,
                     found ? " " + *found : kWhereIdsAre);
}

}  // namespace quorate
