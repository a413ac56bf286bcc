#include "clients/volume/copy/path_choice.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>

#include "engines/sqlite/format/side_files.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {

PathChoice::PathChoice(const std::vector<std::string>& paths) {
  if (paths.empty()) paths_.insert("");
  for (const std::string& path : paths) {
    std::string normal = std::filesystem::path("/./" + path).lexically_normal();
    if (normal.ends_with('/')) normal.pop_back();
    paths_.insert(std::move(normal));
  }
}

bool PathChoice::includes(const std::string& path) const {
  const auto is_within = [](std::string_view inner, std::string_view outer) {
    return inner.starts_with(outer) && (inner == outer || inner[outer.size()] == '/');
  };
  const std::optional<std::string_view> database = format::database_of_journal(path);
  return (database && paths_.contains(std::string(*database))) ||
         std::ranges::any_of(paths_, [&](const std::string& chosen) {
           return is_within(path, chosen) || is_within(chosen, path);
         });
}

PathChoice::Found PathChoice::resolve() const {
  Found found{.inodes = {kRootInode}, .missing = paths_};
  std::vector<std::pair<InodeId, std::string>> waiting{{kRootInode, ""}};
  while (!waiting.empty()) {
    const auto [directory, start] = std::move(waiting.back());
    waiting.pop_back();
    for (auto name = names_.lower_bound({directory, ""});
         name != names_.end() && name->first.first == directory; ++name) {
      const std::string path = start + "/" + name->first.second;
      if (name->second == 0 || !includes(path)) continue;
      found.missing.erase(path);
      if (found.inodes.insert(name->second).second) waiting.emplace_back(name->second, path);
    }
  }
  return found;
}

void PathChoice::filter(const VolumeQuery& query, VolumeReply& reply) {
  if (is_all()) return;
  if (const auto* const changes = std::get_if<ChangesQuery>(&query.subject);
      changes != nullptr && changes->after == 0) {
    names_.clear();
    chosen_.reset();
    left_out_.clear();
  }
  for (const Change& change : reply.changes) {
    if (const auto* const row = std::get_if<NameRow>(&change))
      names_[{row->directory, row->name}] = row->inode;
  }
  if (reply.checksums.empty()) {
    if (!chosen_) last_inode_ = reply.state.last_inode;
    return;
  }
  if (!chosen_) chosen_ = resolve();
  std::erase_if(reply.checksums, [this](const BlockChecksum& block) {
    if (chosen_->inodes.contains(block.place.inode) || block.place.inode > last_inode_)
      return false;
    left_out_.insert(block.place.inode);
    return true;
  });
}

Result<void> PathChoice::check_complete() const {
  if (is_all()) return {};
  const Found found = resolve();
  if (!found.missing.empty())
    return fail(ErrorCode::not_found,
                "The volume has no " + escaped_name(found.missing.begin()->substr(1)) + ".");
  if (std::ranges::none_of(found.inodes,
                           [this](InodeId inode) { return left_out_.contains(inode); }))
    return {};
  return fail(ErrorCode::precondition_failed,
              "A file was moved to a chosen path during the export. Retry it, or add --at.");
}

}  // namespace quorate::volume
