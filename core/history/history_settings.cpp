#include "core/history/history_settings.hpp"

#include <tuple>
#include <utility>

#include "base/data/bytes.hpp"
#include "core/history/table_lineage.hpp"

namespace quorate {

bool HistorySettings::operator==(const HistorySettings& other) const {
  return std::tie(tables, all_since, keep_seconds, keep_bytes, gone) ==
             std::tie(other.tables, other.all_since, other.keep_seconds, other.keep_bytes,
                      other.gone) &&
         (lineage && other.lineage ? *lineage == *other.lineage : lineage == other.lineage);
}

std::optional<std::uint64_t> HistorySettings::since(std::string_view table) const {
  const auto found = tables.find(table);
  return found == tables.end() ? all_since : found->second;
}

HistorySettings HistorySettings::changed_to(HistorySettings wanted, std::uint64_t index) const {
  wanted.gone = gone;
  if (wanted.all_since) {
    wanted.all_since = all_since.value_or(index);
    wanted.tables = tables;
  }
  for (auto& [table, first] : wanted.tables) first = since(table).value_or(index);
  return wanted;
}

std::string encode(const HistorySettings& settings) {
  Encoder out;
  out.put(settings.keep_seconds);
  out.put(settings.keep_bytes);
  out.put(settings.all_since.has_value());
  out.put(settings.all_since.value_or(0));
  for (const auto* names : {&settings.tables, &settings.gone}) {
    out.put(static_cast<std::uint32_t>(names->size()));
    for (const auto& [table, index] : *names) {
      out.put(std::string_view(table));
      out.put(index);
    }
  }
  return out.take();
}

std::optional<HistorySettings> decode_history_settings(std::string_view bytes) {
  Decoder in(bytes);
  HistorySettings settings{.keep_seconds = in.get<std::int64_t>(),
                           .keep_bytes = in.get<std::uint64_t>()};
  const bool has_all = in.get_bool();
  const auto all_since = in.get<std::uint64_t>();
  if (has_all) settings.all_since = all_since;
  for (auto* names : {&settings.tables, &settings.gone}) {
    for (std::uint32_t left = in.get_count(1); left != 0 && !in.failed(); --left) {
      std::string table = in.get_string();
      (*names)[std::move(table)] = in.get<std::uint64_t>();
    }
  }
  if (in.failed()) return std::nullopt;
  return settings;
}

}  // namespace quorate
