#include "server/backup/format/timeline_claim.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <sstream>

namespace quorate {
namespace {

constexpr const char* kClaimFile = "keeper";

// The lock is the one file that lasts as long as the log. Unlike other times, no program can set
// that of a file's creation.
std::optional<std::string> stamp_of_log(const std::string& log) {
  struct statx file{};
  if (::statx(AT_FDCWD, (log + "/lock").c_str(), 0, STATX_BTIME | STATX_INO, &file) != 0)
    return std::nullopt;
  if ((file.stx_mask & STATX_BTIME) == 0 || file.stx_btime.tv_sec == 0)
    return std::to_string(file.stx_ino);
  return std::to_string(file.stx_btime.tv_sec) + "." + std::to_string(file.stx_btime.tv_nsec);
}

TimelineClaim parse_timeline_claim(const std::string& text) {
  TimelineClaim claim;
  std::istringstream input(text);
  input >> claim.process >> claim.term;
  for (std::string instance, stamp; input >> instance >> stamp;) claim.stamps[instance] = stamp;
  return claim;
}

}  // namespace

FileStamps own_file_stamps(const ClusterConfig& config, const ClusterStatus& status) {
  FileStamps stamps;
  for (const NodeConfig& node : config.nodes) {
    const auto member = std::ranges::find(status.nodes, node.id, &NodeStatus::id);
    const std::optional<std::string> stamp = stamp_of_log(node.log);
    if (member != status.nodes.end() && stamp) stamps[member->instance] = *stamp;
  }
  return stamps;
}

bool TimelineClaim::has_files(const FileStamps& own) const {
  return std::ranges::any_of(
      own, [this](const auto& each) { return std::ranges::find(stamps, each) != stamps.end(); });
}

bool TimelineClaim::has_node(const FileStamps& own) const {
  return std::ranges::any_of(own, [this](const auto& each) { return stamps.contains(each.first); });
}

Result<std::optional<TimelineClaim>> read_claim(BackupStore& store, const std::string& timeline) {
  const Result<std::string> text = read_file(store, {.cluster_id = timeline}, kClaimFile);
  if (!text && is_lost(text.error())) return std::nullopt;
  if (!text) return fail(text);
  return parse_timeline_claim(*text);
}

Result<void> write_claim(BackupStore& store, const std::string& timeline,
                         const TimelineClaim& claim) {
  std::ostringstream text;
  text << claim.process << ' ' << claim.term << '\n';
  for (const auto& [instance, stamp] : claim.stamps) text << instance << ' ' << stamp << '\n';
  return write_file(store, {.cluster_id = timeline}, kClaimFile, text.str());
}

}  // namespace quorate
