#include "engines/sqlite/diff/files/volume_watch.hpp"

#include <sys/stat.h>

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "engines/sqlite/diff/files/inner_database.hpp"
#include "engines/sqlite/diff/files/inode_names.hpp"

namespace quorate::diff {
namespace {

// A database that is forgotten is read whole at its next commit.
constexpr std::size_t kMaxFollowedDatabases = 64;
constexpr std::size_t kMaxFollowedPages = 8UL * 1024 * 1024;

struct VolumeCommit {
  void operator()(const volume::NameRow& row) { names.push_back(row); }
  void operator()(const InodeRow& row) {
    if (!S_ISDIR(row.mode)) inodes.insert(row.id);
  }
  // Any row that changes one block.
  void operator()(const auto& row) {
    (*this)(volume::CutRow{row.place.inode, row.place.number, row.place.number + 1});
  }
  void operator()(const volume::CutRow& row) {
    inodes.insert(row.inode);
    written[row.inode].push_back(range_of_blocks(row.first, row.end));
  }

  std::vector<volume::NameRow> names;
  std::set<InodeId> inodes;
  WrittenRanges written;
};

class VolumeCommitWatch final : public CommitWatch {
 public:
  VolumeCommitWatch(const std::filesystem::path& file, std::string path, const RowChoice& choice,
                    const Pulse& pulse)
      : path_(std::move(path)),
        choice_(choice),
        pulse_(pulse),
        before_(file, pulse),
        after_(file, pulse) {
    before_.pin();
    before_.for_each_change({.with_blocks = false, .removals_after = UINT64_MAX},
                            [this](const volume::Change& change) {
                              if (const auto* const name = std::get_if<volume::NameRow>(&change))
                                names_.apply(*name);
                            });
    before_.release();
  }

  CommitEffects observe(const SuspectPages& /*pages*/,
                        const std::function<void()>& commit) override {
    before_.pin();
    commit();
    after_.pin();
    const volume::VolumeState state = before_.ask({}).state;
    VolumeCommit changes;
    after_.for_each_change({.after = state.version}, [&changes](const volume::Change& change) {
      std::visit(changes, change);
    });
    CommitEffects effects{.owner_host = after_.owner_host()};
    std::set<PathEnd> databases;
    const std::map<PathEnd, std::string> paths = touched_paths(changes);
    std::set<InodeId> newly_named;
    for (const volume::NameRow& row : changes.names) {
      if (row.inode != 0 &&
          is_chosen({row.directory, row.name}, paths.at({row.directory, row.name})))
        newly_named.insert(row.inode);
    }
    for (const auto& [name, path] : paths) {
      const PathEnd database{name.directory, without_journal_suffix(name.name)};
      // Many programs write each file under a temporary name, which would bury the real deletions.
      const InodeId former = before_.find(name).id;
      const bool is_renamed =
          choice_.is_only_deleted && newly_named.contains(former) && after_.find(name).id == 0;
      const bool may_lose_rows = !is_renamed || changes.written.contains(former);
      const bool is_wanted = is_chosen(name, path);
      if (is_wanted && !is_renamed) list_file(name, path, effects);
      // A database may itself have the name of a journal.
      for (const PathEnd& each : {name, database}) {
        if (is_wanted && may_lose_rows && !state.is_importing) {
          databases.insert(each);
        } else {
          followed_.erase(each);
        }
      }
    }
    for (const PathEnd& name : databases) count_rows(name, changes.written, effects);
    before_.release();
    after_.release();
    return effects;
  }

 private:
  struct Followed {
    Followed(const RowChoice& choice, const Pulse& pulse) : comparison(choice, pulse) {}

    StateComparison comparison;
    std::optional<InnerDatabase> state;
  };

  // Renaming a directory above the path also concerns it.
  bool is_chosen(const PathEnd& name, const std::string& path) {
    return path_.empty() || (path + "/").starts_with(path_ + "/") ||
           path_.starts_with(path + "/") ||
           (without_journal_suffix(path) == path_ &&
            (is_side_file(before_, name) || is_side_file(after_, name)));
  }

  std::map<PathEnd, std::string> touched_paths(const VolumeCommit& changes) {
    std::map<PathEnd, std::string> paths;
    const auto add = [&](const PathEnd& name) { paths[name] = names_.path_of(name); };
    // The directory of a removed name may be gone afterwards.
    for (const volume::NameRow& row : changes.names) {
      if (row.inode == 0) add({row.directory, row.name});
    }
    for (const volume::NameRow& row : changes.names) names_.apply(row);
    for (const volume::NameRow& row : changes.names) {
      if (row.inode != 0) add({row.directory, row.name});
    }
    for (const InodeId inode : changes.inodes) std::ranges::for_each(names_.names_of(inode), add);
    return paths;
  }

  void list_file(const PathEnd& name, const std::string& path, CommitEffects& effects) {
    const bool has_existed = before_.find(name).id != 0;
    const bool exists = after_.find(name).id != 0;
    if (!choice_.tables.empty() || (!has_existed && !exists)) return;
    // SQLite deletes its own files all the time.
    if (choice_.is_only_deleted && (exists || is_side_file(before_, name))) return;
    effects.files[path] = !exists       ? FileChange::deleted
                          : has_existed ? FileChange::changed
                                        : FileChange::added;
  }

  void note_bare_write(const PathEnd& name, const InnerDatabase& later,
                       const WrittenRanges& written, CommitEffects& effects) {
    if (!written.contains(later.inode().id)) return;
    const std::optional<std::uint32_t> is = later.bare_change_counter();
    const std::optional<std::uint32_t> was =
        is ? InnerDatabase(before_, name).bare_change_counter() : is;
    if (!was) return;
    const ByteRange first = std::ranges::min(written.at(later.inode().id), {}, &ByteRange::begin);
    effects.bare_writes.push_back(
        {.file = names_.path_of(name), .offset = first.begin, .moves_change_counter = was != is});
  }

  void count_rows(const PathEnd& name, const WrittenRanges& written, CommitEffects& effects) {
    InnerDatabase later(after_, name);
    note_bare_write(name, later, written, effects);
    if (!followed_.contains(name)) {
      if (!later.is_sqlite() && !InnerDatabase(before_, name).is_sqlite()) return;
      make_room();
    }
    auto& [comparison, earlier] = followed_.try_emplace(name, choice_, pulse_).first->second;
    if (!earlier) earlier.emplace(before_, name);
    if (later.awaits_same_commit(*earlier)) return earlier.reset();
    try {
      comparison.compare(*earlier, later, later.follow(*earlier, written));
      effects.add(names_.path_of(name), comparison);
      later.become_earlier(before_);
      earlier = std::move(later);
    } catch (const UnreadableDatabase&) {
      followed_.erase(name);
      effects.databases.push_back({.file = names_.path_of(name), .is_unknown = true});
    }
  }

  // The smallest is the quickest to read again.
  void make_room() {
    const auto pages_of = [](const auto& each) { return each.second.comparison.known_pages(); };
    std::size_t pages = 0;
    for (const auto& each : followed_) pages += pages_of(each);
    if (pages > kMaxFollowedPages) followed_.clear();
    if (followed_.size() == kMaxFollowedDatabases)
      followed_.erase(std::ranges::min_element(followed_, {}, pages_of));
  }

  const std::string path_;
  const RowChoice& choice_;
  const Pulse& pulse_;
  VolumeImage before_;
  VolumeImage after_;
  InodeNames names_;
  std::map<PathEnd, Followed> followed_;
};

}  // namespace

std::unique_ptr<CommitWatch> watch_volume(const std::filesystem::path& file, std::string path,
                                          const RowChoice& choice, const Pulse& pulse) {
  return std::make_unique<VolumeCommitWatch>(file, std::move(path), choice, pulse);
}

}  // namespace quorate::diff
