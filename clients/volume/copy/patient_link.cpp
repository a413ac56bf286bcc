#include "clients/volume/copy/patient_link.hpp"

#include <sys/stat.h>

#include <filesystem>

#include "base/util/waiting.hpp"
#include "clients/fuse/patience.hpp"

namespace quorate::volume {
namespace {

template <typename Attempt>
auto with_patience(const Attempt& attempt) {
  return retry_until(end_of_patience(), fuse::kRetryPause, attempt,
                     [](const Error& error) { return !is_final(error); });
}

}  // namespace

SteadyTime end_of_patience() {
  return SteadyTime::clock::now() + fuse::kPatience;
}

Result<VolumeReply> PatientLink::query(const VolumeQuery& query) {
  return with_patience([&] { return link_.try_query(query); });
}

Result<StepOutcome> PatientLink::step(const VolumeStep& step) {
  return with_patience([&] { return link_.try_step(step); });
}

Result<VolumeState> PatientLink::state() {
  const Result<VolumeReply> reply = query({StateQuery{}});
  if (!reply) return fail(reply);
  return reply->state;
}

Result<void> PatientLink::list(DirectoryQuery wanted, const EntryVisitor& visit) {
  while (true) {
    const Result<VolumeReply> reply = query({wanted});
    if (!reply) return fail(reply);
    const std::vector<Change>& rows = reply->changes;
    for (std::size_t i = 0; i < rows.size(); i += 2) {
      const auto* const name = std::get_if<NameRow>(&rows[i]);
      const auto* const inode = i + 1 < rows.size() ? std::get_if<InodeRow>(&rows[i + 1]) : nullptr;
      if (name == nullptr || inode == nullptr)
        return fail(ErrorCode::corrupt, "The volume has a name without a file.");
      if (!visit(name->name, *inode)) return {};
    }
    if (reply->is_complete) return {};
    if (reply->next_name <= wanted.from)
      return fail(ErrorCode::corrupt, "The listing of a directory does not advance.");
    wanted.from = reply->next_name;
  }
}

Result<InodeRow> PatientLink::find(const std::string& path) {
  InodeRow found{.id = kRootInode, .mode = S_IFDIR};
  for (const std::filesystem::path& part :
       std::filesystem::path("/" + path).lexically_normal().relative_path()) {
    if (part.empty()) continue;
    const InodeRow directory = std::exchange(found, {});
    if (!S_ISDIR(directory.mode) || part.native().size() > kMaxNameBytes) break;
    const auto take_first = [&](const std::string& name, const InodeRow& row) {
      if (name == part.native()) found = row;
      return false;
    };
    if (auto listed = list({.directory = directory.id, .from = part}, take_first); !listed)
      return fail(listed);
  }
  return found;
}

}  // namespace quorate::volume
