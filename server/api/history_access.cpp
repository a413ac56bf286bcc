#include "server/api/history_access.hpp"

#include <algorithm>
#include <utility>

#include "core/history/table_lineage.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

// A follower has learned by then what the leader has committed.
constexpr std::chrono::milliseconds kCommitPatience{500};

std::optional<std::uint64_t> earliest_since(const HistorySettings& settings) {
  std::optional<std::uint64_t> earliest = settings.all_since;
  for (const auto& [table, since] : settings.tables)
    earliest = std::min(earliest.value_or(since), since);
  return earliest;
}

}  // namespace

Result<void> check_history_engine(SqlDialect dialect) {
  if (dialect == SqlDialect::sqlite) return {};
  return fail(ErrorCode::not_supported,
              "Quorate keeps no history of rows for PostgreSQL. Use its logical decoding: a "
              "publication and a replication slot.");
}

boost::asio::awaitable<Result<HistoryPage>> read_history(const DatabaseAccess& access,
                                                         HistoryQuery query, ReadOptions options) {
  Result<QueryResponse> response =
      co_await query_database(access, to_query(query), std::move(options));
  if (!response) co_return fail(response);
  co_return history_page_in(std::move(response->result));
}

boost::asio::awaitable<Result<HistoryPage>> read_notes(const DatabaseAccess& access,
                                                       const HttpRequest& request,
                                                       Deadline deadline) {
  return read_history(access, {.wants_notes = true},
                      {.deadline = deadline, .context = request.context});
}

boost::asio::awaitable<bool> has_log_reached(const DatabaseAccess& access, const HistoryPage& page,
                                             std::uint64_t index) {
  if (index <= page.through || index <= access.cluster.known_status().commit_index) co_return true;
  const ReadOptions options{.consistency = ReadConsistency::local,
                            .min_index = index,
                            .deadline = deadline_after(kCommitPatience)};
  const Result<HistoryPage> later = co_await read_history(access, {}, options);
  co_return later.has_value();
}

Result<void> check_may_read(const SharedValue<Rights>& rights, std::string_view table) {
  if (!rights || rights->on(table) >= Access::read) return {};
  return fail(ErrorCode::not_permitted, "You may not read the table " + std::string(table) + ".");
}

bool may_see(const SharedValue<Rights>& rights, const HistorySettings& settings,
             const HistoryTable& table, std::uint64_t index) {
  if (!rights || rights->everywhere(Access::read)) return true;
  // While a name has no history, its table may move without a trace.
  if (!settings.lineage || settings.since(table.name).value_or(index + 1) > index) return false;
  const auto [fate, name] = settings.lineage->find(table, index);
  if (fate == TableLineage::Fate::exists) return rights->on(name) >= Access::read;
  // Its rows may be in any table now, so at least the right must have been given for that name.
  return fate == TableLineage::Fate::unknown && rights->tables.contains(table.name) &&
         rights->on(table.name) >= Access::read;
}

std::uint64_t withheld_through(const SharedValue<Rights>& rights, const HistoryPage& page,
                               const std::string& name) {
  const auto gone = page.settings.gone.find(name);
  if (gone == page.settings.gone.end() || find_gap(page, name, gone->second - 1)) return 0;
  return may_see(rights, page.settings, {.name = name}, gone->second) ? 0 : gone->second;
}

std::optional<HistoryGap> find_gap(const HistoryPage& page, std::string_view table,
                                   std::uint64_t after) {
  const std::string name(table);
  const auto since = table.empty() ? earliest_since(page.settings) : page.settings.since(table);
  if (!since) {
    return HistoryGap{
        .detail =
            (table.empty() ? "No table has a history" : "The table " + name + " has no history") +
            ". An admin can switch it on with PUT /v1/history or `quorate history`. With a backup, "
            "`quorate db log` finds earlier changes, also those of a mount."};
  }
  const std::uint64_t oldest = std::max(*since, page.oldest);
  if (after >= oldest) return std::nullopt;
  return HistoryGap{
      .detail = "The history" + (table.empty() ? "" : " of " + name) + " begins after index " +
                std::to_string(oldest) +
                (oldest == *since ? ", when it was switched on." : "; older changes have expired."),
      .oldest = oldest};
}

HttpResponse gap_response(const HistoryGap& gap, std::string_view request_id) {
  if (!gap.oldest) return problem_response(HttpProblem::history_off, gap.detail, request_id);
  return problem_response(HttpProblem::history_gone, gap.detail, request_id, Outcome::not_applied,
                          ",\"oldest_index\":" + std::to_string(*gap.oldest));
}

}  // namespace quorate
