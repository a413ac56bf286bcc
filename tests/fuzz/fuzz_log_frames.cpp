// Opens a log made of any bytes. If the first byte is even, the rest is a segment as it lies on the
// disk. If it is odd, the rest is the contents of frames, each after a byte with its length, and
// they get correct checksums. The log must be refused as corrupt, or yield all that it claims to
// hold.
#include <cstdint>
#include <cstdlib>

#include "core/storage/file_log_store.hpp"
#include "tests/sim/sim_disk.hpp"

namespace quorate {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

void store_segment(Disk& disk, std::string_view bytes) {
  const auto file = disk.open("log/0000000000000000.segment", Disk::Access::start_over);
  require(file && (*file)->write(0, bytes));
}

void store_frames(const LogSegments::Options& options, std::string_view bytes) {
  const auto ignore = [](LogOffset, bool, std::string_view) { return Result<void>(); };
  const auto segments = LogSegments::open("log", ignore, options);
  require(segments.has_value());
  while (!bytes.empty()) {
    const std::string_view content = bytes.substr(1, static_cast<unsigned char>(bytes.front()));
    bytes.remove_prefix(1 + content.size());
    require(content.empty() || (*segments)->append(content));
  }
}

void check_entries(FileLogStore& log) {
  const Result<StoredLog> stored = log.load();
  require(stored && stored->last_index >= stored->base.index);
  for (Index before = stored->base.index; before < stored->last_index; ++before) {
    const auto entries = log.read(before + 1, before + 1, SIZE_MAX);
    require(entries && entries->size() == 1 && entries->front().index == before + 1);
    Term term = 0;
    for (const Position& start : stored->term_starts) {
      if (start.index <= before + 1) term = start.term;
    }
    require(entries->front().term == term);
  }
}

void check_log(std::string_view input) {
  sim::Random random(1);
  sim::SimDisk disk(random);
  const LogSegments::Options options{.growth_bytes = 512, .disk = disk, .random = [] { return 1; }};
  if (input.front() % 2 == 0) {
    store_segment(disk, input.substr(1));
  } else {
    store_frames(options, input.substr(1));
  }
  const auto log = FileLogStore::open("log", options);
  require(log || log.error().code == ErrorCode::corrupt);
  if (log && !(*log)->has_lost_end()) check_entries(**log);
}

}  // namespace
}  // namespace quorate

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it by this name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size != 0) quorate::check_log({reinterpret_cast<const char*>(data), size});
  return 0;
}
