// Notices when files that a running node needs for a restart are removed, renamed or replaced. A
// node goes down without its log. It writes its catalog again, and reports a missing database.
//
// Threads: it looks on the node's consensus thread, which waits for the disk anyway.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "core/node/db_node.hpp"
#include "core/storage/segment_guard.hpp"

namespace quorate {

class NodeFileWatch {
 public:
  // `data` is null for a witness. The references and `data` must outlive the thread's last task, as
  // must this object.
  NodeFileWatch(NodeConfig node, const SegmentGuard& log, DbNode* data, Executor& consensus,
                std::function<void(const Error&)> on_log_lost);

  // Once the node's threads have stopped: returns nullopt if its log is in place. Otherwise saves
  // the log beside its directory, puts a missing catalog back, and returns what the operator has to
  // do. Blocks.
  std::optional<std::string> rescue_lost_log() const;

 private:
  void look_later();
  void look();
  Result<std::filesystem::path> save_log() const;

  const NodeConfig node_;
  const SegmentGuard& log_;
  DbNode* const data_;
  Executor& consensus_;
  const std::function<void(const Error&)> on_log_lost_;
  // When these were last changed, as of the last look.
  std::optional<std::filesystem::file_time_type> catalog_time_;
  std::optional<std::filesystem::file_time_type> databases_time_;
};

}  // namespace quorate
