// A running target with the loads that it takes part in, and what they have measured. One thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/bench/benchmarks.hpp"
#include "tests/bench/report.hpp"
#include "tests/bench/scratch_directory.hpp"
#include "tests/bench/targets.hpp"
#include "tests/bench/work/cached_files.hpp"

namespace quorate::bench {

// A kind of load. A target takes part if `make` returns a workload for it.
struct Discipline {
  std::string name;
  std::size_t connections = 1;
  // Transactions or rows in one operation.
  std::uint64_t weight = 1;
  std::function<std::unique_ptr<Workload>(Target& target, std::size_t connections)> make;
  // Those of set_up_sql().
  bool needs_tables = false;
};

class Entrant {
 public:
  // Starts the target.
  Entrant(const TargetKind& kind, const BenchOptions& options);

  // Fills the tables of the applications, if the target can run them.
  void set_up(const DataSizes& sizes);
  // Runs one burst, and waits for the work that the target has put off.
  void run(const Discipline& discipline);
  // Adds the results. Returns false if the data is wrong, or the target did not stop cleanly.
  bool finish(std::vector<Measurement>& measurements);
  const std::string& name() const { return name_; }
  const Target& target() const { return *target_; }

 private:
  struct Load {
    std::unique_ptr<Workload> workload;
    Measurement measurement;
  };

  void settle() const;
  void finish_checkpoint();

  std::string name_;
  const BenchOptions& options_;
  bool has_transfers_ = false;
  ScratchDirectory directory_;
  std::unique_ptr<Target> target_;
  std::optional<CachedFiles> cached_;
  std::vector<Load> loads_;
  std::unique_ptr<Workload> nudge_;
};

}  // namespace quorate::bench
