#include "core/history/table_lineage.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/data/bytes.hpp"

namespace quorate {
namespace {

// Every page of the history carries the lineage. Earlier tables of a name count as ended.
constexpr std::size_t kMostTenures = 1'000;

}  // namespace

TableLineage TableLineage::of_gone_names(const HistorySettings& settings) {
  TableLineage lineage;
  for (const auto& [name, index] : settings.gone)
    lineage.add(name, {.until = {.index = index + 1}, .fate = Fate::unknown});
  return lineage;
}

std::optional<TableLineage> TableLineage::decode(std::string_view bytes) {
  Decoder in(bytes);
  TableLineage lineage;
  lineage.known_from_ = in.get<std::uint64_t>();
  while (!in.at_end() && !in.failed()) {
    std::vector<Tenure>& tenures = lineage.tenures_[in.get_string()];
    for (std::uint32_t left = in.get_count(1); left != 0 && !in.failed(); --left) {
      const Moment until{.index = in.get<std::uint64_t>(), .moves = in.get<std::uint32_t>()};
      const auto fate = static_cast<Fate>(in.get<std::uint8_t>());
      if (fate > Fate::unknown) in.refuse();
      tenures.push_back({.until = until, .fate = fate, .name_now = in.get_string()});
    }
  }
  if (in.failed()) return std::nullopt;
  return lineage;
}

std::string TableLineage::encode() const {
  Encoder out;
  out.put(known_from_);
  for (const auto& [name, tenures] : tenures_) {
    out.put(std::string_view(name));
    out.put(static_cast<std::uint32_t>(tenures.size()));
    for (const Tenure& tenure : tenures) {
      out.put(tenure.until.index);
      out.put(tenure.until.moves);
      out.put(static_cast<std::uint8_t>(tenure.fate));
      out.put(std::string_view(tenure.name_now));
    }
  }
  return out.take();
}

bool TableLineage::follow(std::uint64_t index, std::string_view block) {
  using Record = HistoryBlockReader::Record;
  bool has_changed = false;
  HistoryBlockReader reader(block);
  for (Record record = reader.next(); record != Record::end; record = reader.next()) {
    // A block that cannot be read may hide any move.
    if (record == Record::restore || record == Record::malformed) {
      tenures_.clear();
      known_from_ = record == Record::restore ? index : index + 1;
      return true;
    }
    // A table is gone without a move only if the leader was of a release that records none.
    if (record == Record::definition && reader.definition().empty() &&
        reader.table()->moves_before == 0) {
      relabel(reader.table_name(), Fate::ended, {});
      add(reader.table_name(), {.until = {.index = index + 1}, .fate = Fate::unknown});
      has_changed = true;
    }
  }
  for (const auto& [number, move] : reader.moves()) {
    const Fate fate = move.to ? Fate::exists : Fate::ended;
    const std::string name_now(move.to.value_or(""));
    relabel(move.from, fate, name_now);
    if (move.is_recorded)
      add(move.from,
          {.until = {.index = index, .moves = number}, .fate = fate, .name_now = name_now});
  }
  return has_changed || !reader.moves().empty();
}

void TableLineage::relabel(std::string_view name, Fate fate, std::string_view name_now) {
  for (auto& [former_name, tenures] : tenures_) {
    for (Tenure& tenure : tenures) {
      if (tenure.fate != Fate::exists || !equal_ignoring_case(tenure.name_now, name)) continue;
      tenure.fate = fate;
      tenure.name_now = name_now;
    }
  }
}

void TableLineage::add(std::string_view name, Tenure tenure) {
  std::vector<Tenure>& tenures = tenures_[std::string(name)];
  tenures.push_back(std::move(tenure));
  // Of neighbours with one fate, the later one can stand for both.
  const auto are_alike = [](const Tenure& one, const Tenure& other) {
    return one.fate == other.fate && one.name_now == other.name_now;
  };
  tenures.erase(tenures.begin(), std::unique(tenures.rbegin(), tenures.rend(), are_alike).base());
  if (tenures.size() <= kMostTenures) return;
  tenures.erase(tenures.begin());
  tenures.front() = {.until = tenures.front().until};
}

bool TableLineage::forget(std::uint64_t index) {
  bool has_changed = false;
  for (auto& [name, tenures] : tenures_) {
    const auto kept =
        std::ranges::upper_bound(tenures, Moment{.index = index + 1}, {}, &Tenure::until);
    if (kept == tenures.begin()) continue;
    // A subscriber may still hold blocks that have expired.
    known_from_ = std::max(known_from_, std::min(std::prev(kept)->until.index, index) + 1);
    tenures.erase(tenures.begin(), kept);
    has_changed = true;
  }
  std::erase_if(tenures_, [](const auto& each) { return each.second.empty(); });
  return has_changed;
}

TableLineage::Present TableLineage::find(const HistoryTable& table, std::uint64_t index) const {
  if (index < known_from_) return {};
  if (const auto found = tenures_.find(table.name); found != tenures_.end()) {
    const Moment moment{.index = index, .moves = table.moves_before};
    const auto tenure = std::ranges::upper_bound(found->second, moment, {}, &Tenure::until);
    if (tenure != found->second.end()) return {.fate = tenure->fate, .name = tenure->name_now};
  }
  return {.fate = Fate::exists, .name = table.name};
}

bool TableLineage::is_past_of(std::string_view name, const HistoryTable& table,
                              std::uint64_t index) const {
  const Present present = find(table, index);
  return equal_ignoring_case(name, present.fate == Fate::exists ? present.name : table.name);
}

std::vector<std::string> TableLineage::names_of(std::string_view name) const {
  std::vector<std::string> names{std::string(name)};
  const auto is_it = [name](const Tenure& tenure) {
    return tenure.fate == Fate::exists && equal_ignoring_case(tenure.name_now, name);
  };
  for (const auto& [former_name, tenures] : tenures_) {
    if (std::ranges::any_of(tenures, is_it)) names.push_back(former_name);
  }
  return names;
}

}  // namespace quorate
