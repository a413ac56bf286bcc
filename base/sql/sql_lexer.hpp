// Splits SQL text into tokens, where the database would. It parses nothing and rejects nothing: the
// tokens of any text, put together, are that text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/util/ascii.hpp"

namespace quorate {

// They differ in comments, quotes and placeholders, so in where a statement ends.
enum class SqlDialect : std::uint8_t { sqlite, postgres };

struct SqlToken {
  enum class Kind : std::uint8_t {
    // After the last token. It has no text.
    end,
    // One character of white space, or a byte order mark.
    space,
    // A line comment includes its line break.
    comment,
    // A keyword, or a name without quotes. Also the x of x'00', and the E of E'\n'.
    word,
    number,
    // In single quotes, or in PostgreSQL's dollar quotes. Without a closing quote, this and the
    // next
    // kind reach to the end of the text.
    text,
    quoted_name,
    placeholder,
    // Any other character. For PostgreSQL, "??" is one symbol, and stands for its operator "?".
    symbol,
  };

  Kind kind = Kind::end;
  // As it is written. Points into the lexer's text.
  std::string_view text;

  explicit operator bool() const { return kind != Kind::end; }
  bool is_gap() const { return kind == Kind::space || kind == Kind::comment; }
  // Whether it is this keyword, in any case, or this symbol.
  bool is(std::string_view word) const { return equal_ignoring_case(text, word); }
};

class SqlLexer {
 public:
  // The text must outlive the lexer and its tokens.
  explicit SqlLexer(std::string_view sql, SqlDialect dialect = SqlDialect::sqlite)
      : sql_(sql), dialect_(dialect) {}

  // Skips white space and comments.
  SqlToken next();
  SqlToken next_or_gap();
  // Also skips semicolons, so it returns the first token of the next statement.
  SqlToken next_verb();

  // Where the last token ends, and what follows it.
  std::size_t offset() const { return at_; }
  std::string_view rest() const { return sql_.substr(at_); }

 private:
  std::string_view sql_;
  SqlDialect dialect_;
  std::size_t at_ = 0;
};

}  // namespace quorate
