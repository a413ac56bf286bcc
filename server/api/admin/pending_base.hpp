// A base on its way into a database: first a file in this process, then chunks in the log.
// Restores, imports and forks all use it. Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <thread>

#include "core/storage/database_policy.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/server_process.hpp"
#include "server/backup/restoring/restore_upload.hpp"

namespace quorate {

class PendingBase {
 public:
  // The database that the base is for.
  struct Target {
    // See ServedDatabase::Files for these two.
    DatabasePolicy policy = kPlainPolicy;
    std::size_t own_slots = 0;
    // 0: no limit.
    std::uint64_t max_bytes = 0;
  };

  // The references must outlive the result. Errors: overloaded, if the process has no free slot;
  // those of RestoreUpload::begin().
  static Result<PendingBase> for_restore(ServerProcess& process, const HttpRequest& request,
                                         Target target);
  // Waits for a slot until the deadline.
  static boost::asio::awaitable<Result<PendingBase>> for_creation(ServerProcess& process,
                                                                  const HttpRequest& request,
                                                                  Target target, Deadline deadline);

  // One of the next three makes the base. Errors: those of RestoreUpload::make_base();
  // limit_exceeded with database_full.

  // From the request's body.
  boost::asio::awaitable<Result<void>> receive();
  // From a linearizable copy of a database.
  boost::asio::awaitable<Result<void>> copy(const DatabaseAccess& source);
  // From the database file that `write` creates. That runs on a thread of its own, and may block.
  // Null: the file is there already.
  using Writer = std::function<Result<void>(const std::filesystem::path& target)>;
  boost::asio::awaitable<Result<void>> make(Writer write);

  // The size of the file that it was made from.
  std::uint64_t source_bytes() const { return source_bytes_; }
  // Only before send().
  bool is_volume() const { return file_->is_volume(); }

  // Is told of the record that completes the restore, just before that is sent.
  using BeforeEnd = std::function<void(const RestoreEnd& end, Deadline deadline)>;
  // Replaces the data of the target with the base. Returns the index at which that has happened.
  boost::asio::awaitable<Result<std::uint64_t>> send(const DatabaseAccess& access,
                                                     BeforeEnd before_end = nullptr);

 private:
  PendingBase(ServerProcess& process, const HttpRequest& request, Target target, std::size_t number,
              RequestSlot slot, std::shared_ptr<RestoreUpload> file);
  static Result<PendingBase> begin(ServerProcess& process, const HttpRequest& request,
                                   Target target, std::size_t number, RequestSlot slot);
  Result<void> check_size(std::uint64_t bytes) const;
  boost::asio::awaitable<Result<RestoreEnd>> send_chunks(const DatabaseAccess& access);

  ServerProcess& process_;
  const HttpRequest& request_;
  Target target_;
  std::jthread& worker_;
  // Released after the file is removed.
  RequestSlot slot_;
  std::shared_ptr<RestoreUpload> file_;
  std::uint64_t source_bytes_ = 0;
};

// Tells the nodes to delete the chunks they have received. If this fails, the leader does so later.
boost::asio::awaitable<Result<std::uint64_t>> drop_chunks(const DatabaseAccess& access,
                                                          const HttpRequest& request);

// Waits until a node of this process has all writes that were acknowledged before.
boost::asio::awaitable<Result<void>> catch_up_locally(const DatabaseAccess& access);

// Waits until the base that was restored at this index is being served, here and by the
// leader, but not for long.
boost::asio::awaitable<void> wait_for_content(const DatabaseAccess& access, std::uint64_t index);

}  // namespace quorate
