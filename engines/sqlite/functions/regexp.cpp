#include "engines/sqlite/functions/regexp.hpp"

#include <re2/re2.h>
#include <sqlite3.h>

#include <algorithm>
#include <cstdint>
#include <list>
#include <string>
#include <string_view>

namespace quorate {
namespace {

constexpr std::size_t kMaxRegexpBytes = 10'000;
// For one compiled pattern and the automaton that RE2 builds while it matches.
constexpr std::int64_t kMaxRegexpMemoryBytes = 1024L * 1024;
constexpr std::size_t kMaxCachedRegexps = 16;
// Limit for the instructions of a pattern times the bytes of a text. A match cannot be interrupted,
// and takes up to a few seconds with this.
constexpr std::int64_t kMaxRegexpSteps = std::int64_t{1} << 28;

// The last patterns of a connection. SQLite would keep one for each call in a statement, and the
// request's memory limit does not see them.
class RegexpCache {
 public:
  explicit RegexpCache(bool ignores_case) {
    options_.set_case_sensitive(!ignores_case);
    options_.set_log_errors(false);
    options_.set_never_capture(true);
    options_.set_dot_nl(true);
    options_.set_max_mem(kMaxRegexpMemoryBytes);
  }

  const RE2& get(std::string_view pattern) {
    const auto found = std::ranges::find(compiled_, pattern, &RE2::pattern);
    if (found != compiled_.end()) {
      compiled_.splice(compiled_.begin(), compiled_, found);
    } else {
      if (compiled_.size() == kMaxCachedRegexps) compiled_.pop_back();
      compiled_.emplace_front(std::string(pattern), options_);
    }
    return compiled_.front();
  }

 private:
  RE2::Options options_;
  // Most recently used first.
  std::list<RE2> compiled_;
};

void match_regexp(sqlite3_context* call, int, sqlite3_value** arguments) {
  const auto* const pattern = reinterpret_cast<const char*>(sqlite3_value_text(arguments[0]));
  const auto* const text = reinterpret_cast<const char*>(sqlite3_value_text(arguments[1]));
  if (pattern == nullptr || text == nullptr) return;
  const auto refuse = [call](const std::string& reason) {
    sqlite3_result_error(call, ("REGEXP: " + reason).c_str(), -1);
  };
  const auto pattern_bytes = static_cast<std::size_t>(sqlite3_value_bytes(arguments[0]));
  const int text_bytes = sqlite3_value_bytes(arguments[1]);
  if (pattern_bytes > kMaxRegexpBytes)
    return refuse("the pattern has more than " + std::to_string(kMaxRegexpBytes) + " bytes");
  const RE2& regexp =
      static_cast<RegexpCache*>(sqlite3_user_data(call))->get({pattern, pattern_bytes});
  if (!regexp.ok()) return refuse(regexp.error());
  if (std::int64_t{regexp.ProgramSize()} * text_bytes > kMaxRegexpSteps)
    return refuse("so long a text could take too long with this pattern");
  const bool matches = RE2::PartialMatch({text, static_cast<std::size_t>(text_bytes)}, regexp);
  sqlite3_result_int(call, matches ? 1 : 0);
}

}  // namespace

int install_regexp(sqlite3* database) {
  const auto install = [database](const char* name, bool ignores_case) {
    return sqlite3_create_function_v2(database, name, 2,
                                      SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_INNOCUOUS,
                                      new RegexpCache(ignores_case), match_regexp, nullptr, nullptr,
                                      [](void* cache) { delete static_cast<RegexpCache*>(cache); });
  };
  const int code = install("regexp", false);
  return code == SQLITE_OK ? install("regexpi", true) : code;
}

}  // namespace quorate
