#include "tests/sim/sim_log.hpp"

#include <algorithm>
#include <utility>

namespace quorate::sim {
namespace {

constexpr const char* kDirectory = "log";
// Small, so that segments come and go.
constexpr std::size_t kSegmentBytes = 4'000;
constexpr std::size_t kGrowthBytes = 1'024;

}  // namespace

void ExpectedLog::apply(const LogWrite& change) {
  if (change.hard_state) hard_state = *change.hard_state;
  if (change.truncate_from) entries.resize(*change.truncate_from - base.index - 1);
  entries.insert(entries.end(), change.append.begin(), change.append.end());
}

Result<std::unique_ptr<SimLogStore>> SimLogStore::open(SimDisk& disk, ExpectedLog& expected,
                                                       std::optional<Rule> broken) {
  auto log = FileLogStore::open(kDirectory, {.segment_bytes = kSegmentBytes,
                                             .growth_bytes = kGrowthBytes,
                                             .disk = disk,
                                             .random = [&disk] { return disk.random().next(); },
                                             .broken = broken});
  if (!log) return fail(log);
  if ((*log)->has_lost_end()) return nullptr;
  std::unique_ptr<SimLogStore> store(new SimLogStore(disk, expected, std::move(*log)));
  if (auto equal = store->compare(); !equal) return fail(equal);
  return store;
}

// Checks that everything is there for which write() has returned successfully. From now on, expects
// what was found.
Result<void> SimLogStore::compare() {
  const StoredLog found = *log_->load();
  ExpectedLog now;
  now.instance = found.instance;
  now.hard_state = found.hard_state;
  now.base = found.base;
  now.membership = found.membership;
  while (now.last_index() < found.last_index) {
    auto entries = log_->read(now.last_index() + 1, found.last_index, 1'000'000);
    if (!entries) return fail(entries);
    std::ranges::move(*entries, std::back_inserter(now.entries));
  }
  const auto is_found = [&](const Entry& entry) {
    return now.holds(entry.index) && now.at(entry.index).term == entry.term;
  };
  const bool is_equal = expected_.instance == now.instance &&
                        expected_.hard_state == now.hard_state &&
                        expected_.last_index() == now.last_index() &&
                        std::ranges::all_of(expected_.entries, is_found);
  if (expected_.instance != 0 && expected_.is_certain && !is_equal)
    return fail(ErrorCode::internal, "the log has forgotten what was durable");
  now.on_write = std::move(expected_.on_write);
  expected_ = std::move(now);
  return {};
}

Result<void> SimLogStore::begin(const NodeId& node, const Membership& membership) {
  if (auto done = log_->set_identity({.cluster_id = "simulated", .node = node}); !done) return done;
  return install({}, membership);
}

Result<void> SimLogStore::write(const LogWrite& change) {
  expected_.on_write();
  const auto fault = std::exchange(expected_.next_write, ExpectedLog::Fault::none);
  disk_.next_sync_fails = fault == ExpectedLog::Fault::fail_to_sync;
  expected_.apply(change);
  const std::size_t bytes = bytes_of(change.append);
  disk_.is_full = bytes <= std::exchange(allocated_, 0) && bytes != 0;
  Result<void> written = log_->write(change);
  disk_.is_full = false;
  if (written && fault == ExpectedLog::Fault::fail_after_sync)
    return fail(ErrorCode::io_error, "simulated: it is written, and fails");
  expected_.is_certain = written.has_value();
  return written;
}

Result<void> SimLogStore::allocate(std::size_t bytes, std::size_t unapplied_bytes) {
  if (expected_.is_full) return fail(ErrorCode::disk_full, "simulated: the disk is nearly full");
  allocated_ = bytes;
  return log_->allocate(bytes, unapplied_bytes);
}

Result<void> SimLogStore::compact(Position base, const Membership& membership) {
  allocated_ = 0;
  const auto count = static_cast<std::ptrdiff_t>(base.index - expected_.base.index);
  expected_.entries.erase(expected_.entries.begin(), expected_.entries.begin() + count);
  expected_.base = base;
  expected_.membership = membership;
  return log_->compact(base, membership);
}

Result<void> SimLogStore::install(Position base, const Membership& membership) {
  if (auto done = log_->install(base, membership); !done) return done;
  expected_ = {.instance = 0, .on_write = std::move(expected_.on_write)};
  return compare();
}

void spoil_last_frame(SimDisk& disk, Random& random) {
  const std::vector<std::string> names = *disk.list(kDirectory);
  const std::filesystem::path path =
      std::filesystem::path(kDirectory) / *std::ranges::max_element(names);
  const std::string& bytes = disk.content(path);
  const std::size_t seal = bytes.rfind("QLog");
  const std::size_t frame =
      seal == 0 || seal == std::string::npos ? seal : bytes.rfind("QLog", seal - 1);
  if (seal == frame) return;
  disk.spoil(path, static_cast<std::uint64_t>(random.between(static_cast<std::int64_t>(frame),
                                                             static_cast<std::int64_t>(seal) - 1)));
}

}  // namespace quorate::sim
