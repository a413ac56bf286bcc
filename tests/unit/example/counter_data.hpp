// What the counter engine has committed, and the file that holds it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/persistent_map.hpp"
#include "core/storage/cluster_meta.hpp"

namespace quorate::example {

struct CounterOutcome {
  // In ClusterMeta::elapsed_us.
  std::int64_t expires_us = 0;
  std::string bytes;
};

// A value: its copies are cheap and independent.
struct CounterData {
  std::optional<ClusterMeta> meta;
  PersistentMap<std::string, std::int64_t> counters;
  PersistentMap<std::string, CounterOutcome> outcomes;

  Position position() const { return meta ? meta->applied : Position{}; }
};

// Appends a name and a number.
void put_pair(std::string& bytes, std::string_view name, std::int64_t number);
// Removes them from the front of `bytes`. Returns false if they are missing or malformed.
bool take_pair(std::string_view& bytes, std::string_view& name, std::int64_t& number);

// Replaces the file, atomically and durably. Errors: disk_full, io_error.
Result<void> save_data(const CounterData& data, const std::filesystem::path& file);
// Errors: corrupt, io_error.
Result<CounterData> load_data(const std::filesystem::path& file);

}  // namespace quorate::example
