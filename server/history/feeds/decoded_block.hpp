// A block of the history, split into its records. Any number of subscribers may share it: the JSON
// of a change is made when the first of them needs it, and kept for the others. Thread-safe.
#pragma once

#include <array>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/json/json_writer.hpp"
#include "core/history/history_block.hpp"
#include "core/history/history_query.hpp"
#include "server/history/feeds/subscriber_memory.hpp"

namespace quorate {

struct RowImages;

class DecodedBlock {
 public:
  using Kind = HistoryBlockReader::Record;
  struct Record {
    Kind kind = Kind::end;
    // Of the transaction that begins.
    std::uint32_t ordinal = 0;
    // How many of moves() come before it.
    std::uint32_t moves_before = 0;
    // Of a row or a definition. Within the block, equal tables are the same object.
    const HistoryTable* table = nullptr;
    // begin: the id and the user. row: the images before and after, in the format of value_bytes.
    // definition: the table's name and its SQL.
    std::string_view first = {};
    std::string_view second = {};

    std::size_t bytes() const { return first.size() + second.size(); }
  };

  // It counts in `memory`, which must outlive it, and keeps JSON only while there is room. If the
  // block is malformed, its last record says so.
  DecodedBlock(HistoryBlock block, SubscriberMemory& memory);

  const HistoryBlock& stored() const { return stored_; }
  const std::vector<Record>& records() const { return records_; }
  // The renames and drops that it tells of, in their order.
  const std::vector<TableMove>& moves() const { return moves_; }
  // The place of the block that follows, or one before it.
  HistoryPlace next_place() const;
  // No transaction ends in it, and it has no definition.
  bool has_only_rows() const;

  // Appends the change of the row with this number in records(). One image may have been cleared.
  void append_row(std::string& out, std::size_t number, const RowImages& images,
                  IntegerStyle integers) const;

 private:
  const HistoryBlock stored_;
  std::vector<Record> records_;
  std::vector<TableMove> moves_;
  std::vector<std::shared_ptr<const HistoryTable>> tables_;
  const SubscriberMemory& memory_;

  mutable std::mutex mutex_;
  // Guarded by mutex_. For each IntegerStyle, by the number of the record.
  mutable std::array<std::vector<std::string>, 2> json_;
  // Guarded by mutex_.
  mutable SubscriberMemory::Charge charge_;
};

// The images of a row record. One object serves many records, so that it allocates only once.
struct RowImages {
  RowImage before;
  RowImage after;

  void decode(const DecodedBlock::Record& row);
  bool empty() const { return before.empty() && after.empty(); }
};

// The last entry of which a reader at this place has seen anything.
inline std::uint64_t seen_index(HistoryPlace next) {
  return next.part == 0 ? next.index - 1 : next.index;
}

}  // namespace quorate
