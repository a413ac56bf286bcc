#include "engines/sqlite/functions/bounded_functions.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/memory_budget.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/functions/bounded_percentile.hpp"
#include "engines/sqlite/functions/pattern_match.hpp"

namespace quorate {
namespace {

using Arguments = sqlite3_value**;

RequestGuard& guard_of(sqlite3_context* call) {
  return *static_cast<RequestGuard*>(sqlite3_user_data(call));
}

struct FreeValue {
  void operator()(sqlite3_value* value) const { sqlite3_value_free(value); }
};

// Returns the value as text. The pointer is null for NULL, or if there is not enough memory.
std::string_view text_of(sqlite3_value* value) {
  const auto* text = reinterpret_cast<const char*>(sqlite3_value_text(value));
  return {text, text == nullptr ? 0 : static_cast<std::size_t>(sqlite3_value_bytes(value))};
}

std::string_view bytes_of(sqlite3_value* value) {
  const auto* bytes = static_cast<const char*>(sqlite3_value_blob(value));
  return {bytes == nullptr ? "" : bytes, static_cast<std::size_t>(sqlite3_value_bytes(value))};
}

bool continues_character(char byte) {
  return (static_cast<unsigned char>(byte) & 0xc0) == 0x80;
}

// Like std::string_view::find(), but takes time proportional to the sum of the lengths, not their
// product.
std::size_t find(std::string_view text, std::string_view wanted, std::size_t from = 0) {
  const void* found = memmem(text.data() + from, text.size() - from, wanted.data(), wanted.size());
  return found == nullptr ? std::string_view::npos
                          : static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

// Returns the position, starting at 1, or 0 if not found. It is in bytes for BLOBs and in
// characters for text.
std::int64_t position_of(std::string_view wanted, std::string_view in, bool is_text) {
  const std::size_t at = find(in, wanted);
  if (at == std::string_view::npos) return 0;
  if (!is_text) return static_cast<std::int64_t>(at) + 1;
  // For text that is not valid UTF-8: a match must start at a character boundary, or at the very
  // beginning.
  if (at != 0 && continues_character(wanted.front())) return 0;
  return std::ranges::count_if(in.substr(0, at + 1).substr(1),
                               [](char byte) { return !continues_character(byte); }) +
         1;
}

void instr(sqlite3_context* call, int, Arguments arguments) {
  const int types[] = {sqlite3_value_type(arguments[0]), sqlite3_value_type(arguments[1])};
  if (types[0] == SQLITE_NULL || types[1] == SQLITE_NULL) return;
  if (sqlite3_value_bytes(arguments[1]) == 0) return sqlite3_result_int(call, 1);
  const bool is_text = types[0] != SQLITE_BLOB || types[1] != SQLITE_BLOB;
  if (!is_text) {
    return sqlite3_result_int64(call,
                                position_of(bytes_of(arguments[1]), bytes_of(arguments[0]), false));
  }
  // Convert copies, because converting a BLOB in place would change it for later readers.
  const std::unique_ptr<sqlite3_value, FreeValue> in(sqlite3_value_dup(arguments[0]));
  const std::unique_ptr<sqlite3_value, FreeValue> wanted(sqlite3_value_dup(arguments[1]));
  const std::string_view texts[] = {text_of(in.get()), text_of(wanted.get())};
  if (texts[0].data() == nullptr || texts[1].data() == nullptr)
    return sqlite3_result_error_nomem(call);
  sqlite3_result_int64(call, position_of(texts[1], texts[0], true));
}

std::vector<std::string_view> characters_of(std::string_view text) {
  text = text.substr(0, text.find('\0'));
  std::vector<std::string_view> characters;
  characters.reserve(text.size());
  while (!text.empty()) {
    std::size_t size = 1;
    if (static_cast<unsigned char>(text.front()) >= 0xc0) {
      while (size < text.size() && continues_character(text[size])) ++size;
    }
    characters.push_back(text.substr(0, size));
    text.remove_prefix(size);
  }
  return characters;
}

enum TrimmedEnds : unsigned { kFront = 1, kBack = 2 };

template <unsigned kEnds>
void trim(sqlite3_context* call, int count, Arguments arguments) {
  if (sqlite3_value_type(arguments[0]) == SQLITE_NULL) return;
  std::string_view text = text_of(arguments[0]);
  if (text.data() == nullptr) return;
  const std::string_view set = count == 1 ? " " : text_of(arguments[1]);
  if (set.data() == nullptr) return;
  MemoryShare memory;
  const std::size_t bytes = set.size() * sizeof(std::string_view);
  if (!guard_of(call).hold(memory, bytes, bytes)) return sqlite3_result_error_nomem(call);
  const std::vector<std::string_view> characters = characters_of(set);
  GuardedWork work(guard_of(call));
  const auto trim_end = [&](auto has, auto remove) {
    while (!text.empty() && work.spend(characters.size())) {
      const auto found = std::ranges::find_if(characters, has);
      if (found == characters.end()) return;
      remove(found->size());
    }
  };
  if (kEnds & kFront) {
    trim_end([&](std::string_view each) { return text.starts_with(each); },
             [&](std::size_t size) { text.remove_prefix(size); });
  }
  if (kEnds & kBack) {
    trim_end([&](std::string_view each) { return text.ends_with(each); },
             [&](std::size_t size) { text.remove_suffix(size); });
  }
  if (work.is_over()) return sqlite3_result_error_code(call, SQLITE_INTERRUPT);
  sqlite3_result_text64(call, text.data(), text.size(), SQLITE_TRANSIENT, SQLITE_UTF8);
}

// A connection that still has SQLite's own functions.
class Originals {
 public:
  Originals() {
    const RequestGuard::Scope uncounted;
    sqlite3_open_v2(":memory:", &database_, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nullptr);
  }
  ~Originals() {
    statements_.clear();
    sqlite3_close(database_);
  }
  Originals(const Originals&) = delete;
  Originals& operator=(const Originals&) = delete;

  // Sets the result of `call` to that of this query, whose parameters are the arguments.
  void call(const std::string& sql, sqlite3_context* call, int count, Arguments arguments) {
    sqlite3_stmt* const statement = find(sql);
    for (int i = 0; i < count; ++i) sqlite3_bind_value(statement, i + 1, arguments[i]);
    if (sqlite3_step(statement) != SQLITE_ROW) {
      sqlite3_result_error(call, sqlite3_errmsg(database_), -1);
    } else {
      give(call, sqlite3_column_value(statement, 0));
    }
    sqlite3_reset(statement);
    sqlite3_clear_bindings(statement);
  }

  // Returns how many members all objects in the JSON have, or 0 if it is malformed.
  std::int64_t count_members(sqlite3_value* json) {
    sqlite3_stmt* const statement =
        find("SELECT count(*) FROM json_tree(?) WHERE typeof(key) = 'text'");
    sqlite3_bind_value(statement, 1, json);
    const std::int64_t members =
        sqlite3_step(statement) == SQLITE_ROW ? sqlite3_column_int64(statement, 0) : 0;
    sqlite3_reset(statement);
    sqlite3_clear_bindings(statement);
    return members;
  }

 private:
  sqlite3_stmt* find(const std::string& sql) {
    if (const auto found = statements_.find(sql); found != statements_.end())
      return found->second.get();
    const RequestGuard::Scope uncounted;
    sqlite3_stmt* statement = nullptr;
    sqlite3_prepare_v2(database_, sql.c_str(), -1, &statement, nullptr);
    if (statement != nullptr) statements_[sql].reset(statement);
    return statement;
  }

  static void give(sqlite3_context* call, sqlite3_value* result) {
    const int longest = sqlite3_limit(sqlite3_context_db_handle(call), SQLITE_LIMIT_LENGTH, -1);
    if (sqlite3_value_bytes(result) > longest) return sqlite3_result_error_toobig(call);
    sqlite3_result_value(call, result);
    if (const unsigned subtype = sqlite3_value_subtype(result); subtype != 0)
      sqlite3_result_subtype(call, subtype);
  }

  sqlite3* database_ = nullptr;
  std::map<std::string, OwnedStatement> statements_;
};

Originals& originals() {
  thread_local Originals originals;
  return originals;
}

void replace(sqlite3_context* call, int, Arguments arguments) {
  const std::string_view text = text_of(arguments[0]);
  if (text.data() == nullptr) return;
  const std::string_view wanted = text_of(arguments[1]);
  if (wanted.data() == nullptr) return;
  if (wanted.empty() || wanted.front() == '\0')
    return sqlite3_result_text64(call, text.data(), text.size(), SQLITE_TRANSIENT, SQLITE_UTF8);
  const std::string_view by = text_of(arguments[2]);
  if (by.data() == nullptr) return;

  std::size_t found = 0;
  for (std::size_t at = find(text, wanted); at != std::string_view::npos;
       at = find(text, wanted, at + wanted.size())) {
    ++found;
  }
  const std::size_t size = text.size() - found * wanted.size() + found * by.size();
  const int longest = sqlite3_limit(sqlite3_context_db_handle(call), SQLITE_LIMIT_LENGTH, -1);
  if (size > static_cast<std::size_t>(longest)) return sqlite3_result_error_toobig(call);
  auto* const out = static_cast<char*>(sqlite3_malloc64(size + 1));
  if (out == nullptr) return sqlite3_result_error_nomem(call);
  char* end = out;
  std::size_t from = 0;
  for (; found != 0; --found) {
    const std::size_t at = find(text, wanted, from);
    end = std::copy_n(text.data() + from, at - from, end);
    end = std::copy_n(by.data(), by.size(), end);
    from = at + wanted.size();
  }
  end = std::copy_n(text.data() + from, text.size() - from, end);
  *end = '\0';
  sqlite3_result_text64(call, out, size, sqlite3_free, SQLITE_UTF8);
}

// For each member of a patch, SQLite searches the members of the result so far and moves its bytes.
bool is_patch_too_slow(sqlite3_value* target, sqlite3_value* patch) {
  // In the time that it takes to move a byte at worst. About a second.
  constexpr double kMaxCost = 3e9;
  constexpr double kCostOfComparison = 20;
  const double target_bytes = sqlite3_value_bytes(target);
  const double patch_bytes = sqlite3_value_bytes(patch);
  const auto exceeds = [&](double in_target, double in_patch) {
    const double each =
        target_bytes + patch_bytes / 2 + kCostOfComparison * (in_target + in_patch / 2);
    return in_patch * each > kMaxCost;
  };
  // A member has at least two bytes. Counting takes longer than most patches do.
  if (!exceeds(target_bytes / 2, patch_bytes / 2)) return false;
  const auto in_patch = static_cast<double>(originals().count_members(patch));
  return exceeds(target_bytes / 2, in_patch) &&
         exceeds(static_cast<double>(originals().count_members(target)), in_patch);
}

template <bool kIsBinary>
void json_patch(sqlite3_context* call, int count, Arguments arguments) {
  if (guard_of(call).has_request() && is_patch_too_slow(arguments[0], arguments[1]))
    return sqlite3_result_error(call, "json_patch() of such long texts would take too long", -1);
  originals().call(kIsBinary ? "SELECT jsonb_patch(?, ?)" : "SELECT json_patch(?, ?)", call, count,
                   arguments);
}

// SQLite's own unhex() searches all characters to ignore for each one that it meets.
void unhex(sqlite3_context* call, int count, Arguments arguments) {
  // Takes about a second.
  constexpr std::int64_t kMaxBytesSquared = 1'000'000'000;
  const auto size = [&](int i) { return std::int64_t{sqlite3_value_bytes(arguments[i])}; };
  if (guard_of(call).has_request() && size(0) * size(1) > kMaxBytesSquared)
    return sqlite3_result_error(call, "unhex() of such long texts would take too long", -1);
  originals().call("SELECT unhex(?, ?)", call, count, arguments);
}

template <PatternStyle kStyle>
void match(sqlite3_context* call, int count, Arguments arguments) {
  const auto is_blob = [&](int i) { return sqlite3_value_type(arguments[i]) == SQLITE_BLOB; };
  // As with SQLITE_LIKE_DOESNT_MATCH_BLOBS.
  if (is_blob(0) || is_blob(1)) return sqlite3_result_int(call, 0);
  const int longest =
      sqlite3_limit(sqlite3_context_db_handle(call), SQLITE_LIMIT_LIKE_PATTERN_LENGTH, -1);
  if (sqlite3_value_bytes(arguments[0]) > longest) {
    return sqlite3_result_error(call, "LIKE or GLOB pattern too complex", -1);
  }
  Pattern pattern{.style = kStyle};
  if (count == 3) {
    const std::string_view escape = text_of(arguments[2]);
    if (escape.data() == nullptr) return;
    const auto* next = reinterpret_cast<const unsigned char*>(escape.data());
    pattern.escape = read_character(next);
    if (pattern.escape == 0 || *next != 0) {
      return sqlite3_result_error(call, "ESCAPE expression must be a single character", -1);
    }
  }
  const auto* text = sqlite3_value_text(arguments[1]);
  const auto* wanted = sqlite3_value_text(arguments[0]);
  if (text == nullptr || wanted == nullptr) return;
  GuardedWork work(guard_of(call));
  const bool matches = pattern.matches(wanted, text, work);
  if (work.is_over()) return sqlite3_result_error_code(call, SQLITE_INTERRUPT);
  sqlite3_result_int(call, matches ? 1 : 0);
}

using BoundedFunction = void (*)(sqlite3_context*, int, Arguments);

void install(sqlite3* database, RequestGuard& guard, const char* name, int arguments,
             BoundedFunction function, int flags = 0) {
  flags |= SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_INNOCUOUS;
  const int code = sqlite3_create_function_v2(database, name, arguments, flags, &guard, function,
                                              nullptr, nullptr, nullptr);
  if (code != SQLITE_OK) throw SQLite::Exception(database, code);
}

}  // namespace

void install_bounded_functions(sqlite3* database, RequestGuard& guard) {
  install(database, guard, "instr", 2, instr);
  install(database, guard, "replace", 3, replace);
  for (const int arguments : {1, 2}) {
    install(database, guard, "trim", arguments, trim < kFront | kBack >);
    install(database, guard, "ltrim", arguments, trim<kFront>);
    install(database, guard, "rtrim", arguments, trim<kBack>);
  }
  install(database, guard, "json_patch", 2, json_patch<false>, SQLITE_RESULT_SUBTYPE);
  install(database, guard, "jsonb_patch", 2, json_patch<true>);
  install(database, guard, "unhex", 2, unhex);
  install_bounded_percentiles(database);
}

void install_bounded_patterns(sqlite3* database, RequestGuard& guard) {
  install(database, guard, "like", 2, match<PatternStyle::like>);
  install(database, guard, "like", 3, match<PatternStyle::like>);
  install(database, guard, "glob", 2, match<PatternStyle::glob>);
}

}  // namespace quorate
