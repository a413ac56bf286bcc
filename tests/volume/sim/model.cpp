#include "tests/volume/sim/model.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engines/sqlite/format/wal_file.hpp"

namespace quorate::volume::simulation {

namespace {

// Returns the page of the last commit that a recovery finds, unless the database has it.
std::string recovered_page(const std::string& bytes, const std::string& database) {
  const auto wal = format::WalFile::parse(bytes, [&bytes](std::uint64_t at, std::size_t size) {
    return OrErrno<std::string>(bytes.substr(std::min(at, bytes.size()), size));
  });
  std::string page;
  for (std::uint64_t number = 0; wal; ++number) {
    const std::string frame = wal->frame(number);
    if (format::field_at(frame, 0) == 0 || !wal->is_valid(wal->header_before(number), frame)) break;
    if (format::has_commit_mark(frame)) page = frame.substr(format::kFrameHeaderBytes);
  }
  return page == database ? "" : page;
}

}  // namespace

void ModelFile::write(std::uint64_t offset, std::string_view written) {
  bytes.resize(std::max(bytes.size(), offset + written.size()));
  bytes.replace(offset, written.size(), written);
}

Digest fingerprint(const ModelFiles& files) {
  std::string text;
  for (const auto& [name, file] : files) {
    const auto first_link = std::ranges::find(files, file, &ModelFiles::value_type::second);
    text += fmt::format("{} {} {} {} {}\n", name, first_link->first, file->mode,
                        digest_of(file->bytes).low, file->attribute);
  }
  return digest_of(text);
}

OrErrno<std::array<ModelFiles, kThreads>> read_model(VolumeTree& tree) {
  std::array<ModelFiles, kThreads> model;
  std::map<InodeId, std::shared_ptr<ModelFile>> files;
  const OrErrno<void> listed = tree.list(kRootInode, 0, [&](const ListedName& each) {
    if (each.name.starts_with('.')) return true;
    const auto file = files.try_emplace(each.inode, std::make_shared<ModelFile>()).first;
    model.at(each.name.front() - '0').emplace(each.name, file->second);
    return true;
  });
  if (!listed) return std::unexpected(listed.error());
  for (const auto& [inode, file] : files) {
    const OrErrno<struct stat> status = tree.status(inode);
    if (!status) return std::unexpected(status.error());
    OrErrno<std::string> bytes;
    if (S_ISREG(status->st_mode)) bytes = tree.read(inode, 0, status->st_size);
    if (S_ISLNK(status->st_mode)) bytes = tree.read_link(inode);
    if (!bytes) return std::unexpected(bytes.error());
    *file = {.mode = status->st_mode,
             .bytes = std::move(*bytes),
             .attribute = tree.attribute(inode, kModelAttribute).value_or("")};
  }
  for (ModelFiles& own : model) {
    for (const auto& [name, file] : own) {
      if (name.ends_with("-passed.db-wal"))
        file->bytes =
            recovered_page(file->bytes, own.at(std::string(format::database_of_wal(name)))->bytes);
    }
  }
  return model;
}

}  // namespace quorate::volume::simulation
