#include "clients/cli/shell/printing/sql_literal.hpp"

#include <algorithm>

#include "base/json/base64.hpp"
#include "base/util/hex.hpp"
#include "base/util/quoting.hpp"
#include "clients/cli/shell/printing/result_printer.hpp"

namespace quorate {
namespace {

bool has_only_spacing_controls(std::string text) {
  if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; })) return true;
  std::ranges::replace_if(text, [](char c) { return c == '\t' || c == '\n' || c == '\r'; }, ' ');
  return on_one_line(text) == text;
}

void append_text_literal(std::string& out, const std::string& text) {
  const bool has_return = text.contains('\r');
  if (!has_only_spacing_controls(text) || (has_return && text.contains("\\r"))) {
    out += "CAST(X'" + to_hex(text) + "' AS TEXT)";
    return;
  }
  if (!has_return) return append_quoted(out, text, '\'');
  // The sqlite3 shell drops a carriage return at the end of a line, even within quotes.
  out += "replace(";
  for (const char c : quoted_text(text)) out += c == '\r' ? "\\r" : std::string(1, c);
  out += ",'\\r',char(13))";
}

}  // namespace

void append_sql_literal(std::string& out, const JsonTree& value) {
  if (value.is_string()) return append_text_literal(out, value.get_ref<const std::string&>());
  if (value.is_null()) {
    out += "NULL";
  } else if (value.is_number()) {
    out += to_text(value);
  } else if (value.contains("real")) {
    out += value["real"] == "Infinity" ? "9e999" : "-9e999";
  } else {
    const std::string blob =
        "X'" + to_hex(decode_base64(value.value("base64", "")).value_or("")) + "'";
    out += value.value("text", false) ? "CAST(" + blob + " AS TEXT)" : blob;
  }
}

}  // namespace quorate
