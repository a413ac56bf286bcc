#include "core/data/changes.hpp"

#include <algorithm>

#include "base/data/parameter_rows.hpp"

namespace quorate {
namespace {

bool take_former(std::string_view& rest, std::uint64_t& former) {
  if (rest.size() < sizeof(former)) return false;
  std::memcpy(&former, rest.data(), sizeof(former));
  rest.remove_prefix(sizeof(former));
  return true;
}

}  // namespace

bool ChangesReader::next() {
  if (rest_.empty() || failed_) return false;
  failed_ = !read();
  return !failed_;
}

bool ChangesReader::read() {
  change_.kind = static_cast<ChangeKind>(rest_.front());
  rest_.remove_prefix(1);
  switch (change_.kind) {
    case ChangeKind::definition: return value_bytes::take_bytes(rest_, change_.text);
    case ChangeKind::table: return read_table();
    case ChangeKind::sequence: return read_sequence();
    case ChangeKind::insert: return read_row();
    case ChangeKind::replace:
      return take_former(rest_, change_.former) &&
             value_bytes::take_number(rest_, change_.changed) && read_row();
    case ChangeKind::update: return take_former(rest_, change_.former) && read_update();
    case ChangeKind::remove: return take_former(rest_, change_.former) && read_values(change_.key);
    case ChangeKind::clear: return read_values(change_.key);
    case ChangeKind::schema: return take_former(rest_, change_.former);
  }
  return false;
}

bool ChangesReader::read_table() {
  std::uint64_t key_values = 0;
  std::uint64_t row_values = 0;
  const bool read = value_bytes::take_bytes(rest_, change_.text) &&
                    value_bytes::take_number(rest_, key_values) &&
                    value_bytes::take_number(rest_, row_values);
  if (!read || std::max(key_values, row_values) > kMaxParametersPerRow) return false;
  change_.key.resize(key_values);
  change_.row.resize(row_values);
  row_values_ = row_values;
  return true;
}

bool ChangesReader::read_sequence() {
  std::uint64_t values = 0;
  change_.key.resize(1);
  if (!read_values(change_.key) || !value_bytes::take_number(rest_, values) ||
      values > rest_.size())
    return false;
  change_.row.resize(values);
  return read_values(change_.row);
}

bool ChangesReader::read_row() {
  change_.row.resize(row_values_);
  return read_values(change_.key) && read_values(change_.row);
}

bool ChangesReader::read_update() {
  std::uint64_t values = 0;
  if (!value_bytes::take_number(rest_, values) || values > row_values_) return false;
  change_.row.resize(values);
  change_.places.resize(values);
  if (!read_values(change_.key)) return false;
  for (std::size_t i = 0; i < values; ++i) {
    std::uint64_t& place = change_.places[i];
    if (!value_bytes::take_number(rest_, place) || place >= row_values_) return false;
    if (i != 0 && place <= change_.places[i - 1]) return false;
    if (!value_bytes::take(rest_, change_.row[i])) return false;
  }
  return true;
}

bool ChangesReader::read_values(std::vector<ValueView>& values) {
  return std::ranges::all_of(values,
                             [this](ValueView& value) { return value_bytes::take(rest_, value); });
}

}  // namespace quorate
