// Owns a volume for a restore, under a lease, so that no host runs its application meanwhile.
//
// Runs on the connection's strand. The references must outlive it.
#pragma once

#include <memory>

#include "protocol/volumes/volume_step.hpp"
#include "server/api/cluster_services.hpp"

namespace quorate::volume {

class RestoreHold {
 public:
  RestoreHold(const ClusterServices& services, const HttpRequest& request,
              const ServedDatabase& served);
  // Without end(), the lease runs out.
  ~RestoreHold() { lease_->is_over = true; }
  RestoreHold(const RestoreHold&) = delete;
  RestoreHold& operator=(const RestoreHold&) = delete;

  // Asks each owner to leave, as in a move, and waits for that.
  boost::asio::awaitable<Result<void>> take();
  // Commits nothing. If that succeeds, no takeover is under way, and none has happened.
  boost::asio::awaitable<Result<void>> confirm();
  boost::asio::awaitable<Result<bool>> is_still_owner();
  // Releases the volume. If that fails, the lease runs out.
  boost::asio::awaitable<void> end();

 private:
  // Shared with the coroutine that renews it.
  struct Lease {
    MountReport report;
    bool is_over = false;
    bool is_reporting = false;
  };

  static boost::asio::awaitable<void> renew(const ClusterServices& services,
                                            std::shared_ptr<Lease> lease);
  // Outlasts a change of the leader.
  boost::asio::awaitable<Result<StepOutcome>> run(VolumeStep step);
  MountId id() const { return lease_->report.id; }

  const ClusterServices& services_;
  const HttpRequest& request_;
  const ServedDatabase& served_;
  const std::shared_ptr<Lease> lease_;
  VolumeState taken_;
};

}  // namespace quorate::volume
