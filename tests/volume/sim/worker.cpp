#include "tests/volume/sim/worker.hpp"

namespace quorate::volume::simulation {

std::string Worker::own_name(std::string_view ending) const {
  return std::to_string(thread_).append(ending);
}

std::string Worker::any_name() const {
  return own_name("file" + std::to_string(random().between(1, 4)));
}

void Worker::call(const std::function<void()>& make_call) {
  sleep_us(random().between(0, 300));
  application.proceed();
  application.life().begin_call(thread_, fingerprint(files));
  make_call();
  application.life().end_call(thread_);
}

Worker::OpenFile Worker::open(const std::string& name, int flags) {
  constexpr std::uint32_t kMode = S_IFREG | 0644;
  const bool is_new = !files.contains(name);
  const auto model = is_new ? std::make_shared<ModelFile>(kMode) : files.at(name);
  if (!name.ends_with(".tmp")) files.emplace(name, model);
  InodeId inode = 0;
  call([&] {
    VolumeTree& tree = calls.tree();
    const OrErrno<struct stat> status =
        is_new ? calls.create_to_open(kRootInode, name, {.mode = kMode})
               : tree.lookup(kRootInode, name);
    inode = application.expect(status).st_ino;
  });
  return {.model = model, .handle = calls.open(inode, flags, is_new)};
}

void Worker::write(OpenFile& file, std::uint64_t offset, std::string_view bytes) {
  file.model->write(offset, bytes);
  call([&] {
    if (application.expect(calls.write(*file.handle, offset, bytes)) != bytes.size())
      violate("a write is cut short");
  });
}

void Worker::truncate(OpenFile& file, std::uint64_t size) {
  file.model->bytes.resize(size);
  must([&] { return calls.change_status(file.handle->inode, {.size = size}); });
}

void Worker::release(OpenFile& file) {
  const InodeId inode = file.handle->inode;
  calls.release(std::move(file.handle));
  calls.tree().forget(inode, 1);
}

// Its period is a prime, so that no two blocks are equal.
std::string noise(std::size_t size) {
  std::string bytes(101, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random().next());
  while (bytes.size() < size) bytes += bytes;
  bytes.resize(size);
  return bytes;
}

}  // namespace quorate::volume::simulation
