#include "engines/sqlite/diff/unpaired_rows.hpp"
#include <algorithm>
#include <cstdint>
#include <utility>

namespace quorate::diff {

void UnpairedRows::add(bool is_after, std::string identity, const TreeCursor& row) {
  constexpr std::size_t kMaxRowsInMemory = 10'000;
  has_state_.at(is_after ? 1 : 0) = true;
  recent_.push_back({.identity = std::move(identity),
                     .is_after = is_after,
                     .place = {.page = row.page(), .index = row.index()}});
  if (recent_.size() == kMaxRowsInMemory) spill();
}

void UnpairedRows::spill() {
  if (!spilled_)
    spilled_ = open_scratch_database("CREATE TABLE kept (identity, is_after, page, cell)");
  RawStatement insert(spilled_->getHandle(), "INSERT INTO kept VALUES (?, ?, ?, ?)");
  for (const Kept& row : recent_) {
    insert.bind(1, BlobView{row.identity});
    insert.bind(2, std::int64_t{row.is_after});
    insert.bind(3, std::int64_t{row.place.page});
    insert.bind(4, static_cast<std::int64_t>(row.place.index));
    insert.run();
  }
  recent_.clear();
}

void UnpairedRows::pair(const Visit& visit) {
  std::string identity;
  std::array<Place, 2> places{};
  const auto pass_on = [&] {
    const auto [before, after] = std::exchange(places, {});
    return (before.page == 0 && after.page == 0) || visit(before, after);
  };
  const auto take = [&](const Kept& row) {
    Place& own = places.at(row.is_after ? 1 : 0);
    if ((row.identity != identity || own.page != 0) && !pass_on()) return false;
    identity = row.identity;
    own = row.place;
    return true;
  };
  const bool needs_sorting = has_state_[0] && has_state_[1];
  if (!spilled_) {
    if (needs_sorting) std::ranges::sort(recent_, {}, &Kept::identity);
    if (std::ranges::all_of(recent_, take)) pass_on();
    return;
  }
  spill();
  SQLite::Statement rows(*spilled_,
                         needs_sorting ? "SELECT * FROM kept ORDER BY 1" : "SELECT * FROM kept");
  while (rows.executeStep()) {
    if (!take(
            {.identity = rows.getColumn(0).getString(),
             .is_after = rows.getColumn(1).getInt() != 0,
             .place = {.page = rows.getColumn(2).getUInt(), .index = rows.getColumn(3).getUInt()}}))
      return;
  }
  pass_on();
}

}  // namespace quorate::diff
