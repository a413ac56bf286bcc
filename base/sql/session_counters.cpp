#include "base/sql/session_counters.hpp"

#include "base/sql/sql_words.hpp"

namespace quorate {
namespace {

// A number alone would be a column's position in ORDER BY.
constexpr std::string_view kFillingBegin = "(0+";
constexpr std::string_view kFillingName = "/*session ";
constexpr std::string_view kFillingEnd = "*/)";

}  // namespace

bool inserts_rows(std::string_view verb) {
  return verb == "INSERT" || verb == "REPLACE";
}

bool changes_rows(std::string_view verb) {
  return inserts_rows(verb) || verb == "UPDATE" || verb == "DELETE";
}

std::optional<std::string> SessionCounters::fill_in(std::string_view sql) const {
  std::string filled;
  std::size_t copied = 0;
  bool is_returned = false;
  for (SqlLexer lexer(sql); const SqlToken token = lexer.next();) {
    is_returned = is_returned || (token.is("RETURNING") && inserts_rows(scan_sql(sql).verb));
    const bool asks_for_id = token.is("last_insert_rowid") && !is_returned;
    const std::optional<std::int64_t> value = asks_for_id           ? last_insert_id
                                              : token.is("changes") ? changes
                                                                    : std::nullopt;
    SqlLexer call = lexer;
    if (!value || !call.next().is("(") || !call.next().is(")")) continue;
    filled.append(sql.substr(copied, lexer.offset() - token.text.size() - copied));
    filled.append(kFillingBegin).append(std::to_string(*value));
    filled.append(kFillingName).append(token.text).append(kFillingEnd);
    copied = call.offset();
    lexer = call;
  }
  if (copied == 0) return std::nullopt;
  const std::string verb = scan_sql(sql).verb;
  if (verb != "SELECT" && verb != "VALUES" && !changes_rows(verb)) return std::nullopt;
  return filled.append(sql.substr(copied));
}

void SessionCounters::note(std::string_view verb, std::int64_t inserted_id, std::int64_t rows) {
  if (inserted_id != 0 || (inserts_rows(verb) && !last_insert_id)) last_insert_id = inserted_id;
  if (changes_rows(verb)) changes = rows;
}

std::string name_before_filling(std::string column) {
  for (std::size_t name = 0; (name = column.find(kFillingName)) != std::string::npos;) {
    const std::size_t begin = column.rfind(kFillingBegin, name);
    const std::size_t end = column.find(kFillingEnd, name);
    if (begin == std::string::npos || end == std::string::npos) break;
    column.replace(end, kFillingEnd.size(), "()").erase(begin, name + kFillingName.size() - begin);
  }
  return column;
}

}  // namespace quorate
