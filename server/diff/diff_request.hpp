// What a client wants from a log or a diff.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/json/json_writer.hpp"
#include "engines/sqlite/diff/state_comparison.hpp"
#include "server/backup/format/backup_point.hpp"

namespace quorate {

struct HttpRequest;

struct DiffRequest {
  enum class Kind : std::uint8_t { log, diff };

  // Without an index or a time: the backup's beginning, and the present.
  BackupMoment from = {.option = "\"from\""};
  BackupMoment to = {.option = "\"to\""};
  diff::RowChoice rows = {};
  // A path in a volume, without slashes at its ends; or empty.
  std::string file = {};
  // The last commits of a log, or the first rows of each table in a diff.
  std::optional<std::uint64_t> limit = {};
  bool is_undone = false;
  bool skips_conflicts = false;
  IntegerStyle integers = IntegerStyle::number;
};

// Error: malformed_request.
Result<DiffRequest> decode_diff_request(const HttpRequest& request, DiffRequest::Kind kind,
                                        bool is_volume);

}  // namespace quorate
