#include "core/storage/cluster_meta.hpp"

#include <array>
#include <utility>

#include "base/data/value_bytes.hpp"
#include "core/cluster/accounts.hpp"

namespace quorate {

Result<void> advance_meta(ClusterMeta& meta, const MetaChange& change, std::int64_t most_step_us) {
  if (change.clock_us != 0) pass_time(meta, change.clock_us, most_step_us);
  if (change.mode) meta.mode = *change.mode;
  if (change.membership) meta.membership = *change.membership;
  if (change.accounts) {
    auto accounts = decode_accounts(meta.accounts);
    if (accounts) accounts = decode_accounts(*change.accounts, std::move(*accounts));
    if (!accounts) return fail(accounts);
    meta.accounts = encode(*accounts);
  }
  return {};
}

std::string encode_meta(const ClusterMeta& meta) {
  std::string bytes;
  for (const std::string& text :
       {meta.cluster_id, meta.node_id, meta.role, std::string(to_string(meta.mode)),
        to_text(meta.membership), meta.accounts}) {
    value_bytes::put_number(bytes, text.size());
    bytes += text;
  }
  for (const std::uint64_t number :
       {meta.applied.index, meta.applied.term, meta.digest.high, meta.digest.low,
        static_cast<std::uint64_t>(meta.clock_us), static_cast<std::uint64_t>(meta.elapsed_us)})
    value_bytes::put_number(bytes, number);
  return bytes;
}

Result<ClusterMeta> decode_meta(std::string_view bytes) {
  std::array<std::string_view, 6> texts;
  std::array<std::uint64_t, 6> numbers{};
  bool is_whole = true;
  for (std::string_view& text : texts) is_whole = is_whole && value_bytes::take_bytes(bytes, text);
  for (std::uint64_t& number : numbers)
    is_whole = is_whole && value_bytes::take_number(bytes, number);
  const auto [cluster_id, node_id, role, mode_name, members, accounts] = texts;
  const auto [index, term, high, low, clock_us, elapsed_us] = numbers;
  const auto mode = parse_mode(mode_name);
  Result<Membership> membership = Membership{};
  if (members != to_text(*membership)) membership = parse_membership(std::string(members));
  if (!is_whole || !bytes.empty() || !mode || !membership)
    return fail(ErrorCode::corrupt, "The stored cluster metadata is damaged.");
  return ClusterMeta{.cluster_id = std::string(cluster_id),
                     .node_id = std::string(node_id),
                     .role = std::string(role),
                     .mode = *mode,
                     .applied = {.index = index, .term = term},
                     .digest = {.high = high, .low = low},
                     .clock_us = static_cast<std::int64_t>(clock_us),
                     .elapsed_us = static_cast<std::int64_t>(elapsed_us),
                     .membership = std::move(*membership),
                     .accounts = std::string(accounts)};
}

}  // namespace quorate
