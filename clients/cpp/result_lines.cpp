#include "clients/cpp/result_lines.hpp"

namespace quorate {
namespace {

// A row with SQLite's largest value, in base64, is shorter.
constexpr std::size_t kMaxResultLineBytes = 2'000'000'000;

}  // namespace

bool ResultLines::add(std::string_view bytes) {
  for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos;) {
    rest_ += bytes.substr(0, end);
    bytes.remove_prefix(end + 1);
    if (!add_line(rest_)) return false;
    rest_.clear();
  }
  rest_ += bytes;
  return rest_.size() <= kMaxResultLineBytes;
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
