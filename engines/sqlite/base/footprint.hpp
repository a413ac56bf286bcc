// How much memory and disk space an open database keeps for speed. `main` has the node to itself,
// and a plain database shares it with dozens of others.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/storage/database_policy.hpp"

namespace quorate {

struct WalFootprint {
  // The database file grows by this much at a time.
  int growth_bytes = 1024 * 1024;
  // The lowest limit of the write-ahead log, see WriteAheadLog::kLeastLimitPages.
  int least_limit_pages = 16'000;
  // A shorter log is left to the system to write back. Pacing that takes a file descriptor.
  std::uint64_t paced_from_bytes = 0;
};

struct Footprint {
  WalFootprint wal = {};
  // The state is small, unless clients send many keys.
  WalFootprint state_wal = {.growth_bytes = 32 * 1024};
  // Page caches, for limit_cache().
  int draft_cache_kib = 0;
  int reader_cache_kib = 0;
  int copy_cache_kib = 0;
  // What the draft's pages and its journal each keep for the next batch.
  std::size_t kept_bytes = 2UL * 1024 * 1024;
};

inline const Footprint& footprint_of(const DatabasePolicy& policy) {
  constexpr WalFootprint kSmallWal{
      .growth_bytes = 4'096, .least_limit_pages = 4'000, .paced_from_bytes = 16UL * 1024 * 1024};
  static constexpr Footprint kAlone;
  static constexpr Footprint kShared{.wal = kSmallWal,
                                     .state_wal = kSmallWal,
                                     .draft_cache_kib = 768,
                                     .reader_cache_kib = 1'024,
                                     .copy_cache_kib = 128,
                                     .kept_bytes = 256UL * 1024};
  return policy.is_one_of_many ? kShared : kAlone;
}

// Limits the pages that a connection keeps between transactions; 0 leaves its limit as it is. A
// write transaction may still hold 8 MiB of changed pages. Throws SQLite::Exception.
inline void limit_cache(SQLite::Database& database, int kib) {
  if (kib == 0) return;
  database.exec("PRAGMA cache_size = -" + std::to_string(kib) + "; PRAGMA cache_spill = -8192");
}

}  // namespace quorate
