#include "server/cluster/peer_record.hpp"

#include <filesystem>
#include <fstream>

#include "base/files/disk.hpp"
#include "base/files/file.hpp"
#include "base/util/digest.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kNoBranch = -1;

std::filesystem::path peer_record_path(const NodeConfig& node) {
  return std::filesystem::path(node.log) / "peers";
}

std::string text_of(const PeerRecord& record) {
  std::string text = record.is_copy ? "copy\n" : "member\n";
  text += std::to_string(record.branch ? std::int64_t{*record.branch} : kNoBranch) + '\n';
  for (const std::string& address : record.named) text += address + '\n';
  return text;
}

}  // namespace

PeerRecord read_peer_record(const NodeConfig& node) {
  std::ifstream file(peer_record_path(node));
  std::string checksum;
  std::string kind;
  std::int64_t branch = kNoBranch;
  file >> checksum >> kind >> branch;
  PeerRecord record{.is_copy = kind == "copy"};
  if (branch != kNoBranch) record.branch = static_cast<std::uint32_t>(branch);
  for (std::string address; file >> address;) record.named.insert(address);
  return checksum == to_string(digest_of(text_of(record))) ? record : PeerRecord();
}

Result<void> write_peer_record(const NodeConfig& node, const PeerRecord& record) {
  const std::filesystem::path path = peer_record_path(node);
  const std::filesystem::path part = with_suffix(path, ".part");
  const std::string text = text_of(record);
  const auto file = system_disk().open(part, Disk::Access::start_over);
  if (!file) return fail(file);
  if (auto written = (*file)->write(0, to_string(digest_of(text)) + '\n' + text); !written)
    return written;
  if (auto synced = (*file)->sync(); !synced) return synced;
  if (auto moved = system_disk().rename(part, path); !moved) return moved;
  return sync_directory(directory_of(path));
}

}  // namespace quorate
