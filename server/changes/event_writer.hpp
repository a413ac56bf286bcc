// Turns blocks of the history into the events that one subscriber wants, as JSON. It keeps no
// changes, so a transaction may be of any size. Not thread-safe.
#pragma once

#include <cstddef>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/util/shared_value.hpp"
#include "server/changes/decoded_block.hpp"
#include "server/changes/watch_index.hpp"
#include "server/history/feed_position.hpp"

namespace quorate {

struct EventFormat {
  // As Server-Sent Events. Otherwise they are the elements of an array.
  bool is_stream = false;
  IntegerStyle integers = IntegerStyle::number;
  // Events with a position.
  std::size_t limit = std::numeric_limits<std::size_t>::max();
  // Follows each position: see mark_of_cluster().
  std::string mark = {};
};

class EventWriter {
 public:
  // Leaves out everything up to `after`. The interest must outlive it.
  EventWriter(const Interest& interest, SharedValue<Rights> rights, EventFormat format,
              FeedPosition after)
      : interest_(interest),
        rights_(std::move(rights)),
        format_(std::move(format)),
        position_(after) {}

  // Appends the events of the next block. It must get all blocks of an entry, from the first one
  // on. It stops for good once it is_full(). Errors: those of RowMatcher::bind(); corrupt.
  Result<void> write(const DecodedBlock& block, std::string& out);
  // Nothing else concerns the subscriber before this entry.
  void skip_to(std::uint64_t entry);
  // Appends a whole event without a position. `members` are without braces.
  void write_plain(std::string_view members, std::string& out);
  // The caller has sent what was appended so far, and continues with an empty string.
  void note_sent();
  // Removes an incomplete event from the end of `out`. Returns false if a part of it was sent.
  bool take_back_open_event(std::string& out);

  // Everything up to here has been written.
  const FeedPosition& position() const { return position_; }
  bool is_within_event() const { return is_open_; }
  std::size_t events() const { return events_; }
  bool is_full() const { return events_ >= format_.limit; }
  // Returns true once after an event for a definition or a restore.
  bool take_redefined() { return std::exchange(is_redefined_, false); }

  const EventFormat& format() const { return format_; }
  const SharedValue<Rights>& rights() const { return rights_; }
  void set_rights(SharedValue<Rights> rights) { rights_ = std::move(rights); }
  // Must be called before write(), with settings that are no older than its block.
  void set_settings(std::shared_ptr<const HistorySettings> settings) {
    settings_ = std::move(settings);
  }

 private:
  struct Definition {
    // Counts the transaction's definitions from 1, including those that are left out.
    std::uint32_t number;
    std::string table;
    std::string sql;
  };
  // The table of the last row.
  struct Rows {
    const HistoryTable* table = nullptr;
    bool is_wanted = false;
    BoundFilters filters = {};
    RowImages images = {};
  };

  bool wants(std::string_view table, std::uint64_t index) const;
  Result<void> write_row(const DecodedBlock& block, std::size_t number, Rows& rows,
                         std::string& out);
  void begin_change(const HistoryBlock& block, std::string& out);
  void note_definition(const DecodedBlock::Record& record, std::uint64_t index);
  void write_commit(const HistoryBlock& block, bool ends_entry, std::string& out);
  void write_restore(const HistoryBlock& block, std::string& out);
  void begin_event(std::string_view type, std::string& out);
  void end_event(FeedPosition position, std::string& out);

  const Interest& interest_;
  SharedValue<Rights> rights_;
  std::shared_ptr<const HistorySettings> settings_;
  const EventFormat format_;
  FeedPosition position_;
  std::size_t events_ = 0;
  bool has_written_ = false;
  bool is_redefined_ = false;

  // Of the current transaction. Its id and user point into the current block.
  HistoryTransaction transaction_;
  std::vector<Definition> definitions_;
  std::uint32_t definition_count_ = 0;
  // Its event has begun: at this offset of the output, or in a part that was sent.
  bool is_open_ = false;
  std::size_t open_at_ = std::string::npos;
};

}  // namespace quorate
