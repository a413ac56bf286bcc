// Tests that the replacements of SQLite's own functions return the same results.
#include <SQLiteCpp/Statement.h>
#include <SQLiteCpp/VariadicBind.h>

#include <algorithm>
#include <random>
#include <string>

#include "engines/sqlite/connection/connection.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

// Returns a random text. `letters` should be few, so that texts often match.
std::string random_text(std::mt19937& chance, const std::vector<std::string>& letters,
                        std::size_t longest) {
  std::string text;
  for (std::size_t size = chance() % (longest + 1); size != 0; --size)
    text += letters[chance() % letters.size()];
  return text;
}

void bind_any(SQLite::Statement& statement, int place, std::mt19937& chance,
              const std::vector<std::string>& letters, std::size_t longest) {
  const std::string text = random_text(chance, letters, longest);
  switch (chance() % 20) {
    case 0: return statement.bind(place);
    case 1: return statement.bind(place, static_cast<int>(chance() % 300));
    // A BLOB
    case 2: return statement.bind(place, text.data(), static_cast<int>(text.size()));
    default: return statement.bind(place, text);
  }
}

// Returns type and value, or the error message.
std::string outcome_of(SQLite::Statement& statement) {
  try {
    statement.executeStep();
    std::string outcome =
        statement.getColumn(0).getString() + ' ' + statement.getColumn(1).getString();
    statement.reset();
    return outcome;
  } catch (const SQLite::Exception& exception) {
    statement.tryReset();
    return exception.what();
  }
}

void compare(const std::string& call, int arguments, const std::vector<std::string>& letters,
             std::size_t longest = 8) {
  const TemporaryDirectory directory;
  create_database(directory.path() / "a.db");
  Connection replaced(directory.path() / "a.db", Connection::Access::write);
  SQLite::Database original(":memory:", SQLite::OPEN_READWRITE);
  const std::string sql = "SELECT typeof(" + call + "), hex(" + call + ")";
  SQLite::Statement ours(replaced.database(), sql);
  SQLite::Statement theirs(original, sql);
  std::mt19937 chance(7);
  for (int i = 0; i < 20'000; ++i) {
    std::mt19937 same = chance;
    for (int place = 1; place <= arguments; ++place) {
      bind_any(ours, place, chance, letters, longest);
      bind_any(theirs, place, same, letters, longest);
    }
    const std::string expected = outcome_of(theirs);
    REQUIRE_MESSAGE(outcome_of(ours) == expected, ours.getExpandedSQL());
  }
}

TEST_CASE("sqlite: instr(), replace() and trim() return what SQLite's own return") {
  const std::vector<std::string> letters{
      "a", "b", "A", "\xC3\xA4", "\xE2\x82\xAC", "\x80", "\xC3", std::string(1, '\0')};
  compare("instr(?1, ?2)", 2, letters);
  compare("replace(?1, ?2, ?3)", 3, letters);
  for (const std::string name : {"trim", "ltrim", "rtrim"}) {
    compare(name + "(?1, ?2)", 2, letters);
    compare(name + "(?1)", 1, {" ", "a", "\t", "\xC2\xA0"});
  }
}

TEST_CASE("sqlite: LIKE and GLOB match what SQLite's own match") {
  const std::vector<std::string> like{"a", "A",  "b",        "%",        "%",
                                      "_", "\\", "\xC3\xA4", "\xC3\x84", "\x80"};
  compare("?1 LIKE ?2", 2, like);
  compare("?1 LIKE ?2 ESCAPE '\\'", 2, like);
  compare("?1 LIKE ?2 ESCAPE '%'", 2, like);
  compare("?1 LIKE ?2 ESCAPE '_'", 2, like);
  compare("?1 LIKE ?2 ESCAPE ?3", 3, like, 3);
  compare("?1 GLOB ?2", 2, {"a", "b", "c", "A", "*", "?", "[", "]", "^", "-", "\xC3\xA4"});
}

TEST_CASE("sqlite: json_patch() returns what SQLite's own returns") {
  compare("json_patch(?1, ?2)", 2,
          {"{", "}", "\"a\":", "1", "null", "{\"a\":1}", "{\"a\":{\"b\":null}}", ","}, 3);
  compare("json_array(jsonb_patch(jsonb(?1), ?2))", 2, {"{}", "{\"a\":1}", "1"}, 1);
  compare("json_array(json_patch(?1, ?2))", 2, {"{}", "{\"a\":1}", "1"}, 1);
}

TEST_CASE("sqlite: unhex() returns what SQLite's own returns") {
  compare("unhex(?1, ?2)", 2, {"0a", "F", "-", " ", "\xC3\xA4", "\x80", std::string(1, '\0')}, 4);
}

TEST_CASE("sqlite: the percentiles return what SQLite's own return") {
  const std::vector<std::string> values{"1,", "2,", "-7.25,", "300,", "0.1,", "null,", "2,", "41,"};
  const std::string rows = " FROM json_each('[' || ?1 || '5]')";
  compare("(SELECT median(value)" + rows + ")", 1, values);
  compare("(SELECT median(value)" + rows + ")", 1, {"1,", "9e999,", "\"2\","}, 2);
  compare("(SELECT percentile(value, ?2)" + rows + ")", 2, values);
  compare("(SELECT percentile(value, key / 20.0)" + rows + ")", 1, values);
  compare("(SELECT percentile_cont(value, length(?2) / 20.0)" + rows + ")", 2, values);
  compare("(SELECT percentile_disc(value, length(?2) / 20.0)" + rows + ")", 2, values);
  compare(
      "(SELECT group_concat(quote(m)) FROM (SELECT median(value) OVER (ROWS BETWEEN 1 PRECEDING "
      "AND 2 FOLLOWING) AS m" +
          rows + "))",
      1, values);
}

TEST_CASE("sqlite: snippet() returns what SQLite's own returns") {
  const TemporaryDirectory directory;
  create_database(directory.path() / "a.db");
  Connection replaced(directory.path() / "a.db", Connection::Access::write);
  SQLite::Database original(":memory:", SQLite::OPEN_READWRITE);
  const std::vector<SQLite::Database*> both{&replaced.database(), &original};
  std::string tokenizer = "unicode61";
  std::vector<std::string> queries{"a",
                                   "a b",
                                   "a OR b",
                                   "\"a b\" OR \"b c\"",
                                   "\"a b c\" OR b",
                                   "a:a OR b:c",
                                   "NEAR(a b, 2) OR c"};
  SUBCASE("words") {}
  SUBCASE("trigrams") {
    tokenizer = "trigram";
    queries = {R"("a b")", R"("a b" OR " c " OR "b c")", R"("f g" OR "... " OR " a ")"};
  }
  for (SQLite::Database* database : both)
    database->exec("CREATE VIRTUAL TABLE f USING fts5(a, b, tokenize = " + tokenizer + ")");
  const std::vector<std::string> words{
      "a ", "b ", "c ", "d. ", "e:  ", "a. ", "f g ", "... ", "b,", " ( "};
  std::mt19937 chance(7);
  for (int i = 0; i < 3'000; ++i) {
    const std::string row[] = {random_text(chance, words, 25), random_text(chance, words, 25)};
    const int column = static_cast<int>(chance() % 3) - 1;
    const int tokens = i % 20 == 0 ? 100 : static_cast<int>(chance() % 13) + 1;
    const std::string& query = queries[chance() % queries.size()];
    std::vector<std::string> snippets;
    for (SQLite::Database* database : both) {
      database->exec("DELETE FROM f");
      SQLite::Statement insert(*database, "INSERT INTO f VALUES (nullif(?, ''), ?)");
      SQLite::bind(insert, row[0], row[1]);
      insert.exec();
      SQLite::Statement select(
          *database, "SELECT quote(snippet(f, ?, '[', ']', '~', ?)) FROM f WHERE f MATCH ?");
      // Early releases of SQLite 3.53 do not enforce the documented limit of 64 tokens.
      SQLite::bind(select, column, database == &original ? std::min(tokens, 64) : tokens, query);
      snippets.push_back(select.executeStep() ? select.getColumn(0).getString() : "none");
    }
    INFO(row[0] << "| " << row[1] << "| " << query << ", " << column << ", " << tokens);
    REQUIRE(snippets[0] == snippets[1]);
  }
}

TEST_CASE("sqlite: what has been decided is applied, however long values and patterns are") {
  const TemporaryDirectory directory;
  create_database(directory.path() / "a.db");
  Connection applies(directory.path() / "a.db", Connection::Access::apply);
  Connection runs(directory.path() / "a.db", Connection::Access::write);
  const GuardedRequest request(runs.guard(), {});
  for (const char* sql : {"SELECT length(replace(zeroblob(70000000), 'a', 'b'))",
                          "SELECT 'a' LIKE hex(zeroblob(10000))",
                          "SELECT unhex(hex(zeroblob(30000)), hex(zeroblob(30000)))"}) {
    INFO(sql);
    CHECK_NOTHROW(applies.database().execAndGet(sql));
    CHECK_THROWS_AS(runs.database().execAndGet(sql), SQLite::Exception);
  }
}

}  // namespace
}  // namespace quorate::testing
