// Keeps the data that a restore replaces, as a fork. The fork is saved first, so that it exists
// whatever fails later. If writes arrive after that, it gets the data again, as it was just before
// the restore. Runs on the connection's strand.
#pragma once

#include <filesystem>
#include <future>
#include <string>

#include "server/api/admin/database_creation.hpp"
#include "server/api/served_database.hpp"

namespace quorate {

class RestoreFork {
 public:
  // All three outlive it.
  RestoreFork(const ClusterServices& services, const ServedDatabase& served,
              const HttpRequest& request)
      : services_(services), served_(served), request_(request) {}

  // Errors: those of create_database().
  boost::asio::awaitable<Result<void>> save();
  // Call it before this end of the restore is sent.
  void watch(const RestoreEnd& end, Deadline deadline);
  // Call it if the restore may have been applied. A failure leaves the fork as it is. Errors:
  // io_error, which says where those writes are.
  boost::asio::awaitable<Result<void>> add_later_writes();

  const std::string& name() const { return name_; }

 private:
  boost::asio::awaitable<Result<void>> fill_again();

  const ClusterServices& services_;
  const ServedDatabase& served_;
  const HttpRequest& request_;
  std::string name_;
  // The fork has all writes up to this index.
  Index saved_index_ = 0;
  std::filesystem::path replaced_file_;
  std::future<Result<bool>> is_file_written_;
};

}  // namespace quorate
