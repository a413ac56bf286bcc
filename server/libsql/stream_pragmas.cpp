#include "server/libsql/stream_pragmas.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// In the order of StreamPragma.
constexpr std::array<std::string_view, 4> kStreamPragmas{"foreign_keys", "recursive_triggers",
                                                         "legacy_alter_table", "query_only"};

constexpr std::uint8_t bit_of(StreamPragma pragma) {
  return 1U << static_cast<unsigned>(pragma);
}

// The stream itself enforces query_only.
constexpr std::uint8_t kPragmasOfLeader = bit_of(StreamPragma::foreign_keys) |
                                          bit_of(StreamPragma::recursive_triggers) |
                                          bit_of(StreamPragma::legacy_alter_table);

// SQLite takes all that it does not know as "off".
bool means_on(const std::string& word) {
  const std::string value = unquoted(word);
  return value == "ON" || value == "YES" || value == "TRUE" ||
         (!value.empty() && is_digit(value[0]) && std::strtol(value.c_str(), nullptr, 0) != 0);
}

}  // namespace

std::optional<PragmaUse> stream_pragma_of(const SqlScan& scan, SqlDialect dialect) {
  const std::vector<std::string>& words = scan.words;
  if (words.size() < 2 || words[0] != "PRAGMA") return std::nullopt;
  const auto* const name = std::ranges::find(kStreamPragmas, to_lower(unquoted(words[1])));
  if (name == kStreamPragmas.end()) return std::nullopt;
  PragmaUse use{.pragma = static_cast<StreamPragma>(name - kStreamPragmas.begin()), .name = *name};
  if (dialect != SqlDialect::sqlite && use.pragma != StreamPragma::foreign_keys)
    return std::nullopt;
  if (words.size() == 2) return use;
  const auto value = std::find_if(words.begin() + 2, words.end(), [](const std::string& word) {
    return word != "=" && word != "==" && word != "(" && word != "+";
  });
  if (value == words.begin() + 2 || value == words.end()) return std::nullopt;
  use.value = means_on(*value);
  return use;
}

bool StreamPragmas::is_on(StreamPragma pragma) const {
  return ((changed_ & bit_of(pragma)) != 0) != (pragma == StreamPragma::foreign_keys);
}

void StreamPragmas::set(StreamPragma pragma, bool is_on) {
  if (this->is_on(pragma) == is_on) return;
  changed_ ^= bit_of(pragma);
  unsent_ = (unsent_ | bit_of(pragma)) & (changed_ | sent_) & kPragmasOfLeader;
}

std::vector<Statement> StreamPragmas::statements_for(std::uint8_t pragmas) const {
  std::vector<Statement> statements;
  for (std::size_t i = 0; i < kStreamPragmas.size(); ++i) {
    const auto pragma = static_cast<StreamPragma>(i);
    if ((pragmas & bit_of(pragma)) == 0) continue;
    statements.push_back(
        {.sql = "PRAGMA " + std::string(kStreamPragmas[i]) + (is_on(pragma) ? " = 1" : " = 0")});
  }
  return statements;
}

// Others stay alone in their transaction, which VACUUM and DROP TABLE depend on.
std::vector<Statement> StreamPragmas::before(const std::vector<Statement>& statements) const {
  if ((changed_ & kPragmasOfLeader) == 0) return {};
  std::uint8_t needed = 0;
  for (const Statement& statement : statements) {
    const std::string verb = scan_sql(statement.sql).verb;
    if (verb == "ALTER") needed |= bit_of(StreamPragma::legacy_alter_table);
    if (verb == "INSERT" || verb == "REPLACE" || verb == "UPDATE" || verb == "DELETE")
      needed |= bit_of(StreamPragma::recursive_triggers);
  }
  return statements_for(needed & changed_);
}

std::vector<Statement> StreamPragmas::unsent() const {
  return statements_for(unsent_);
}

void StreamPragmas::note_sent() {
  sent_ |= unsent_;
  unsent_ = 0;
}

bool StreamPragmas::has_sent_foreign_keys() const {
  return (sent_ & bit_of(StreamPragma::foreign_keys)) != 0;
}

void StreamPragmas::end_transaction() {
  set(StreamPragma::foreign_keys, true);
  sent_ = 0;
  unsent_ = changed_ & kPragmasOfLeader;
}

void StreamPragmas::put(Encoder& out) const {
  if (changed_ == 0 && sent_ == 0) return;
  for (const std::uint8_t bits : {changed_, sent_, unsent_}) out.put(bits);
}

void StreamPragmas::get(Decoder& in) {
  *this = {};
  if (in.at_end()) return;
  for (std::uint8_t* bits : {&changed_, &sent_, &unsent_}) *bits = in.get<std::uint8_t>();
}

}  // namespace quorate
