#include <doctest/doctest.h>

#include "base/util/hex.hpp"
#include "base/util/percent_encoding.hpp"

namespace quorate {
namespace {

TEST_CASE("hex: only whole pairs of digits are bytes") {
  const std::string bytes("\0\xAB\xFF", 3);
  CHECK(to_hex(bytes) == "00abff");
  CHECK(from_hex("00aBFf") == bytes);
  CHECK(from_hex(to_hex("")) == "");
  for (const char* digits : {"0", "abc", "0g", "ab ", "ab  ", "-1", "0x", "\xC3\xA9"})
    CHECK_FALSE(from_hex(digits));
}

TEST_CASE("percent-encoding: all but the unreserved characters are escaped") {
  CHECK(url_encoded("a-._~/ +%é") == "a-._~%2F%20%2B%25%C3%A9");
  CHECK(url_encoded_path("/a?b/#") == "/a%3Fb/%23");
  CHECK(url_decoded("a+b %c3%A9") == "a+b é");
  for (const char* text : {"%", "a%4", "%zz"}) CHECK_FALSE(url_decoded(text));
}

}  // namespace
}  // namespace quorate
