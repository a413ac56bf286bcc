#include "server/diff/diff_request.hpp"

#include <filesystem>

#include "base/util/unix_time.hpp"
#include "base/util/whole_number.hpp"
#include "common/values/spelled_date.hpp"
#include "server/api/handler_tools.hpp"

namespace quorate {
namespace {

// These wait in memory, because they are found from the end.
constexpr std::uint64_t kMaxLastCommits = 1'000;

std::unexpected<Error> bad_diff_parameter(const std::string& name, const std::string& rest) {
  return fail(ErrorCode::malformed_request, '"' + name + "\" " + rest + ".");
}

// As for a fork, a time without a fraction includes all of its second. A log's first time includes
// its commits too, so that state is the one before it.
Result<void> take_diff_moment(const QueryParameter& given, bool is_before, BackupMoment& moment) {
  moment.index = whole_number<Index>(given.value);
  if (moment.index) return {};
  const std::optional<std::int64_t> time_us = unix_us_of(given.value);
  if (!time_us)
    return bad_diff_parameter(given.name,
                              "must be an index, or a time such as 2026-05-01T12:30:00Z");
  // The client's clock may be slightly ahead.
  if (*time_us / 1'000 > unix_ms() + 2'000)
    return bad_diff_parameter(given.name,
                              "is in the future. The server's time is " + time_text(unix_ms()));
  moment.time_ms = *time_us / 1'000 + (is_before ? -1 : given.value.contains('.') ? 0 : 999);
  return {};
}

Result<void> take_diff_parameter(const QueryParameter& given, bool is_log, DiffRequest& wanted) {
  const auto& [name, value] = given;
  if (value.empty()) return bad_diff_parameter(name, "is empty");
  if (name == "from") return take_diff_moment(given, is_log, wanted.from);
  if (name == "to") return take_diff_moment(given, false, wanted.to);
  if (name == "table") {
    wanted.rows.tables.insert(value);
  } else if (name == "file") {
    wanted.file =
        std::filesystem::path("/" + value + "/").lexically_normal().relative_path().parent_path();
  } else if (name == "limit") {
    wanted.limit = whole_number<std::uint64_t>(value);
    if (!wanted.limit) return bad_diff_parameter(name, "must be a number");
    if (is_log && (*wanted.limit == 0 || *wanted.limit > kMaxLastCommits))
      return bad_diff_parameter(name, "must be from 1 to " + std::to_string(kMaxLastCommits));
  } else if (name != "integers") {
    if (value != "true" && value != "false")
      return bad_diff_parameter(name, "must be true or false");
    bool& flag = name == "deleted"    ? wanted.rows.is_only_deleted
                 : name == "undo_sql" ? wanted.is_undone
                                      : wanted.skips_conflicts;
    flag = value == "true";
  }
  return {};
}

}  // namespace

Result<DiffRequest> decode_diff_request(const HttpRequest& request, DiffRequest::Kind kind,
                                        bool is_volume) {
  const bool is_log = kind == DiffRequest::Kind::log;
  const Result<void> known =
      is_log ? check_query_parameters(request, {"from", "to", "table", "file", "deleted", "limit"})
             : check_query_parameters(request, {"from", "to", "table", "file", "deleted", "limit",
                                                "integers", "undo_sql", "skip_conflicts"});
  if (!known) return fail(known);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) return fail(integers);
  DiffRequest wanted{.integers = *integers};
  for (const QueryParameter& given : request.query) {
    if (given.name != "table" && request.find_query(given.name) != &given.value)
      return bad_diff_parameter(given.name, "is given twice");
    if (auto taken = take_diff_parameter(given, is_log, wanted); !taken) return fail(taken);
  }
  if (!is_volume && !wanted.file.empty())
    return bad_diff_parameter("file", "requires a volume, and this is a database");
  if (is_log) return wanted;
  if (request.find_query("from") == nullptr) return bad_diff_parameter("from", "is required");
  if (wanted.is_undone && wanted.limit)
    return bad_diff_parameter("limit", "does not apply to \"undo_sql\"");
  if (wanted.skips_conflicts && !wanted.is_undone)
    return bad_diff_parameter("skip_conflicts", "requires \"undo_sql\"");
  if (is_volume && wanted.file.empty() && wanted.is_undone)
    return bad_diff_parameter("undo_sql",
                              "requires \"file\", the path of a SQLite file in the volume");
  if (is_volume && wanted.file.empty() && !wanted.rows.tables.empty())
    return bad_diff_parameter("table",
                              "requires \"file\", the path of a SQLite file in the volume");
  return wanted;
}

}  // namespace quorate
