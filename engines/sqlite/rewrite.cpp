#include "engines/sqlite/rewrite.hpp"

#include <string>
#include <utility>

namespace quorate {
namespace {

std::unexpected<Error> unfit(const std::string& why) {
  return fail(ErrorCode::replica_mismatch,
              "SQLite has accepted rows that do not fit their table once they are stored, in this "
              "transaction or in one that ran with it. " +
                  why);
}

}  // namespace

Result<void> Rewrite::take_changes(Writer& runner, std::size_t max_bytes) {
  for (bool is_last = false; !is_last;) {
    Result<ChangesPart> part = runner.changes(max_bytes);
    if (!part) return fail(part);
    is_last = part->is_last;
    parts_.push(std::move(part->bytes));
  }
  return {};
}

Result<ChangesPart> Rewrite::apply_next(Writer& writer) {
  if (parts_.empty()) return ChangesPart{.is_last = true};
  if (!writer.is_holding()) {
    if (auto begun = writer.apply({}); !begun) return fail(begun);
    writer.applier()->watch_displaced_rows();
  }
  ChangesPart part{.bytes = parts_.pop(), .is_last = parts_.empty()};
  if (const auto applied = writer.apply(part.bytes); !applied) {
    const Error& error = applied.error();
    return is_database_failure(error.code) ? fail(applied) : unfit(error.message);
  }
  const std::string table = part.is_last ? writer.applier()->displaced_rows()->find_loss() : "";
  if (table.empty()) return part;
  return unfit("Two rows of " + table + " would have the same value in a unique index.");
}

}  // namespace quorate
