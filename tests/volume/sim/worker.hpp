// One thread of the application. It changes its model first, and then makes the same change in the
// volume, as the kernel would.
#pragma once

#include <fcntl.h>

#include "tests/volume/sim/application.hpp"

namespace quorate::volume::simulation {

class Worker {
 public:
  struct OpenFile {
    std::shared_ptr<ModelFile> model;
    std::unique_ptr<FileHandle> handle;
  };

  Worker(Application& owner, std::size_t thread, ModelFiles found)
      : application(owner), calls(owner.calls()), files(std::move(found)), thread_(thread) {}

  std::string own_name(std::string_view ending) const;
  // One of a few names, for regular files.
  std::string any_name() const;

  // Records a call that makes the volume equal to the model.
  void call(const std::function<void()>& make_call);
  template <typename Call>
  void must(const Call& make_call) {
    call([&] { application.expect(make_call()); });
  }
  // Records that the next call passes through the model's present state.
  void expect_halfway() { application.life().begin_call(thread_, fingerprint(files)); }
  void acknowledge() { application.acknowledge(thread_); }
  // For a call that does not wait with `--sync fsync`.
  void acknowledge_unflushed() {
    if (application.mode() != SyncMode::fsync) acknowledge();
  }

  // Creates a missing file. One that ends in ".tmp" is local, and so not in the model.
  OpenFile open(const std::string& name, int flags = O_RDWR);
  void write(OpenFile& file, std::uint64_t offset, std::string_view bytes);
  void truncate(OpenFile& file, std::uint64_t size);
  // Without the flush of a close(), which would hide that an earlier call has not waited.
  void release(OpenFile& file);

  Application& application;
  VolumeCalls& calls;
  ModelFiles files;

 private:
  const std::size_t thread_;
};

std::string noise(std::size_t size);

}  // namespace quorate::volume::simulation
