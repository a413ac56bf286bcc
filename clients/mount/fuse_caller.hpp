// The LockCaller behind a FUSE request.
//
// Threads: the one that serves the request.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "clients/mount/fuse_request.hpp"
#include "clients/mount/lock_caller.hpp"

namespace quorate::mount {

class FuseCaller : public LockCaller {
 public:
  FuseCaller(fuse_req_t request, fuse_ino_t inode, const OpenFile& file)
      : request_(request), inode_(inode), is_helper_(file.is_helpers) {}

  // Sets the operation that with_mapped() and read_mapped() require.
  static void add_operation(fuse_lowlevel_ops& operations);

  // Asks the kernel for the first bytes of the file, and returns at once. `serve` then runs on any
  // thread, with a caller whose read_mapped() has them. Nobody else may change them meanwhile.
  void with_mapped(std::size_t size, std::move_only_function<void(FuseCaller&)> serve) const;

  bool is_helper() const override { return is_helper_; }
  std::uint64_t thread() const override;
  std::string read_mapped(std::size_t size) override;
  bool stop() override;

  // Responds with 0 or an errno, unless the request must stay unanswered.
  void reply(int error) const;

 private:
  fuse_req_t request_;
  fuse_ino_t inode_;
  bool is_helper_;
  bool is_unanswered_ = false;
  std::optional<std::string> mapped_;
};

}  // namespace quorate::mount
