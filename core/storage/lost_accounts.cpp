#include "core/storage/lost_accounts.hpp"

#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {

Result<void> trust_with_accounts(EngineReplica& engine, Result<void> (EngineReplica::*trust)(),
                                 const Accounts* accounts, const Membership& membership) {
  // First, because the engine may be able to mend its state, with the keys and the history.
  Result<void> trusted = (engine.*trust)();
  if (trusted || trusted.error().reason != ErrorReason::accounts_lost) return trusted;
  if (accounts == nullptr || accounts->version() == 0) return trusted;
  auto meta = engine.read_meta();
  if (!meta) return fail(meta);
  ClusterMeta next = std::move(*meta).value();
  next.membership = membership;
  next.accounts = encode(*accounts);
  if (auto written = engine.write_meta(next); !written) return written;
  return (engine.*trust)();
}

}  // namespace quorate
