// Reads and commits the pages of one database over the API (core/pages/).
//
// Threads: any. Calls block.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "clients/cpp/cluster_client.hpp"
#include "clients/fuse/patience.hpp"
#include "protocol/pages/page_query.hpp"
#include "protocol/pages/page_step.hpp"

namespace quorate::mount {

using quorate::may_pass;

// Whether the error says that the database is not the one that was opened, and never will be.
bool is_gone(const Error& error);

// The pages of a commit, which may be too many for the memory.
struct CommitPages {
  std::size_t count = 0;
  std::uint32_t page_bytes = 0;
  // Returns them by their place, in ascending order of their numbers.
  std::function<Result<NumberedPage>(std::size_t place)> read;
};

class PageClient {
 public:
  // The link must outlive the client. `id` keeps it from a later database of that name.
  PageClient(ClusterClient& link, std::string name, std::string id)
      : link_(link), name_(std::move(name)), id_(std::move(id)) {}

  const std::string& name() const { return name_; }
  const std::string& id() const { return id_; }

  // Retries until the deadline.
  Result<PageReply> query(const PageQuery& query, fuse::Clock::time_point deadline) const;
  // Makes one attempt, in which the cluster may take this long.
  Result<PageOutcome> try_step(const PageStep& step, fuse::Millis time) const;
  // Sends a commit in as many parts as it needs, and retries for kPatience, or longer if it is
  // large. If it fails with the outcome `unknown`, it may still happen until it is settled.
  Result<void> commit(const PageStepHead& head, const CommitPages& pages) const;

  // Makes one attempt. Error: database_owned, while another mount's lease lasts.
  Result<void> own(const PageOwner& owner) const;
  Result<void> disown(MountId mount, fuse::Clock::time_point deadline) const;

 private:
  std::string path_of(std::string_view route) const;
  NodeRequest request_with(std::string_view route, std::string body, fuse::Millis time) const;
  Result<void> try_commit(PageStepHead head, const CommitPages& pages, fuse::Millis time,
                          fuse::Millis last_time) const;

  ClusterClient& link_;
  const std::string name_;
  const std::string id_;
};

}  // namespace quorate::mount
