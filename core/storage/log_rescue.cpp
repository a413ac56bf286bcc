#include "core/storage/log_rescue.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <utility>

namespace quorate {
namespace {

namespace fs = std::filesystem;

Result<std::vector<fs::path>> segments_in(const fs::path& directory) {
  std::vector<fs::path> paths;
  std::error_code error;
  for (const fs::directory_entry& file : fs::directory_iterator(directory, error)) {
    if (file.path().extension() == ".segment") paths.push_back(file.path());
  }
  if (error)
    return fail(ErrorCode::io_error, "cannot list " + directory.string() + ": " + error.message());
  // The names have the same length, so this is the order of the segments.
  std::ranges::sort(paths);
  return paths;
}

LogOffset start_of(const fs::path& segment) {
  const std::string name = segment.stem().string();
  LogOffset start = 0;
  std::from_chars(name.data(), name.data() + name.size(), start, 16);
  return start;
}

void add_entry(RescuedLog& log, Index applied, const Entry& entry) {
  log.last = entry.position();
  if (entry.index <= applied) return;
  const Index place = entry.index - applied - 1;
  // The entries before this one are damaged, so it cannot be applied.
  if (place > log.entries.size()) return;
  log.entries.resize(place);
  log.entries.push_back(entry);
}

void add_frame(RescuedLog& log, Index applied, LogFrame frame) {
  if (frame.owner) log.owner = std::move(*frame.owner);
  if (frame.hard_state) log.hard_state = std::move(*frame.hard_state);
  if (frame.base && frame.base->position.index > log.last.index) log.last = frame.base->position;
  if (frame.base) log.base = std::move(frame.base);
  if (frame.truncate_from) {
    const Index kept = std::max(*frame.truncate_from, applied + 1) - applied - 1;
    if (kept < log.entries.size()) log.entries.resize(kept);
    log.last.index = std::min(log.last.index, *frame.truncate_from - 1);
  }
  for (const Entry& entry : frame.entries) add_entry(log, applied, entry);
}

// Which entries after `after` a log has, without the entries themselves.
struct LogSurvey {
  // From this frame on, earlier entries with this index or a higher one do not count.
  struct Cut {
    LogOffset place = 0;
    Index index = 0;
  };

  void add(LogOffset place, const LogFrame& frame) {
    if (frame.base) last = std::max(last, frame.base->position.index);
    if (frame.truncate_from) {
      cuts.push_back({.place = place, .index = *frame.truncate_from});
      reach = std::min(reach, std::max(*frame.truncate_from - 1, after));
      last = std::min(last, *frame.truncate_from - 1);
    }
    for (const Entry& entry : frame.entries) {
      last = entry.index;
      if (entry.index <= after || entry.index > reach + 1) continue;
      if (entry.index <= reach) cuts.push_back({.place = place, .index = entry.index});
      reach = entry.index;
    }
  }
  bool replaces(LogOffset place, Index index) const {
    return std::ranges::any_of(
        cuts, [&](const Cut& cut) { return cut.place > place && cut.index <= index; });
  }

  Index after = 0;
  // The last entry that follows `after` without a gap.
  Index reach = 0;
  Index last = 0;
  std::vector<Cut> cuts = {};
};

// LogSegments::inspect(), for a visitor of decoded frames.
Result<std::string> inspect_frames(const fs::path& directory, LogOffset from,
                                   const std::function<Result<void>(LogOffset, LogFrame)>& visit) {
  const auto decode = [&](LogOffset place, bool, std::string_view content) -> Result<void> {
    auto frame = decode_log_frame(place, content);
    return frame ? visit(place, std::move(*frame)) : fail(frame);
  };
  return LogSegments::inspect(directory, decode, from);
}

}  // namespace

Result<std::string> LogSegments::inspect(const fs::path& directory, const Visitor& visit,
                                         LogOffset from) {
  auto paths = segments_in(directory);
  if (!paths) return fail(paths);
  while (paths->size() > 1 && start_of((*paths)[1]) <= from) paths->erase(paths->begin());
  const Head head = head_of(0, {});
  const std::string_view magic(head.magic.data(), head.magic.size());
  std::string damage;
  LogOffset expected = 0;
  for (const fs::path& path : *paths) {
    std::ifstream file(path, std::ios::binary);
    // A running node removes the oldest segments when it does not need them any more.
    if (!file && !fs::exists(path)) continue;
    std::string bytes;
    for (std::array<char, 64UL * 1024> block{};
         file.read(block.data(), block.size()), file.gcount() != 0;)
      bytes.append(block.data(), static_cast<std::size_t>(file.gcount()));
    if (!file.eof()) return fail(ErrorCode::io_error, "cannot read " + path.string());
    const LogOffset start = start_of(path);
    if (damage.empty() && path != paths->front() && start != expected)
      damage = "what precedes " + path.string() + " is damaged or missing";
    std::size_t used = 0;
    for (std::size_t at = bytes.find(magic); at != std::string::npos; at = bytes.find(magic, at)) {
      const auto frame = frame_at(bytes, at, start + at);
      if (!frame) {
        ++at;
        continue;
      }
      if (damage.empty() && at != used)
        damage = path.string() + " is damaged at byte " + std::to_string(used);
      const std::size_t begin = std::exchange(at, frame->end);
      if (frame->is_seal()) continue;
      if (auto seen = visit(start + begin, begin == 0, frame->content); !seen) return fail(seen);
      used = at;
    }
    expected = start + used;
  }
  return damage;
}

Result<RescuedLog> rescue_log(const fs::path& directory, Index applied) {
  RescuedLog log;
  auto damage = inspect_frames(directory, 0, [&](LogOffset, LogFrame frame) {
    add_frame(log, applied, std::move(frame));
    return Result<void>();
  });
  if (!damage) return fail(damage);
  log.damage = std::move(*damage);
  return log;
}

// A later frame may replace an entry, so the log is surveyed before any entry is passed on.
Result<void> read_decided(const fs::path& directory, Index after, Index last, LogOffset& from,
                          const std::function<Result<void>(Entry)>& take) {
  LogSurvey survey{.after = after, .reach = after};
  const auto look = [&](LogOffset place, const LogFrame& frame) {
    survey.add(place, frame);
    return Result<void>();
  };
  auto damage = inspect_frames(directory, from, look);
  // A file may be read while the node writes to it. A gap before a frame that was seen earlier is
  // real, and waiting would not close it.
  if (damage && !damage->empty() && survey.reach < last && survey.last >= last) {
    survey = {.after = after, .reach = after};
    damage = inspect_frames(directory, from, look);
  }
  if (!damage) return fail(damage);
  // Others may have an entry on disk before this node.
  if (survey.last < last)
    return fail(ErrorCode::node_unavailable, "The end of the log is still being written.");
  Index next = after + 1;
  LogOffset latest = from;
  const auto pass_on = [&](LogOffset place, LogFrame frame) -> Result<void> {
    for (Entry& entry : frame.entries) {
      if (entry.index != next || next > last || survey.replaces(place, next)) continue;
      latest = place;
      ++next;
      if (auto taken = take(std::move(entry)); !taken) return taken;
    }
    return {};
  };
  if (survey.reach >= last) {
    if (auto read = inspect_frames(directory, from, pass_on); !read) return fail(read);
  }
  if (next <= last)
    return fail(ErrorCode::not_found,
                "The log no longer has all entries after " + std::to_string(after) + ".");
  from = latest;
  return {};
}

}  // namespace quorate
