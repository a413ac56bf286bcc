// Where comments and quoted text end in SQL.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace quorate {

// They differ in comments and quotes, so in where a statement ends.
enum class SqlDialect : std::uint8_t { sqlite, postgres };

// Returns the end of the comment or of the white space at `at`; `at` itself if there is none.
std::size_t skip_gap(std::string_view text, std::size_t at, SqlDialect dialect);

// Whether text or a name in quotes begins with this character.
bool is_quote(char c, SqlDialect dialect);
// Returns the end of the quoted text or name that begins at `at`; the text's end if it has none.
std::size_t skip_quoted(std::string_view text, std::size_t at, SqlDialect dialect);

// PostgreSQL quotes the bodies of functions with $$ or $tag$. Returns the end of such text, or `at`
// if there is none.
std::size_t skip_dollar_quoted(std::string_view text, std::size_t at);

}  // namespace quorate
