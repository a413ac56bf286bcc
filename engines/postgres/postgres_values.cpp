#include "engines/postgres/postgres_values.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <string_view>

namespace quorate {
namespace {

// From the catalog pg_type, where they never change.
enum Type : Oid {
  kBool = 16,
  kBytea = 17,
  kInt8 = 20,
  kInt2 = 21,
  kInt4 = 23,
  kText = 25,
  kOid = 26,
  kFloat4 = 700,
  kFloat8 = 701,
  kNumeric = 1700,
};

struct NamedType {
  Oid type;
  std::string_view name;
  // Of arrays of this type.
  Oid array;
};
constexpr std::array<NamedType, 22> kTypes{
    {{kBool, "BOOLEAN", 1000},    {kBytea, "BYTEA", 1001},     {18, "\"char\"", 1002},
     {19, "NAME", 1003},          {kInt8, "BIGINT", 1016},     {kInt2, "SMALLINT", 1005},
     {kInt4, "INTEGER", 1007},    {kText, "TEXT", 1009},       {kOid, "OID", 1028},
     {114, "JSON", 199},          {kFloat4, "REAL", 1021},     {kFloat8, "DOUBLE PRECISION", 1022},
     {869, "INET", 1041},         {1042, "CHARACTER", 1014},   {1043, "CHARACTER VARYING", 1015},
     {1082, "DATE", 1182},        {1083, "TIME", 1183},        {1114, "TIMESTAMP", 1115},
     {1184, "TIMESTAMPTZ", 1185}, {kNumeric, "NUMERIC", 1231}, {2950, "UUID", 2951},
     {3802, "JSONB", 3807}}};

template <typename T>
bool parse_whole(std::string_view text, T& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size();
}

std::string bytes_of(std::string_view text) {
  if (!text.starts_with("\\x")) {
    // A client has chosen the other form, by SET LOCAL bytea_output.
    std::size_t size = 0;
    unsigned char* const unescaped =
        PQunescapeBytea(reinterpret_cast<const unsigned char*>(std::string(text).c_str()), &size);
    std::string bytes(reinterpret_cast<const char*>(unescaped), size);
    PQfreemem(unescaped);
    return bytes;
  }
  const auto digit = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
  std::string bytes;
  bytes.reserve(text.size() / 2);
  for (std::size_t i = 2; i + 1 < text.size(); i += 2)
    bytes += static_cast<char>(digit(text[i]) * 16 + digit(text[i + 1]));
  return bytes;
}

Value real_value(std::string_view text) {
  double number = 0;
  if (text == "Infinity") return std::numeric_limits<double>::infinity();
  if (text == "-Infinity") return -std::numeric_limits<double>::infinity();
  // NaN has no other form in JSON.
  if (text == "NaN" || !parse_whole(text, number)) return std::string(text);
  return number;
}

Value scalar_value(Oid type, std::string_view text) {
  std::int64_t whole = 0;
  switch (type) {
    case kBool: return std::int64_t{text == "t" ? 1 : 0};
    case kInt2:
    case kInt4:
    case kInt8:
    case kOid: parse_whole(text, whole); return whole;
    case kFloat4:
    case kFloat8: return real_value(text);
    case kBytea: return Blob{bytes_of(text)};
    default: return std::string(text);
  }
}

}  // namespace

Value value_of(const PGresult* result, int row, int column) {
  if (PQgetisnull(result, row, column) != 0) return Null{};
  const std::string_view text(PQgetvalue(result, row, column),
                              static_cast<std::size_t>(PQgetlength(result, row, column)));
  return scalar_value(PQftype(result, column), text);
}

std::uint64_t number_at(const PGresult* row, int column) {
  const Value value = value_of(row, 0, column);
  const auto* const number = std::get_if<std::int64_t>(&value);
  return number == nullptr ? 0 : static_cast<std::uint64_t>(*number);
}

std::string type_name(Oid type) {
  const auto scalar = std::ranges::find(kTypes, type, &NamedType::type);
  if (scalar != kTypes.end()) return std::string(scalar->name);
  const auto array = std::ranges::find(kTypes, type, &NamedType::array);
  return array == kTypes.end() ? "" : std::string(array->name) + "[]";
}

std::string to_postgres_text(const Value& value) {
  if (const auto* text = std::get_if<std::string>(&value)) return *text;
  std::array<char, 32> digits{};
  char* end = digits.data();
  if (const auto* whole = std::get_if<std::int64_t>(&value)) {
    end = std::to_chars(digits.data(), digits.data() + digits.size(), *whole).ptr;
  } else if (const auto* real = std::get_if<double>(&value)) {
    if (std::isinf(*real)) return *real > 0 ? "Infinity" : "-Infinity";
    // The shortest text that gives the same number. Integer types take no exponent, so only
    // extreme numbers get one, as in JavaScript.
    const double size = std::abs(*real);
    const bool is_plain = size == 0 || (size >= 1e-6 && size < 1e21);
    end = std::to_chars(digits.data(), digits.data() + digits.size(), *real,
                        is_plain ? std::chars_format::fixed : std::chars_format::scientific)
              .ptr;
  }
  return {digits.data(), end};
}

}  // namespace quorate
