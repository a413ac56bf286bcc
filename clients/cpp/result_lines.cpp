#include "clients/cpp/result_lines.hpp"

#include "base/text/line_ends.hpp"

namespace quorate {
namespace {

// A row with SQLite's largest value, in base64, is shorter.
constexpr std::size_t kMaxResultLineBytes = 2'000'000'000;

}  // namespace

bool ResultLines::add(std::string_view bytes) {
  return feed_lines(rest_, bytes, [this](std::string_view line) { return add_line(line); }) &&
         rest_.size() <= kMaxResultLineBytes;
}

bool ResultLines::add_line(std::string_view text) {
  JsonTree line = JsonTree::parse(text, nullptr, false);
  if (!width_) {
    if (!line.contains("columns") || !line["columns"].is_array()) return false;
    width_ = line["columns"].size();
  } else if (!line.is_array() || line.size() != *width_) {
    is_complete_ = line.contains("end");
    if (line.contains("error")) problem_ = line["error"];
    return is_complete_;
  }
  is_complete_ = !take_(line);
  return !is_complete_;
}

}  // namespace quorate
