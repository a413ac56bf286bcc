#include "server/cluster/former_log.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

namespace quorate {
namespace {

std::span<const Entry> entries_after(const std::vector<Entry>& entries, Index after) {
  return {std::ranges::upper_bound(entries, after, {}, &Entry::index), entries.end()};
}

}  // namespace

Result<FormerLog> FormerLog::open(const std::filesystem::path& directory) {
  FormerLog log;
  if (!std::filesystem::exists(directory)) return log;
  auto outline = rescue_log(directory, std::numeric_limits<Index>::max() - 1);
  if (!outline) return fail(outline);
  log.directory_ = directory;
  log.base_ = std::move(outline->base);
  log.end_ = {.index = outline->last.index,
              .term = std::max(outline->last.term, outline->hard_state.term)};
  return log;
}

Result<FormerLog::Stretch> FormerLog::entries_of(DatabaseId id, Index after) {
  const auto run = run_after(after);
  if (!run) return fail(run);
  if (*run == nullptr) return Stretch{.reach = after};
  Stretch stretch{.reach = (*run)->reach};
  if (const auto own = (*run)->by_database.find(id); own != (*run)->by_database.end())
    stretch.entries = entries_after(own->second, after);
  return stretch;
}

Result<FormerLog::Stretch> FormerLog::catalog_entries(Index after) {
  const auto run = run_after(after);
  if (!run) return fail(run);
  if (*run == nullptr) return Stretch{.reach = after};
  return Stretch{.entries = entries_after((*run)->catalog, after), .reach = (*run)->reach};
}

Result<const FormerLog::Run*> FormerLog::run_after(Index after) {
  if (after >= end_.index || (base_ && after < base_->position.index)) return nullptr;
  if (const auto next = runs_.upper_bound(after);
      next != runs_.begin() && after <= std::prev(next)->second.reach)
    return &std::prev(next)->second;
  auto rescued = rescue_log(directory_, after);
  if (!rescued) return fail(rescued);
  Run run{.reach = after + rescued->entries.size()};
  for (Entry& entry : rescued->entries) {
    auto& entries =
        entry.kind == EntryKind::catalog ? run.catalog : run.by_database[entry.database];
    entries.push_back(std::move(entry));
  }
  runs_.erase(runs_.lower_bound(after), runs_.upper_bound(run.reach));
  return &runs_.emplace(after, std::move(run)).first->second;
}

}  // namespace quorate
