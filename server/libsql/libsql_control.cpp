#include "server/libsql/libsql_control.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/util/quoting.hpp"

namespace quorate {

bool is_begin(const SqlScan& scan) {
  return !scan.words.empty() && scan.words.front() == "BEGIN";
}

const Value* connection_setting(const SqlScan& scan) {
  static const std::array<std::pair<std::string_view, Value>, 6> kSettings{
      {{"READ_UNCOMMITTED", std::int64_t{0}},
       {"BUSY_TIMEOUT", std::int64_t{0}},
       {"SYNCHRONOUS", std::int64_t{2}},
       {"CACHE_SIZE", std::int64_t{-2000}},
       {"TEMP_STORE", std::int64_t{0}},
       {"JOURNAL_MODE", std::string("wal")}}};
  if (scan.words.size() < 2 || scan.words[0] != "PRAGMA") return nullptr;
  const auto* const found =
      std::ranges::find(kSettings, scan.words[1], &std::pair<std::string_view, Value>::first);
  return found == kSettings.end() ? nullptr : &found->second;
}

bool is_control(const SqlScan& scan) {
  constexpr std::array<std::string_view, 6> kWords{"BEGIN",     "COMMIT",  "END",
                                                   "SAVEPOINT", "RELEASE", "ROLLBACK"};
  return scan.words.empty() || std::ranges::find(kWords, scan.words.front()) != kWords.end();
}

bool is_read_only_begin(const SqlScan& scan) {
  return is_begin(scan) && scan.words.back() == "READONLY";
}

TransactionKind kind_begun_by(const SqlScan& scan) {
  if (is_read_only_begin(scan)) return TransactionKind::read_only;
  const std::string& word = scan.words.size() > 1 ? scan.words[1] : scan.words.front();
  if (word == "CONCURRENT") return TransactionKind::concurrent;
  const bool writes = word == "IMMEDIATE" || word == "EXCLUSIVE";
  return writes ? TransactionKind::immediate : TransactionKind::deferred;
}

bool is_query(const SqlScan& scan) {
  constexpr std::array<std::string_view, 4> kVerbs{"SELECT", "VALUES", "EXPLAIN", "PRAGMA"};
  return std::ranges::find(kVerbs, scan.verb) != kVerbs.end();
}

bool may_write_database(const SqlScan& scan) {
  if (scan.verb != "PRAGMA" || scan.words.size() < 2) return !is_query(scan);
  const std::string name = unquoted(scan.words[1]);
  const bool is_stored =
      name == "USER_VERSION" || name == "APPLICATION_ID" || name == "AUTO_VACUUM";
  return (is_stored && scan.words.size() > 2) || name == "OPTIMIZE" || name == "INCREMENTAL_VACUUM";
}

}  // namespace quorate
