// Follows the history for one feed, shape or webhook, and gives its sink the decided changes that
// it wants and may see. It shares blocks and large changes with other cursors, waits while the
// subscribers' memory is used up, and runs filters in the hub's lanes under the time limit of a
// statement. Between reads it holds only its place. Runs on one strand.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "server/history/feed_position.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/feeds/subscription.hpp"

namespace quorate {

// The end of a transaction's changes, a definition or a restore. Valid during the call.
struct DecidedEvent {
  // "transaction", "definition" or "restore".
  std::string_view type;
  const HistoryBlock& block;
  HistoryTransaction transaction = {};
  // Of a definition. Without SQL, the table is gone.
  std::string_view table = {};
  std::string_view sql = {};

  // Appends its members, except the type, the changes and the position.
  void append_members(std::string& out) const;
};

// Takes what a cursor finds. It is called on any thread, but only while a read() is awaited.
class ChangeSink {
 public:
  explicit ChangeSink(IntegerStyle integers = IntegerStyle::number) : integers_(integers) {}
  virtual ~ChangeSink() = default;

  // What it has made of the changes so far.
  virtual const OutgoingText& output() const = 0;
  virtual bool is_full() const = 0;
  // May clear images that it does not want. Returns false if it has become full instead.
  virtual bool consider(const HistoryTable&, RowImages&) { return true; }
  // Sinks of the same format render a change alike.
  virtual std::string format() const { return integers_ == IntegerStyle::string ? "string" : ""; }
  virtual void render(const DecodedBlock& block, std::size_t number, const RowImages& images,
                      std::string& out) {
    block.append_row(out, number, images, integers_);
  }
  // Takes a rendered change. Returns false if it has become full instead.
  virtual bool take_change(const DecidedEvent& transaction, const OutgoingText& change) = 0;
  virtual void take_event(const DecidedEvent&, FeedPosition) {}

 private:
  const IntegerStyle integers_;
};

class HistoryCursor {
 public:
  // Its place in the history. A cursor that returns to a spot repeats what followed it.
  struct Spot {
    struct Definition {
      // Counts the transaction's definitions from 1, including those that are left out.
      std::uint32_t number;
      std::string table;
      std::string sql;
    };
    // The next block is at this place or after it.
    HistoryPlace next;
    // Every event up to here has been taken.
    FeedPosition position;
    // Within a block: the next record, and the one that has begun its transaction.
    std::size_t record = 0;
    std::size_t begin = 0;
    // Of that transaction.
    bool has_changes = false;
    std::uint32_t definition_count = 0;
    std::vector<Definition> definitions = {};
    // The last entry whose last block it has passed, and the size of all blocks passed.
    std::uint64_t passed_index = 0;
    std::uint64_t passed_bytes = 0;
    // The names that a webhook's tables have been given. It wants those tables too.
    std::vector<std::string> new_names = {};
  };
  // All that it refers to must outlive the cursor.
  struct Options {
    const FeedServices& feeds;
    const Interest& interest;
    ChangeSink& sink;
    // A client has a request, with its permissions. A webhook sees all. It judges each head, with
    // the notes, and returns false to stop the cursor.
    const HttpRequest* request = nullptr;
    std::function<bool(const HistoryPage&)> accepts = {};
    // Null if it never waits for new changes.
    Subscription* subscription = nullptr;
    // It has not caught up before this index, which a node of this process has applied or soon
    // will.
    std::uint64_t goal = 0;
    // The history is known to reach back far enough as of this index.
    std::uint64_t checked_index = 0;
    // It stops where the changes no longer lead from a table's former rows to its current ones.
    bool needs_continuity = false;
  };
  enum class Step : std::uint8_t { more, caught_up, stopped };

  HistoryCursor(Options options, Spot start);

  // Gives the sink about one page, which may have nothing for it. After caught_up, it first waits
  // for more, at most until `wait_until`. Lets other connections run. Errors: statement_timeout;
  // corrupt; those of RowMatcher::bind() and read_history().
  boost::asio::awaitable<Result<Step>> read(Deadline wait_until);
  // The same for a client. It also fails at a gap, and if the hub or the client is gone.
  boost::asio::awaitable<OrProblem<Step>> read_for_client(Deadline wait_until);
  // Fails if the client cannot log in any more, or has lost the permission to read one of its
  // tables. What was read before a successful check may be sent.
  boost::asio::awaitable<OrProblem<void>> check_rights();

  const Spot& spot() const { return spot_; }
  void return_to(Spot spot) { spot_ = std::move(spot); }
  bool is_between_entries() const { return spot_.next.part == 0 && spot_.record == 0; }
  bool has_caught_up() const { return spot_.position.done() >= options_.goal; }
  // The last entry that it knows of.
  std::uint64_t known_index() const { return known_index_; }
  // It has met a malformed block, so reading again will not help.
  bool is_damaged() const { return is_damaged_; }

 private:
  class BlockWalk;

  News look();
  boost::asio::awaitable<Result<Step>> try_read();
  bool accepts(const HistoryPage& head);
  boost::asio::awaitable<Result<Step>> read_blocks(std::uint64_t through, std::size_t cost);
  bool must_wait_for_room();
  Result<Step> walk(const BlockRun& run, std::size_t lane_cost);
  // Returns caught_up at the end of the block, and `more` if it has to continue later.
  Result<Step> walk_block(const DecodedBlock& block);
  void move_to(HistoryPlace place);

  const Options options_;
  ChangeHub& hub_;
  Spot spot_;
  SharedValue<Rights> rights_;
  // Settings that are older than this index are older than the permissions.
  std::uint64_t rights_index_;
  std::uint64_t known_index_;
  std::shared_ptr<const HistoryPage> head_;
  // Of the blocks that it has found, but not passed.
  std::size_t cost_ = 0;
  // The key and the size of the large text that there was no room for.
  std::pair<std::string, std::size_t> refused_;
  OrProblem<void> reach_;
  bool must_wait_ = false;
  bool has_checked_rights_ = false;
  bool must_pause_ = false;
  bool must_yield_ = false;
  bool is_damaged_ = false;
  // Since when the stored history cannot be read.
  std::optional<Deadline> failing_since_;
};

}  // namespace quorate
