#include "base/data/parameter_rows.hpp"

#include <utility>

namespace quorate {

ParameterRows::ParameterRows(std::size_t count, std::size_t width, Names names, std::string bytes)
    : count_(count),
      width_(width),
      content_(std::make_shared<const Content>(std::move(names), std::move(bytes))) {}

std::optional<ParameterRows> ParameterRows::parse(std::size_t count, std::size_t width, Names names,
                                                  std::string bytes) {
  if (count == 0 || count > kMaxParameterRows || width > kMaxParametersPerRow) return std::nullopt;
  if (!names.empty() && names.size() != width) return std::nullopt;
  std::string_view rest = bytes;
  ValueView value;
  for (std::size_t row = 0; width != 0 && row < count; ++row) {
    for (std::size_t column = 0; column < width; ++column) {
      if (!value_bytes::take(rest, value)) return std::nullopt;
    }
  }
  if (!rest.empty()) return std::nullopt;
  return ParameterRows(count, width, std::move(names), std::move(bytes));
}

const ParameterRows::Names& ParameterRows::names() const {
  static const Names none;
  return content_ ? content_->names : none;
}

bool ParameterRows::operator==(const ParameterRows& other) const {
  return count_ == other.count_ && width_ == other.width_ && names() == other.names() &&
         bytes() == other.bytes();
}

Parameters ParameterRows::places() const {
  Parameters places;
  for (std::size_t i = 0; i < width_; ++i) {
    const auto place = static_cast<std::int64_t>(i);
    if (names().empty()) {
      places.positional.emplace_back(place);
    } else {
      places.named.emplace_back(names()[i], place);
    }
  }
  return places;
}

bool ParameterRowsReader::next() {
  if (left_ == 0) return false;
  --left_;
  // Cannot fail: the bytes were valid when the rows were created.
  for (ValueView& value : row_) static_cast<void>(value_bytes::take(rest_, value));
  return true;
}

ParameterRows ParameterRowsWriter::take(std::size_t width, ParameterRows::Names names) {
  ParameterRows rows(std::exchange(count_, 0), width, std::move(names), std::exchange(bytes_, {}));
  return rows;
}

}  // namespace quorate
