#include "server/legacy/release_note.hpp"

#include <algorithm>
#include <fstream>

#include "common/secrets/small_files.hpp"
#include "server/legacy/former_database.hpp"

namespace quorate::legacy {
namespace {

std::string release_note_of(const NodeConfig& node) {
  return node.database + "-compatibility";
}

std::string restored_note_of(const NodeConfig& node) {
  return node.log + "/compatibility";
}

Compatibility read_release_note(const std::string& file) {
  std::string text;
  std::ifstream(file) >> text;
  return parse_compatibility(text).value_or(Compatibility::v0_4);
}

}  // namespace

Compatibility noted_release(const ClusterConfig& config) {
  Compatibility earliest = Compatibility::v0_4;
  for (const NodeConfig& node : config.nodes) {
    if (!node.witness) earliest = std::min(earliest, read_release_note(release_note_of(node)));
  }
  return earliest;
}

Result<void> note_release(const ClusterConfig& config, Compatibility release) {
  if (noted_release(config) <= release) return {};
  const std::string text = to_string(release) + "\n";
  for (const NodeConfig& node : config.nodes) {
    std::error_code absent;
    if (node.witness || !std::filesystem::exists(node.database, absent)) continue;
    const std::string file = release_note_of(node);
    Result<void> written = std::filesystem::exists(file, absent) ? replace_small_file(file, text)
                                                                 : write_new_file(file, text);
    if (!written) return written;
  }
  return {};
}

Result<void> note_restored_release(const NodeConfig& node, Compatibility release) {
  if (release >= Compatibility::v0_4) return {};
  return write_new_file(restored_note_of(node), to_string(release) + "\n");
}

Result<void> note_release_of_files(const ClusterConfig& config) {
  // One node's files may have been put back from an old copy.
  std::optional<Compatibility> latest;
  for (const NodeConfig& node : config.nodes) latest = std::max(latest, release_of_files(node));
  Compatibility release = latest.value_or(Compatibility::v0_4);
  for (const NodeConfig& node : config.nodes)
    release = std::min(release, read_release_note(restored_note_of(node)));
  return note_release(config, release);
}

}  // namespace quorate::legacy
