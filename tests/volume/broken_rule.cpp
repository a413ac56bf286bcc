// Part of quorate-broken, the program of the negative controls that need real processes. It
// breaks the rule that the variable BROKEN_VOLUME_RULE names.
#include <array>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

constexpr auto kBreakable = std::to_array<std::pair<std::string_view, VolumeRule>>({
    {"mirror_before_ticket", VolumeRule::mirror_before_ticket},
    {"mirror_before_change", VolumeRule::mirror_before_change},
    {"mirror_wal_header", VolumeRule::mirror_wal_header},
    {"mirror_tail_at_open", VolumeRule::mirror_tail_at_open},
    {"mirror_tail_at_release", VolumeRule::mirror_tail_at_release},
    {"check_wal_index", VolumeRule::check_wal_index},
    {"hold_responses", VolumeRule::hold_responses},
});

[[gnu::constructor]] void break_rule() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread runs yet
  const char* const wanted = std::getenv("BROKEN_VOLUME_RULE");
  for (const auto& [name, rule] : kBreakable) {
    if (wanted != nullptr && name == wanted) broken_volume_rule() = rule;
  }
}

}  // namespace
}  // namespace quorate::volume
