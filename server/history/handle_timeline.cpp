// GET /v1/history/transactions
#include <map>
#include <utility>
#include <vector>

#include "base/util/ascii.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/served_database.hpp"
#include "server/history/backward_scan.hpp"
#include "server/history/history_handlers.hpp"

namespace quorate {
namespace {

// Counts the rows of each table that the client may read.
class TableCounts final : public TransactionSummary {
 public:
  TableCounts(const SharedValue<Rights>& rights, std::string_view wanted)
      : rights_(rights), wanted_(wanted) {}

  void add(HistoryBlockReader::Record record, HistoryBlockReader& reader) override {
    if (record == HistoryBlockReader::Record::commit) {
      for (const std::string_view table : reader.unrecorded()) {
        if (check_may_read(rights_, table)) unrecorded_.emplace_back(table);
      }
      return;
    }
    auto found = tables_.find(reader.table_name());
    if (found == tables_.end()) found = tables_.emplace(reader.table_name(), Counts()).first;
    Counts& counts = found->second;
    if (record == HistoryBlockReader::Record::definition) {
      counts.is_redefined = true;
    } else if (reader.operation() == RowOperation::update) {
      ++counts.updated;
    } else {
      ++(reader.operation() == RowOperation::insert ? counts.inserted : counts.deleted);
    }
  }

  void prepend(TransactionSummary& earlier) override {
    for (const auto& [table, more] : dynamic_cast<TableCounts&>(earlier).tables_) {
      Counts& counts = tables_[table];
      counts.inserted += more.inserted;
      counts.updated += more.updated;
      counts.deleted += more.deleted;
      counts.is_redefined |= more.is_redefined;
    }
  }

  bool append_members(std::string& out, IntegerStyle) const override {
    bool is_wanted = false;
    out += R"(,"tables":[)";
    for (const auto& [table, counts] : tables_) {
      is_wanted = is_wanted || wanted_.empty() || equal_ignoring_case(table, wanted_);
      out += out.ends_with('[') ? R"({"table":)" : R"(,{"table":)";
      append_json_string(out, table);
      out.append(R"(,"inserted":)").append(std::to_string(counts.inserted));
      out.append(R"(,"updated":)").append(std::to_string(counts.updated));
      out.append(R"(,"deleted":)").append(std::to_string(counts.deleted));
      out += counts.is_redefined ? R"(,"redefined":true})" : R"(,"redefined":false})";
    }
    out += R"(],"unrecorded_tables":)";
    append_json_strings(out, unrecorded_);
    return is_wanted;
  }

 private:
  struct Counts {
    std::uint64_t inserted = 0;
    std::uint64_t updated = 0;
    std::uint64_t deleted = 0;
    bool is_redefined = false;
  };

  const SharedValue<Rights>& rights_;
  std::string_view wanted_;
  std::map<std::string, Counts, std::less<>> tables_;
  std::vector<std::string> unrecorded_;
};

}  // namespace

HandlerResult get_timeline(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"before", "limit", "table", "integers"});
      !known)
    co_return fail(known);
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  const std::string* const given = request.find_query("table");
  const std::string table = given == nullptr ? "" : *given;
  const SharedValue<Rights>& rights = request.context.rights;
  if (auto may = table.empty() ? Result<void>() : check_may_read(rights, table); !may)
    co_return fail(may);
  Listing listing{.name = "transactions", .table = table, .has_restores = true, .summarize = {}};
  listing.summarize = [&rights, &table] { return std::make_unique<TableCounts>(rights, table); };
  co_return co_await list_backwards(served.access, request, std::move(listing));
}

}  // namespace quorate
