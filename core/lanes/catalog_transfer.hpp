// Sends the catalog to a node that lacks it, and fetches it if this node does. A fetched catalog is
// stored with the list of databases that differ here, and takes effect when the node is reopened.
//
// Threads: any; no member blocks.
#pragma once

#include <atomic>

#include "core/lanes/lane_services.hpp"

namespace quorate {

class CatalogTransfer {
 public:
  // `former` is a catalog of this node that has become too old for its log, if there is one.
  CatalogTransfer(const LaneServices& services, std::optional<StoredCatalog> former)
      : services_(services), former_(std::move(former)) {}

  // Asks another node, if this one lacks the catalog. Calls must not overlap.
  void maintain(std::int64_t now_us);
  void handle(const NodeId& from, CatalogRequest request) const;
  void handle(CatalogCopy copy);

 private:
  Result<void> adopt(Catalog catalog) const;

  const LaneServices& services_;
  const std::optional<StoredCatalog> former_;
  std::int64_t next_request_us_ = 0;
  std::atomic<bool> is_adopting_ = false;
};

}  // namespace quorate
