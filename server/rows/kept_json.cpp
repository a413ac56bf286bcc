#include "server/rows/kept_json.hpp"

#include <algorithm>

#include "base/json/base64.hpp"

namespace quorate {

bool keeps_stored_json(const RowLayout& layout, const std::string& column) {
  return layout.dialect == SqlDialect::sqlite &&
         std::ranges::count(layout.json_columns, column) != 0;
}

std::string stored_or_sent(const std::string& stored, const std::string& sent) {
  return "(SELECT iif(CASE"
         R"( WHEN kept = 9e999 THEN sent = '{"real":"Infinity"}')"
         R"( WHEN kept = -9e999 THEN sent = '{"real":"-Infinity"}')"
         " WHEN typeof(kept) <> 'text' OR NOT json_valid(kept) THEN 0"
         " WHEN sent IS NULL THEN json_type(kept) = 'null'"
         " WHEN bytes NOTNULL THEN kept ->> 'base64' = bytes AND json_remove(kept, '$.base64') = "
         "'{}'"
         " WHEN json_valid(sent) THEN json(kept) = sent COLLATE BINARY"
         " ELSE json_type(kept) = 'text' AND kept ->> '$' = sent COLLATE BINARY"
         " END, kept, sent) FROM (SELECT " +
         stored + " AS kept, " + sent + " AS sent, ? AS bytes))";
}

Value base64_of(const Value& sent) {
  const auto* const blob = std::get_if<Blob>(&sent);
  if (blob == nullptr) return Null{};
  std::string text;
  append_base64(text, blob->bytes);
  return text;
}

}  // namespace quorate
