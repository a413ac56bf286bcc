#include "base/data/value_bytes.hpp"

namespace quorate {

Value to_value(const ValueView& view) {
  if (const auto* integer = std::get_if<std::int64_t>(&view)) return *integer;
  if (const auto* real = std::get_if<double>(&view)) return *real;
  if (const auto* text = std::get_if<std::string_view>(&view)) return std::string(*text);
  if (const auto* blob = std::get_if<BlobView>(&view)) return Blob{std::string(blob->bytes)};
  return Null{};
}

void value_bytes::put(std::string& out, const Value& value) {
  if (const auto* integer = std::get_if<std::int64_t>(&value)) return put(out, *integer);
  if (const auto* real = std::get_if<double>(&value)) return put(out, *real);
  if (const auto* text = std::get_if<std::string>(&value)) return put_text(out, *text);
  if (const auto* blob = std::get_if<Blob>(&value)) return put_blob(out, blob->bytes);
  put_null(out);
}

}  // namespace quorate
