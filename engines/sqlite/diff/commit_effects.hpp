// Finds out what commits have done, while they are applied to a database file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engines/sqlite/diff/state_comparison.hpp"

namespace quorate::diff {

enum class FileChange : std::uint8_t { added, changed, deleted, metadata };

struct CommitEffects {
  struct Database {
    // The path in a volume; otherwise empty.
    std::string file = {};
    pages::BatchSummary summary = {};
    // One of its two states cannot be read.
    bool is_unknown = false;
  };

  // A write to a SQLite file of a volume that neither a journal nor a WAL covers.
  struct BareWrite {
    std::string file;
    // The offset of the first block.
    std::uint64_t offset = 0;
    // SQLite does this once in each transaction.
    bool moves_change_counter = false;
  };

  // Adds the result of a comparison, unless that is empty.
  void add(const std::string& file, const StateComparison& comparison);

  std::vector<Database> databases = {};
  // The rest is for a volume.
  std::map<std::string, FileChange> files = {};
  std::string owner_host = {};
  std::vector<BareWrite> bare_writes = {};
};

class CommitWatch {
 public:
  virtual ~CommitWatch() = default;
  // `commit` writes these pages to the file. No commit may bypass this call.
  virtual CommitEffects observe(const SuspectPages& pages, const std::function<void()>& commit) = 0;
};

// The choice and the pulse must outlive the result.
std::unique_ptr<CommitWatch> watch_database(const std::filesystem::path& file,
                                            const RowChoice& choice, const Pulse& pulse);

}  // namespace quorate::diff
