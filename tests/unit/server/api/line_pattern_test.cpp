#include "server/api/transactions/line_pattern.hpp"

#include <doctest/doctest.h>

#include <array>
#include <random>
#include <string>

#include "server/api/transactions/transaction_json.hpp"

namespace quorate {
namespace {

const CoreLimits kFewParameters{.parameters_per_statement = 3};

std::optional<TransactionRequest> decoded_whole(std::string_view line) {
  Result<JsonValue> body = read_json(line, {}, transaction_rows(kFewParameters));
  if (!body) return std::nullopt;
  Result<TransactionRequest> request = decode_transaction(*body, kFewParameters);
  return request ? std::optional(std::move(*request)) : std::nullopt;
}

constexpr std::array kPatternLines{
    R"({"statements":[{"sql":"A","params":[1,"x"]}]})",
    "{ \"statements\": [ { \"params\" : [1.5, null] , \"sql\": \"A\" } ] }\r",
    R"({"statements":[{"sql":"A \"params\":[1]","params":[{"base64":"AA=="}],"expect_rows":1}]})",
    R"({"timeout_ms":9,"statements":[{"params":{"params":{"integer":"5"},"b":"]}"},"sql":"]}"}]})",
};

// Puts a piece of JSON somewhere, or takes one out.
std::string mutated(std::string line, std::mt19937& random) {
  constexpr std::array kPieces{"1",
                               ",2",
                               "]",
                               "[",
                               "}",
                               "{",
                               "\"",
                               " ",
                               "\\",
                               "\xff",
                               "e999",
                               "null",
                               "\xEF\xBB\xBF",
                               R"(,"b":3)",
                               R"(],"sql":["B")",
                               R"(]},{"sql":"B","params":[3)"};
  const std::size_t at = random() % line.size();
  if (random() % 3 == 0) return line.erase(at, 1 + (random() % 3));
  return line.insert(at, kPieces.at(random() % kPieces.size()));
}

}  // namespace

TEST_CASE("a line that fits a pattern has the meaning that it has by itself") {
  std::mt19937 random(1);
  for (const std::string first : kPatternLines) {
    const TransactionRequest model = decoded_whole(first).value();
    const Statement& known = model.transaction.statements.front();
    const LinePattern pattern = LinePattern::of(first).value();
    CHECK(pattern.parameters_in(first, kFewParameters) == known.parameters);
    int others = 0;
    for (int round = 0; round < 5'000; ++round) {
      std::string line = mutated(first, random);
      if (round % 2 == 0) line = mutated(line, random);
      const std::optional<Parameters> parameters = pattern.parameters_in(line, kFewParameters);
      if (!parameters) continue;
      CAPTURE(line);
      const TransactionRequest whole = decoded_whole(line).value();
      REQUIRE(whole.transaction.statements.size() == 1);
      const Statement& statement = whole.transaction.statements.front();
      REQUIRE((statement.parameters == parameters && statement.sql == known.sql &&
               statement.expect_rows == known.expect_rows && whole.timeout == model.timeout));
      others += parameters == known.parameters ? 0 : 1;
    }
    CHECK(others > 0);
  }
}

TEST_CASE("a line has no pattern if something else could be taken for its parameters") {
  for (const char* const line :
       {R"({"statements":[{"sql":"A","p\u0061rams":{"params":{"integer":"5"}}}]})",
        R"({"statements":[{"sql":"params","params":[1]}]})"}) {
    CAPTURE(line);
    REQUIRE(decoded_whole(line).has_value());
    CHECK_FALSE(LinePattern::of(line).has_value());
  }
}

}  // namespace quorate
