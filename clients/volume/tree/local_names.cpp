#include "clients/volume/tree/local_names.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "clients/volume/tree/super_journal_name.hpp"
#include "engines/sqlite/format/database_header.hpp"
#include "engines/sqlite/format/side_files.hpp"

namespace quorate::volume {

TreePath LocalNames::path_of(InodeId directory, std::string_view name,
                             const Destinations& moved) const {
  TreePath path{std::string(name)};
  while (const TreeName* const above = tree_.names().newest_of(directory)) {
    if (const auto found = moved.find(directory); found != moved.end()) {
      path.insert(path.end(), found->second.rbegin(), found->second.rend());
      break;
    }
    path.push_back(above->name);
    directory = above->directory;
  }
  std::ranges::reverse(path);
  return path;
}

Locality LocalNames::locality_of(InodeId directory, std::string_view name,
                                 std::uint32_t mode) const {
  if (S_ISSOCK(mode) || S_ISFIFO(mode)) return Locality::by_kind;
  if (S_ISDIR(mode) || patterns_.is_empty()) return Locality::replicated;
  const auto is_covered = [&](std::string_view each) {
    return patterns_.covers(path_of(directory, each)) &&
           (!is_moving() || patterns_.covers(path_of(directory, each, destinations_)));
  };
  // A super-journal lies beside one database, but decides for all of its transaction.
  if (!is_covered(name) || is_super_journal_name(name)) return Locality::replicated;
  if (!format::database_of_journal(name)) return Locality::by_path;
  // A replicated database needs these, even if it arrives after them.
  const std::string_view base = name.substr(0, name.rfind('-'));
  if (!is_covered(base)) return Locality::replicated;
  const TreeName* const database = tree_.names().find(directory, base);
  const bool is_needed = database != nullptr && database->locality == Locality::replicated;
  return is_needed ? Locality::replicated : Locality::by_path;
}

OrObstacle<Locality> LocalNames::locality_of_new(InodeId directory, std::string_view name,
                                                 std::uint32_t mode) const {
  // Beside a database in WAL mode, SQLite overwrites and deletes this file. Anywhere else, the name
  // is the user's.
  const std::optional<std::string_view> database =
      format::database_of(name, format::kWalIndexSuffix);
  const TreeName* const sibling =
      database && S_ISREG(mode) ? tree_.names().find(directory, *database) : nullptr;
  if (sibling != nullptr) {
    const OrObstacle<std::string> header =
        tree_.blocks().read(sibling->inode, 0, format::kReadVersionField + 1);
    if (!header) return blocked_by(header);
    if (format::is_in_wal_mode(*header)) return Locality::by_kind;
  }
  return locality_of(directory, name, mode);
}

bool LocalNames::begin_move(const TreeName& from, const FileName& to) {
  if (patterns_.is_empty()) return false;
  TreePath destination = path_of(to.directory, to.name);
  if (!patterns_.differs_below(path_of(from.directory, from.name), destination)) return false;
  destinations_[from.inode] = std::move(destination);
  return true;
}

}  // namespace quorate::volume
