// GET /v1/tables/{table}/rows/{id}/versions
#include <memory>
#include <optional>
#include <utility>

#include "core/util/ascii.hpp"
#include "server/api/handler_tools.hpp"
#include "server/history/backward_scan.hpp"
#include "server/history/change_json.hpp"
#include "server/history/history_access.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_handlers.hpp"
#include "server/rows/row_id.hpp"

namespace quorate {
namespace {

bool is_key_part(const HistoryColumn& column, const ValueView& stored, const Value& wanted) {
  const auto* const number = std::get_if<std::int64_t>(&stored);
  const auto* const wanted_number = std::get_if<std::int64_t>(&wanted);
  if (number != nullptr && wanted_number != nullptr) return *number == *wanted_number;
  const auto* const text = std::get_if<std::string_view>(&stored);
  const auto* const wanted_text = std::get_if<std::string>(&wanted);
  if (text == nullptr || wanted_text == nullptr) return is_same_key(to_value(stored), wanted);
  if (column.collation == "NOCASE") return equal_ignoring_case(*text, *wanted_text);
  const auto trimmed = [&column](std::string_view all) {
    return column.collation == "RTRIM" ? all.substr(0, all.find_last_not_of(' ') + 1) : all;
  };
  return trimmed(*text) == trimmed(*wanted_text);
}

// What one transaction has made of the row with one key, all in all.
class RowVersion final : public TransactionSummary {
 public:
  RowVersion(std::string_view table, const Row& key) : table_(table), key_(key) {}

  void add(HistoryBlockReader::Record record, HistoryBlockReader& reader) override {
    if (record != HistoryBlockReader::Record::row ||
        !equal_ignoring_case(reader.table_name(), table_))
      return;
    const bool was_here = has_key(*reader.table(), reader.before());
    const bool is_here = has_key(*reader.table(), reader.after());
    if (!was_here && !is_here) return;
    // Rows of different definitions cannot be shown side by side, so the last one counts.
    if (!layout_ || *layout_ != *reader.table()) before_ = was_here ? reader.before_bytes() : "";
    layout_ = reader.table();
    after_ = is_here ? reader.after_bytes() : "";
  }

  void prepend(TransactionSummary& earlier) override {
    auto& first = dynamic_cast<RowVersion&>(earlier);
    if (!first.layout_ || (layout_ && *layout_ != *first.layout_)) return;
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
  bool has_key(const HistoryTable& table, const RowImage& row) const {
    const std::vector<std::size_t> places =
        row.empty() ? std::vector<std::size_t>() : key_of(table, row);
    if (places.size() != key_.size()) return false;
    for (std::size_t i = 0; i < places.size(); ++i) {
      if (!is_key_part(table.columns[places[i]], row[places[i]], key_[i])) return false;
    }
    return true;
  }

  std::string_view table_;
  const Row& key_;
  // Null until a change of the row has come.
  std::shared_ptr<const HistoryTable> layout_;
  std::string before_;
  std::string after_;
};

}  // namespace

HandlerResult get_row_versions(const Services& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"before", "limit", "integers"}); !known)
    co_return fail(known);
  if (auto supported = check_history_engine(services); !supported) co_return fail(supported);
  RowOptions options{.deadline = deadline_after(services.limits.default_timeout),
                     .context = request.context};
  const Result<RowTable> table = co_await find_row_table(services, options, request);
  if (!table) co_return fail(table);
  const Result<Row> key = parse_row_id(request.path_arguments.back(), table->layout.key.size());
  if (!key) co_return fail(key);
  const std::string& name = table->layout.table;
  Listing listing{
      .name = "versions", .table = name, .rights = request.context.rights, .summarize = {}};
  listing.summarize = [&name, &key] { return std::make_unique<RowVersion>(name, *key); };
  co_return co_await list_backwards(services, request, std::move(listing));
}

}  // namespace quorate
