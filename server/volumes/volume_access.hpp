// Reads and writes one volume for one request. Nothing reaches a node unless the catalog calls the
// database a volume, and by then every member knows volumes.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <utility>

#include "core/volumes/volume_results.hpp"
#include "server/api/served_database.hpp"

namespace quorate::volume {

class VolumeAccess {
 public:
  // `served` must outlive it.
  VolumeAccess(const ServedDatabase& served, WriteOptions options)
      : served_(served), options_(std::move(options)) {}

  // Returns the encoded reply.
  boost::asio::awaitable<Result<std::string>> read(VolumeQuery query);
  boost::asio::awaitable<Result<VolumeState>> read_state();
  boost::asio::awaitable<Result<StepOutcome>> run(VolumeStep step);

 private:
  boost::asio::awaitable<Result<DatabaseInfo>> find();
  boost::asio::awaitable<Result<StepOutcome>> write(VolumeStep step);
  boost::asio::awaitable<Result<StepOutcome>> take(TakeStep step);
  boost::asio::awaitable<Result<bool>> has_other_successor(MountId mount);
  boost::asio::awaitable<Result<StepOutcome>> name_successor(SuccessorStep step);
  boost::asio::awaitable<Result<StepOutcome>> create(CreateStep step);
  boost::asio::awaitable<Result<void>> check_is_empty();
  boost::asio::awaitable<Result<DatabaseInfo>> mark(bool is_volume);
  boost::asio::awaitable<Result<QueryResponse>> ask(Query query);

  const ServedDatabase& served_;
  const WriteOptions options_;
};

}  // namespace quorate::volume
