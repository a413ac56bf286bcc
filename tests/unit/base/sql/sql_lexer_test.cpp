// Tests where tokens begin and end, in both dialects.
#include "base/sql/sql_lexer.hpp"

#include <doctest/doctest.h>

#include <array>
#include <random>
#include <string>

#include "base/sql/sql_words.hpp"

namespace quorate {
namespace {

// Returns the tokens with a bar after each.
std::string split(std::string_view sql, SqlDialect dialect = SqlDialect::sqlite) {
  std::string tokens;
  SqlLexer lexer(sql, dialect);
  while (const SqlToken token = lexer.next()) tokens.append(token.text).append("|");
  return tokens;
}

TEST_CASE("the lexer splits SQL as SQLite does") {
  CHECK(split("\xEF\xBB\xBFSELECT a$b,é--x;\n/*;*/;") == "SELECT|a$b|,|é|;|");
  CHECK(split("'a'';' \"b\"\";\" `c;` [d\";]]") == "'a'';'|\"b\"\";\"|`c;`|[d\";]|]|");
  CHECK(split("1.5e+3+.5-0x1e+2 1_000 1.into") == "1.5e+3|+|.5|-|0x1e|+|2|1_000|1.|into|");
  CHECK(split("? ?12a :a @b $c::d(e;') #f :") == "?|?12|a|:a|@b|$c::d(e;')|#f|:|");
  CHECK(split("$a(b c)") == "$a(b|c|)|");
  CHECK(split("/* /* */ a /* b") == "a|");
  CHECK(split("a /*") == "a|/|*|");
  CHECK(split("a -- b\rc") == "a|");
  CHECK(split("'a; b") == "'a; b|");
}

TEST_CASE("the lexer splits SQL as PostgreSQL does") {
  const auto tokens = [](std::string_view sql) { return split(sql, SqlDialect::postgres); };
  CHECK(tokens("$$;$$ $a$ $$ $a$ b$$ $1") == "$$;$$|$a$ $$ $a$|b$$|$1|");
  CHECK(tokens(R"(E'\';' '\' a[1])") == R"(E|'\';'|'\'|a|[|1|]|)");
  CHECK(tokens("e'a'\n'\\';' b") == "e|'a'\n'\\';'|b|");
  CHECK(tokens("a::text :b ?? ?") == "a|:|:|text|:b|??|?|");
  CHECK(tokens("/* /* */ a */ b -- c\rd") == "b|d|");
}

TEST_CASE("the tokens of any text are that text") {
  static constexpr std::array<std::string_view, 24> kPieces{
      "'", "\"", "`", "[", "]", "--", "/*", "*/", "\n", " ", "$",    ":",
      "?", "(",  ")", "e", "1", ".",  "+",  "\\", ";",  "@", "\xEF", {"\0", 1}};
  std::mt19937 random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string sql;
    for (auto pieces = random() % 10; pieces > 0; --pieces)
      sql += kPieces[random() % kPieces.size()];
    SqlLexer lexer(sql, round % 2 == 0 ? SqlDialect::sqlite : SqlDialect::postgres);
    std::string joined;
    for (SqlToken token = lexer.next_or_gap(); !token.text.empty(); token = lexer.next_or_gap())
      joined += token.text;
    REQUIRE(joined == sql);
  }
}

TEST_CASE("a script is not cut inside a placeholder") {
  const SqlScan scan = scan_sql("SELECT $a(;), :b::c; SELECT 2");
  CHECK(scan.end == std::string_view("SELECT $a(;), :b::c;").size());
  CHECK(scan.placeholders == std::vector<std::string>{"$a(;)", ":b::c"});
}

}  // namespace
}  // namespace quorate
