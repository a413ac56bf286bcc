// Writes the messages of Electric's protocol: as the items of a JSON array, or as Server-Sent
// Events. The shape must outlive the writer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "server/history/shapes/shape_definition.hpp"

namespace quorate {

class ShapeMessages {
 public:
  ShapeMessages(const Shape& shape, bool as_events);

  // Appends the opening or closing bracket, unless these are events.
  void open(std::string& out) const;
  void close(std::string& out) const;

  // A row that shape_query() has returned.
  void initial_row(std::string& out, const RowImage& row);
  // Writes what the change means to the shape, which may be nothing, as if no message came before.
  // A row that is not in the shape is empty.
  void render_change(std::string& out, const RowImage& before, const RowImage& after,
                     std::uint64_t index);
  // Counts a message, and appends what must come between it and the last one.
  void separate(std::string& out);
  // Writers of the same format render a change alike.
  std::string format() const;
  // Tells that the client has seen all transactions up to this index, although not as changes.
  void snapshot_end(std::string& out, std::uint64_t index);
  void up_to_date(std::string& out, std::uint64_t index);

  std::size_t count() const { return count_; }

 private:
  using Places = std::vector<std::size_t>;

  std::string key(const RowImage& row) const;
  void update(std::string& out, const RowImage& before, const RowImage& after, std::uint64_t index);
  void begin_row(std::string& out, const RowImage& row, const Places& places);
  void append_values(std::string& out, const RowImage& row, const Places& places) const;
  void end_row(std::string& out, RowOperation operation, std::uint64_t index) const;
  void begin(std::string& out);
  void end(std::string& out) const;

  const Shape& shape_;
  const bool as_events_;
  // The same in all messages.
  std::string key_prefix_;
  std::string relation_;
  std::size_t count_ = 0;
};

}  // namespace quorate
