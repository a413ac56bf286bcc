#include "tests/volume/sim/actions.hpp"

#include <algorithm>

#include "tests/volume/sim/sqlite_actions.hpp"

namespace quorate::volume::simulation {
namespace {

using OpenFile = Worker::OpenFile;

constexpr std::int64_t kUsualBytes = 3 * kBlockBytes;

template <void (*Use)(Worker&, OpenFile&), int Flags = O_RDWR>
void with_any_file(Worker& worker) {
  OpenFile file = worker.open(worker.any_name(), Flags);
  Use(worker, file);
  worker.release(file);
}

void scribble(Worker& worker, OpenFile& file) {
  std::string bytes = noise(random().between(1, random().chance(200) ? kUsualBytes : 200));
  if (random().chance(100)) bytes.assign(bytes.size(), '\0');
  worker.write(file, random().between(0, kUsualBytes), bytes);
}

void write_and_read(Worker& worker, OpenFile& file) {
  scribble(worker, file);
  const auto found = worker.calls.tree().read(file.handle->inode, 0, file.model->bytes.size() + 1);
  if (worker.application.expect(found) != file.model->bytes) violate("a read returns wrong bytes");
}

void write_synchronously(Worker& worker, OpenFile& file) {
  scribble(worker, file);
  worker.acknowledge();
}

void write_and_sync(Worker& worker, OpenFile& file) {
  scribble(worker, file);
  worker.must([&] { return worker.calls.sync(file.handle->inode); });
  worker.acknowledge();
}

void write_and_close(Worker& worker, OpenFile& file) {
  scribble(worker, file);
  worker.must([&] { return worker.calls.flush(*file.handle); });
  worker.acknowledge_unflushed();
}

void change_size(Worker& worker, OpenFile& file) {
  worker.truncate(file, random().chance(300) ? 0 : random().between(0, kUsualBytes));
  worker.acknowledge_unflushed();
}

void exceed_limit(Worker& worker, OpenFile& file) {
  if (worker.calls.write(*file.handle, kSizeLimitBytes, "x")) violate("the size limit is exceeded");
}

void change_metadata(Worker& worker, OpenFile& file) {
  const InodeId inode = file.handle->inode;
  ModelFile& model = *file.model;
  if (random().chance(500)) {
    model.mode = S_IFREG | static_cast<std::uint32_t>(random().between(0, 0777));
    worker.must([&] { return worker.calls.change_status(inode, {.mode = model.mode}); });
  } else {
    model.attribute = noise(20);
    worker.must(
        [&] { return worker.calls.set_attribute(inode, kModelAttribute, model.attribute, 0); });
  }
  worker.acknowledge_unflushed();
}

// The file may lose its last name, and is written nevertheless.
void link_or_unlink(Worker& worker, OpenFile& file) {
  const std::string name = worker.any_name();
  if (worker.files.erase(name) == 0) {
    worker.files.emplace(name, file.model);
    worker.must([&] { return worker.calls.link(file.handle->inode, kRootInode, name); });
    worker.calls.tree().forget(file.handle->inode, 1);
  } else {
    worker.must([&] { return worker.calls.unlink(kRootInode, name); });
  }
  worker.acknowledge_unflushed();
  write_and_read(worker, file);
}

template <bool IsLocal>
void replace_file(Worker& worker) {
  const std::string draft = worker.own_name(IsLocal ? "draft.tmp" : "draft");
  const std::string name = worker.any_name();
  OpenFile file = worker.open(draft);
  scribble(worker, file);
  worker.files.erase(draft);
  worker.files[name] = file.model;
  worker.must([&] { return worker.calls.rename(kRootInode, draft, kRootInode, name); });
  worker.acknowledge_unflushed();
  worker.release(file);
}

void toggle_directory_or_link(Worker& worker) {
  const bool is_link = random().chance(500);
  const std::string name = worker.own_name(is_link ? "link" : "directory");
  if (worker.files.erase(name) == 0) {
    const ModelFile made =
        is_link ? ModelFile{S_IFLNK | 0777, worker.any_name()} : ModelFile{S_IFDIR | 0755};
    worker.files.emplace(name, std::make_shared<ModelFile>(made));
    worker.must([&] {
      return worker.calls.create(kRootInode, name, {.mode = made.mode, .target = made.bytes});
    });
  } else if (is_link) {
    worker.must([&] { return worker.calls.unlink(kRootInode, name); });
  } else {
    worker.must([&] { return worker.calls.remove_directory(kRootInode, name); });
  }
  worker.acknowledge_unflushed();
}

// The hole has more blocks than its commit collects. That is costly, and so it is rare.
void punch_large_hole(Worker& worker) {
  constexpr std::size_t kHoleBytes = 32 * kBlockBytes;
  if (!random().chance(100)) return;
  OpenFile file = worker.open(worker.own_name("large"));
  worker.write(file, 0, noise(kHoleBytes + kUsualBytes));
  worker.must([&] { return worker.calls.sync(file.handle->inode); });
  const std::uint64_t offset = random().between(0, kUsualBytes);
  file.model->write(offset, std::string(kHoleBytes, '\0'));
  constexpr int kMode = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
  worker.must([&] { return worker.calls.allocate(*file.handle, kMode, offset, kHoleBytes); });
  worker.acknowledge_unflushed();
  worker.truncate(file, 2 * kUsualBytes);
  worker.release(file);
}

constexpr auto kActions = std::to_array<Action>({
    {"write", with_any_file<write_and_read>},
    {"O_SYNC", with_any_file<write_synchronously, O_WRONLY | O_SYNC>},
    {"fsync", with_any_file<write_and_sync>},
    {"close", with_any_file<write_and_close>},
    {"truncate", with_any_file<change_size>},
    {"exceed the limit", with_any_file<exceed_limit>},
    {"metadata", with_any_file<change_metadata>},
    {"link", with_any_file<link_or_unlink>},
    {"rename", replace_file<false>},
    {"rename a local file", replace_file<true>},
    {"directory", toggle_directory_or_link},
    {"large hole", punch_large_hole},
    {"WAL", commit_to_wal},
    {"blank frame", commit_blank_frame},
    {"encrypted WAL", commit_to_encrypted_wal},
    {"journal", commit_by_journal_header},
    {"bare database", commit_without_journal},
    {kPassedWalAction, commit_to_passed_wals},
});

}  // namespace

std::span<const Action> all_actions() {
  return kActions;
}

}  // namespace quorate::volume::simulation
