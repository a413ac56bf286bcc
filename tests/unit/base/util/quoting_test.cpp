// Tests quoting, and the helpers for ASCII.
#include "base/util/quoting.hpp"

#include <doctest/doctest.h>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

TEST_CASE("what is quoted comes back as it was") {
  CHECK(quoted_name("a\"b") == "\"a\"\"b\"");
  CHECK(quoted_text("it's") == "'it''s'");
  for (const std::string text : {"", "'", "\"\"", "a'b\"c", "[x]"}) {
    CHECK(unquoted(quoted_name(text)) == text);
    CHECK(unquoted(quoted_text(text)) == text);
  }
  CHECK(unquoted("[a[[b]") == "a[[b");
  CHECK(unquoted("`a``b`") == "a`b");
  CHECK(unquoted("plain") == "plain");
}

TEST_CASE("only ASCII letters have a case") {
  CHECK(to_lower("Äb_Z@[") == "Äb_z@[");
  CHECK(to_upper("äB_z`{") == "äB_Z`{");
  CHECK(equal_ignoring_case("Content-Type", "content-TYPE"));
  CHECK_FALSE(equal_ignoring_case("ä", "Ä"));
  CHECK_FALSE(equal_ignoring_case("a", "ab"));
}

}  // namespace
}  // namespace quorate
