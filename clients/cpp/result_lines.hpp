// Splits a streamed result (NDJSON) into its head and its rows, as it arrives.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/json/json_tree.hpp"

namespace quorate {

class ResultLines {
 public:
  // Gets an object with `columns` once, and then each row as an array. Returns false to stop.
  using Take = std::function<bool(const JsonTree& line)>;

  explicit ResultLines(Take take) : take_(std::move(take)) {}

  // Returns false if no more bytes are needed, or if they are no result.
  bool add(std::string_view bytes);

  // Prepares for another response, after one that has not begun.
  void restart() { rest_.clear(); }

  bool has_begun() const { return width_.has_value(); }
  // Whether the last row has arrived, or no more were needed.
  bool is_complete() const { return is_complete_; }
  // The problem with which the server has ended the result, or null.
  const JsonTree& problem() const { return problem_; }

 private:
  bool add_line(std::string_view text);

  Take take_;
  // The start of a line.
  std::string rest_;
  std::optional<std::size_t> width_;
  bool is_complete_ = false;
  JsonTree problem_;
};

}  // namespace quorate
