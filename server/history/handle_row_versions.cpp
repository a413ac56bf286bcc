// GET /v1/tables/{table}/rows/{id}/versions
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "engines/sqlite/values/key_equality.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/served_database.hpp"
#include "server/history/backward_scan.hpp"
#include "server/history/change_json.hpp"
#include "server/history/history_handlers.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_id.hpp"

namespace quorate {
namespace {

// A key, as each definition of its table compares it.
class WantedKey {
 public:
  explicit WantedKey(Row key) : key_(std::move(key)) {}

  bool was_found() const { return was_found_; }

  bool is_key_of(const std::shared_ptr<const HistoryTable>& table, const RowImage& row) {
    if (table != table_) bind(table);
    if (row.empty() || places_.size() != key_.size()) return false;
    for (std::size_t i = 0; i < places_.size(); ++i) {
      if (!equals_key_part(row[places_[i]], compared_[i], table->columns[places_[i]].collation))
        return false;
    }
    was_found_ = true;
    return true;
  }

 private:
  void bind(const std::shared_ptr<const HistoryTable>& table) {
    table_ = table;
    places_ = key_of(*table, {});
    compared_.clear();
    for (std::size_t i = 0; i < places_.size() && i < key_.size(); ++i) {
      const Affinity affinity = affinity_of(table->columns[places_[i]].type, table->is_strict);
      compared_.push_back(compared_as(key_[i], affinity));
    }
  }

  Row key_;
  bool was_found_ = false;
  std::shared_ptr<const HistoryTable> table_;
  std::vector<std::size_t> places_;
  Row compared_;
};

// What one transaction has made of the row with one key, all in all.
class RowVersion final : public TransactionSummary {
 public:
  explicit RowVersion(WantedKey& key) : key_(key) {}

  void add(HistoryBlockReader::Record record, HistoryBlockReader& reader) override {
    if (record != HistoryBlockReader::Record::row) return;
    const bool was_here = key_.is_key_of(reader.table(), reader.before());
    const bool is_here = key_.is_key_of(reader.table(), reader.after());
    if (!was_here && !is_here) return;
    // Rows of different definitions cannot be shown side by side, so the last one counts.
    if (!layout_ || layout_->columns != reader.table()->columns)
      before_ = was_here ? reader.before_bytes() : "";
    layout_ = reader.table();
    after_ = is_here ? reader.after_bytes() : "";
  }

  void prepend(TransactionSummary& earlier) override {
    auto& first = dynamic_cast<RowVersion&>(earlier);
    if (!first.layout_ || (layout_ && layout_->columns != first.layout_->columns)) return;
    if (!layout_) after_ = std::move(first.after_);
    layout_ = first.layout_;
    before_ = std::move(first.before_);
  }

  bool append_members(std::string& out, IntegerStyle integers) const override {
    if (before_ == after_) return false;
    RowImage before;
    RowImage after;
    decode_image(before_, before_.empty() ? 0 : layout_->columns.size(), before);
    decode_image(after_, after_.empty() ? 0 : layout_->columns.size(), after);
    std::string change;
    append_change(change, *layout_, before, after, integers);
    out.append(",").append(change, 1, change.size() - 2);
    return true;
  }

 private:
  WantedKey& key_;
  // Null until a change of the row has come.
  std::shared_ptr<const HistoryTable> layout_;
  std::string before_;
  std::string after_;
};

}  // namespace

HandlerResult get_row_versions(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"before", "limit", "integers"}); !known)
    co_return fail(known);
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  RowOptions options{.deadline = deadline_after(served.limits.core.default_timeout),
                     .context = request.context};
  const Result<RowTable> table = co_await find_row_table(served.access, options, request);
  if (!table) co_return fail(table);
  const Result<RowKey> key = parse_row_key(request.path_arguments.back(), table->description);
  if (!key) co_return fail(key);
  const std::string& name = table->layout.table;
  Listing listing{.name = "versions",
                  .table = name,
                  .row = HistoryRowKey{.table = name, .key = key->values},
                  .summarize = {}};
  WantedKey wanted(key->values);
  listing.summarize = [&wanted] { return std::make_unique<RowVersion>(wanted); };
  // The path names the text only if no row has ever had the number, whichever page is asked for.
  if (key->values != key->as_text) {
    HttpRequest newest;
    newest.query.push_back({.name = "limit", .value = "1"});
    newest.context = request.context;
    const Result<HttpResponse> listed = co_await list_backwards(served.access, newest, listing);
    if (!listed) co_return fail(listed);
    if (!wanted.was_found()) wanted = WantedKey(key->as_text);
  }
  co_return co_await list_backwards(served.access, request, std::move(listing));
}

}  // namespace quorate
