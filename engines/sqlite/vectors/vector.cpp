#include "engines/sqlite/vectors/vector.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>

#include "base/sql/sql_lexer.hpp"

namespace quorate {
namespace {

static_assert(std::endian::native == std::endian::little, "Elements are stored little-endian.");

struct VectorTypeNames {
  VectorType type;
  std::string_view name;
  std::string_view other_name;
};

constexpr auto kVectorTypes = std::to_array<VectorTypeNames>({
    {VectorType::f32, "F32_BLOB", "FLOAT32"},
    {VectorType::f64, "F64_BLOB", "FLOAT64"},
    {VectorType::bit, "F1BIT_BLOB", "FLOAT1BIT"},
    {VectorType::f8, "F8_BLOB", "FLOAT8"},
    {VectorType::f16, "F16_BLOB", "FLOAT16"},
    {VectorType::bf16, "FB16_BLOB", "FLOATB16"},
});

// After the elements of F8_BLOB: the step, the lowest value, a zero, and the bytes of padding.
constexpr std::size_t kScaleBytes = 2 * sizeof(float) + 2;
constexpr float kHighestLevel = 255;

template <typename Number>
Number number_at(std::string_view bytes, std::size_t index) {
  Number number{};
  std::memcpy(&number, bytes.data() + index * sizeof(Number), sizeof(Number));
  return number;
}

template <typename Number>
void append_number(std::string& bytes, Number number) {
  const auto raw = std::bit_cast<std::array<char, sizeof(Number)>>(number);
  bytes.append(raw.data(), raw.size());
}

// Takes a BLOB without the byte for its type.
std::optional<std::size_t> dimensions_in(std::string_view body, VectorType type) {
  const auto whole = [body](std::size_t each) {
    return body.size() % each == 0 ? std::optional(body.size() / each) : std::nullopt;
  };
  const std::size_t unused = body.empty() ? 0 : static_cast<unsigned char>(body.back());
  switch (type) {
    case VectorType::f32: return whole(sizeof(float));
    case VectorType::f64: return whole(sizeof(double));
    case VectorType::f16:
    case VectorType::bf16: return whole(sizeof(std::uint16_t));
    case VectorType::bit:
      if (unused < 8 || unused > 8 * body.size()) return std::nullopt;
      return 8 * body.size() - unused;
    case VectorType::f8:
      if (body.size() < kScaleBytes + unused || (body.size() - kScaleBytes) % sizeof(float) != 0)
        return std::nullopt;
      return body.size() - kScaleBytes - unused;
  }
  return std::nullopt;
}

double element_at(const VectorView& vector, std::size_t i) {
  const std::string_view bytes = vector.bytes;
  switch (vector.shape.type) {
    case VectorType::f32: return number_at<float>(bytes, i);
    case VectorType::f64: return number_at<double>(bytes, i);
    case VectorType::f16: return static_cast<double>(number_at<_Float16>(bytes, i));
    case VectorType::bf16:
      return std::bit_cast<float>(std::uint32_t{number_at<std::uint16_t>(bytes, i)} << 16);
    case VectorType::bit: return ((number_at<std::uint8_t>(bytes, i / 8) >> (i % 8)) & 1) * 2 - 1;
    case VectorType::f8: break;
  }
  const std::string_view scale = bytes.substr(bytes.size() - 1 - kScaleBytes);
  const float above =
      number_at<float>(scale, 0) * static_cast<float>(number_at<std::uint8_t>(bytes, i));
  return above + number_at<float>(scale, 1);
}

std::string encode_bits(std::span<const double> elements) {
  // With the count of unused bits, the length must be even.
  std::string bytes(((elements.size() + 7) / 8) | 1, '\0');
  for (std::size_t i = 0; i < elements.size(); ++i) {
    if (elements[i] > 0) bytes[i / 8] = static_cast<char>(bytes[i / 8] | (1 << (i % 8)));
  }
  bytes += static_cast<char>(8 * (bytes.size() + 1) - elements.size());
  return bytes;
}

std::string encode_levels(std::span<const double> elements) {
  const float lowest = elements.empty() ? 0 : static_cast<float>(std::ranges::min(elements));
  const float highest = elements.empty() ? 0 : static_cast<float>(std::ranges::max(elements));
  const float step = (highest - lowest) / kHighestLevel;
  std::string bytes;
  for (const double element : elements) {
    const float level = std::round((static_cast<float>(element) - lowest) / step);
    // It is not a number if all elements are equal.
    append_number(bytes, static_cast<std::uint8_t>(level > 0 ? std::min(level, kHighestLevel) : 0));
  }
  const std::size_t padding = (sizeof(float) - bytes.size() % sizeof(float)) % sizeof(float);
  bytes.append(padding, '\0');
  append_number(bytes, step);
  append_number(bytes, lowest);
  bytes.append({'\0', static_cast<char>(padding)});
  return bytes;
}

std::string_view without_spaces(std::string_view text) {
  while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
  return text;
}

std::unexpected<Error> too_many_dimensions() {
  return fail(ErrorCode::sql_error,
              "A vector has at most " + std::to_string(kMaxDimensions) + " dimensions.");
}

}  // namespace

std::optional<VectorShape> shape_of_type(std::string_view declared) {
  SqlLexer lexer(declared);
  const SqlToken name = lexer.next();
  const auto* const names = std::ranges::find_if(kVectorTypes, [&](const VectorTypeNames& each) {
    return name.is(each.name) || name.is(each.other_name);
  });
  if (names == kVectorTypes.end() || !lexer.next().is("(")) return std::nullopt;
  const std::string_view number = lexer.next().text;
  VectorShape shape{.type = names->type};
  const auto read = std::from_chars(number.begin(), number.end(), shape.dimensions);
  const bool is_whole = read.ptr == number.end() && lexer.next().is(")") && !lexer.next();
  if (!is_whole || shape.dimensions == 0 || shape.dimensions > kMaxDimensions) return std::nullopt;
  return shape;
}

std::string type_of_shape(const VectorShape& shape) {
  return std::string(std::ranges::find(kVectorTypes, shape.type, &VectorTypeNames::type)->name) +
         '(' + std::to_string(shape.dimensions) + ')';
}

Result<VectorView> view_vector(std::string_view blob) {
  const bool has_type = blob.size() % 2 != 0;
  const VectorType type = has_type ? static_cast<VectorType>(blob.back()) : VectorType::f32;
  const std::optional<std::size_t> dimensions =
      dimensions_in(blob.substr(0, blob.size() - (has_type ? 1 : 0)), type);
  if (!dimensions) {
    return fail(ErrorCode::sql_error,
                "This BLOB of " + std::to_string(blob.size()) + " bytes is not a vector.");
  }
  if (*dimensions > kMaxDimensions) return too_many_dimensions();
  return VectorView{.shape = {.type = type, .dimensions = *dimensions}, .bytes = blob};
}

std::vector<double> elements_of(const VectorView& vector) {
  std::vector<double> elements(vector.shape.dimensions);
  for (std::size_t i = 0; i < elements.size(); ++i) elements[i] = element_at(vector, i);
  return elements;
}

std::string encode_vector(std::span<const double> elements, VectorType type) {
  if (type == VectorType::bit) return encode_bits(elements) + static_cast<char>(type);
  if (type == VectorType::f8) return encode_levels(elements) + static_cast<char>(type);
  std::string bytes;
  for (const double element : elements) {
    const auto single = static_cast<float>(element);
    if (type == VectorType::f32) append_number(bytes, single);
    if (type == VectorType::f64) append_number(bytes, element);
    if (type == VectorType::f16) append_number(bytes, static_cast<_Float16>(single));
    if (type == VectorType::bf16)
      append_number(bytes, static_cast<std::uint16_t>(std::bit_cast<std::uint32_t>(single) >> 16));
  }
  if (type != VectorType::f32) bytes += static_cast<char>(type);
  return bytes;
}

Result<std::vector<double>> parse_vector(std::string_view text) {
  text = without_spaces(text);
  if (!text.starts_with('[') || !text.ends_with(']'))
    return fail(ErrorCode::sql_error, "The text of a vector is numbers in brackets: [1, 2.5, 3].");
  text = without_spaces(text.substr(1, text.size() - 2));
  std::vector<double> elements;
  for (bool has_more = !text.empty(); has_more;) {
    if (elements.size() == kMaxDimensions) return too_many_dimensions();
    const std::size_t comma = text.find(',');
    has_more = comma != std::string_view::npos;
    std::string_view number = without_spaces(text.substr(0, comma));
    if (number.starts_with('+') && !number.starts_with("+-")) number.remove_prefix(1);
    double& element = elements.emplace_back();
    const auto read = std::from_chars(number.begin(), number.end(), element);
    if (read.ec != std::errc() || read.ptr != number.end() || !std::isfinite(element)) {
      return fail(ErrorCode::sql_error, "Element " + std::to_string(elements.size()) +
                                            " of the vector is not a finite number.");
    }
    if (has_more) text.remove_prefix(comma + 1);
  }
  return elements;
}

std::string format_vector(std::span<const double> elements) {
  constexpr int kDigits = 6;
  std::string text = "[";
  for (const double element : elements) {
    std::array<char, 32> digits{};
    // Adding zero turns -0 into 0.
    const auto written = std::to_chars(digits.begin(), digits.end(), element + 0.0,
                                       std::chars_format::general, kDigits);
    if (text.size() > 1) text += ',';
    text.append(digits.data(), written.ptr);
  }
  return text + ']';
}

}  // namespace quorate
