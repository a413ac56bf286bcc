// Checks the pages of a mount's commit, and puts them into the open batch of a draft. No SQL
// connection to the draft may exist meanwhile, because it would trust its cache.
//
// Threads: the engine's. Everything here may throw SQLite::Exception and ThrownError. After any
// failure, the open batch must be discarded.
#pragma once

#include <cstdint>
#include <vector>

#include "core/storage/prepare_limits.hpp"
#include "engines/sqlite/pages/draft/draft.hpp"
#include "protocol/pages/page_list.hpp"

namespace quorate {

class PageIntake {
 public:
  // The draft must outlive the intake, and have no pages in its open batch.
  explicit PageIntake(pages::Draft& draft)
      : draft_(draft), digest_(draft.digest()), page_count_(draft.layout().pages) {}

  // Errors: malformed_request, disk_full.
  Result<void> add(const std::vector<NumberedPage>& pages, const PrepareLimits& limits);
  // Errors: malformed_request; forbidden_sql, for a name that is reserved.
  Result<void> finish(std::uint64_t digest_after);

 private:
  Result<void> take_first_page(std::string& bytes, const PrepareLimits& limits);
  Result<void> check_schema();

  pages::Draft& draft_;
  // With the pages so far.
  std::uint64_t digest_;
  PageNumber page_count_;
  PageNumber last_page_ = 0;
  PageNumber new_pages_ = 0;
  bool has_new_schema_ = false;
};

}  // namespace quorate
