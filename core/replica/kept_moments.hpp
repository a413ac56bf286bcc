// Readers that are pinned to the moment at which a transaction over several requests first read.
// See Query::moment. They are only a cache: whoever loses one checks the earlier reads again.
//
// Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <unordered_map>

#include "core/storage/engine.hpp"

namespace quorate {

class KeptMoments {
 public:
  // Sets how many moments the nodes of this process keep together, from the number of files that
  // they may open for them.
  static void fit_to_files(std::size_t spare_files);

  // Lends the reader of a moment, which keeps its place meanwhile. Returns null if there is none.
  std::unique_ptr<Reader> take(std::uint64_t moment);
  // Returns null, or the reader if its moment is new and all places are taken.
  std::unique_ptr<Reader> keep(std::uint64_t moment, std::unique_ptr<Reader> reader,
                               std::int64_t now_us);
  // Frees the place of a moment, and returns its reader, or null.
  std::unique_ptr<Reader> end(std::uint64_t moment);

  bool is_empty() const;

  // Drops those that their clients seem to have left.
  void drop_idle(std::int64_t now_us);
  void drop_all();
  // Drops all, and keeps no more.
  void close();

 private:
  struct Kept {
    // Null while it is lent.
    std::unique_ptr<Reader> reader;
    std::int64_t used_us = 0;
    MemoryShare place;
  };

  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::unordered_map<std::uint64_t, Kept> kept_;
  bool is_closed_ = false;
};

}  // namespace quorate
