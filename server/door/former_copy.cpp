#include "server/door/former_copy.hpp"

#include <algorithm>
#include <filesystem>

#include "server/cluster/node_databases.hpp"

namespace quorate::door {
namespace {

bool tells_of_databases(const Entry& entry) {
  if (entry.kind != EntryKind::membership) return entry.kind == EntryKind::catalog;
  return parse_membership(*entry.payload).value_or(Membership()).format >= ClusterFormat::databases;
}

}  // namespace

// After a crash, only the log may tell of the upgrade: the state of `main`, which has the members,
// can be behind its copy, and the catalog is stored later.
Result<bool> predates_databases(const LocalCopy& copy) {
  const auto files = list_database_files(copy.node);
  if (!files) return fail(files);
  if (copy.meta.membership.format >= ClusterFormat::databases ||
      std::filesystem::exists(catalog_file_of(copy.node)) || !files->empty() ||
      (copy.log.base && copy.log.base->membership.format >= ClusterFormat::databases))
    return false;
  if (!std::filesystem::exists(copy.log_directory)) return true;
  bool is_upgraded = false;
  const auto look = [&](LogOffset place, bool, std::string_view content) -> Result<void> {
    const auto frame = decode_log_frame(place, content);
    if (!frame) return fail(frame);
    is_upgraded = is_upgraded || std::ranges::any_of(frame->entries, tells_of_databases);
    return {};
  };
  const auto read = LogSegments::inspect(copy.log_directory, look);
  return read ? Result<bool>(!is_upgraded) : fail(read);
}

}  // namespace quorate::door
