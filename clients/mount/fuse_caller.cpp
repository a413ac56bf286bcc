#include "clients/mount/fuse_caller.hpp"

#include <algorithm>
#include <csignal>
#include <future>
#include <utility>

namespace quorate::mount {
namespace {

// The wait is counted in steps, so that a pause of the whole mount does not use it up.
constexpr fuse::Millis kRetrievalStep{100};
constexpr int kMaxRetrievalSteps = 50;

using Retrieval = std::move_only_function<void(std::string)>;

void finish_retrieval(fuse_req_t request, void* cookie, fuse_ino_t, off_t, fuse_bufvec* source) {
  const std::unique_ptr<Retrieval> retrieval(static_cast<Retrieval*>(cookie));
  std::string bytes(fuse_buf_size(source), '\0');
  // NOLINTNEXTLINE(bugprone-invalid-enum-default-initialization): a buffer in memory has no flags.
  fuse_bufvec target{};
  target.count = 1;
  target.buf[0].size = bytes.size();
  target.buf[0].mem = bytes.data();
  bytes.resize(std::max<ssize_t>(fuse_buf_copy(&target, source, FUSE_BUF_NO_SPLICE), 0));
  fuse_reply_none(request);
  (*retrieval)(std::move(bytes));
}

// A FUSE server must not open its own files, so it asks the kernel for its cached page.
void retrieve(fuse_req_t request, fuse_ino_t inode, std::size_t size, Retrieval done) {
  auto* const retrieval = new Retrieval(std::move(done));
  if (fuse_lowlevel_notify_retrieve(files_of(request).session, inode, size, 0, retrieval) == 0)
    return;
  const std::unique_ptr<Retrieval> refused(retrieval);
  (*refused)({});
}

}  // namespace

void FuseCaller::add_operation(fuse_lowlevel_ops& operations) {
  operations.retrieve_reply = finish_retrieval;
}

std::uint64_t FuseCaller::thread() const {
  return static_cast<std::uint64_t>(fuse_req_ctx(request_)->pid);
}

void FuseCaller::with_mapped(std::size_t size,
                             std::move_only_function<void(FuseCaller&)> serve) const {
  retrieve(request_, inode_, size,
           [caller = *this, serve = std::move(serve)](std::string bytes) mutable {
             caller.mapped_ = std::move(bytes);
             serve(caller);
           });
}

std::string FuseCaller::read_mapped(std::size_t size) {
  if (mapped_) return mapped_->substr(0, size);
  std::promise<std::string> promise;
  std::future<std::string> bytes = promise.get_future();
  retrieve(request_, inode_, size, [promise = std::move(promise)](std::string found) mutable {
    promise.set_value(std::move(found));
  });
  for (int step = 0; step < kMaxRetrievalSteps; ++step) {
    if (bytes.wait_for(kRetrievalStep) == std::future_status::ready) return bytes.get();
  }
  return {};
}

// The thread cannot end while it waits, so its id is not reused. Process 1 ignores SIGKILL.
bool FuseCaller::stop() {
  const pid_t id = fuse_req_ctx(request_)->pid;
  is_unanswered_ = id <= 0 || ::tgkill(1, id, 0) == 0 || ::kill(id, SIGKILL) != 0;
  return !is_unanswered_;
}

void FuseCaller::reply(int error) const {
  if (!is_unanswered_) fuse_reply_err(request_, error);
}

}  // namespace quorate::mount
