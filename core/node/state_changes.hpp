// As leader, changes the accounts and the settings, and tells them to other processes. No change
// waits for `main`, whose spare copy follows afterwards.
//
// Threads: any. All members return immediately; a callback may never be called if the node stops.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>

#include "core/lanes/catalog_changes.hpp"
#include "core/lanes/node_catalog.hpp"
#include "core/node/call_answers.hpp"
#include "core/services/consensus.hpp"
#include "core/services/write_router.hpp"

namespace quorate {

class StateChanges {
 public:
  using Done = std::move_only_function<void(Result<WriteReceipt>)>;

  StateChanges(const NodeRuntime& node, const Consensus& consensus, WriteRouter& router,
               const NodeCatalog& catalog, CatalogChanges& changes)
      : node_(node), consensus_(consensus), router_(router), catalog_(catalog), changes_(changes) {}

  static bool takes(const CallBody& call);
  // The catalog must have all entries that were committed when the call arrived.
  void serve(CallBody call, CallAnswer done);
  // Brings the spare copy up to date, one entry at a time.
  void maintain();

 private:
  void change_accounts(std::string change, Done done);
  void change_settings(SettingsChange change, Done done);
  void propose(CatalogChange change, Done done);

  const NodeRuntime& node_;
  const Consensus& consensus_;
  WriteRouter& router_;
  const NodeCatalog& catalog_;
  CatalogChanges& changes_;
  // Shared with the submission, which may outlive this object.
  const std::shared_ptr<std::atomic<bool>> is_copying_ = std::make_shared<std::atomic<bool>>();
};

}  // namespace quorate
