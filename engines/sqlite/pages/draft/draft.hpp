// The pages that a leader's SQL runs on: those of its copy, under those of the sealed batches that
// the copy does not have yet, under those of the released batch, under those of the open batch.
// Turns the released batch into changes.
//
// Threads: the engine's. Everything here throws SQLite::Exception, with SQLITE_CORRUPT if a page
// does not match its checksum.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "core/telemetry/database_activity.hpp"
#include "engines/sqlite/pages/copy/page_copy.hpp"
#include "engines/sqlite/pages/files/spill_file.hpp"

namespace quorate::pages {

class Draft {
 public:
  // Both must outlive the draft.
  Draft(PageCopy& copy, VacuumProgress& vacuum);

  // Counts the handling of one page, in case a VACUUM is running.
  void count_step() { vacuum_.step(); }

  // As of the last sealed batch.
  const PageLayout& layout() const { return layout_; }
  std::uint32_t sqlite_version() const { return sqlite_version_; }
  std::uint64_t digest() const { return digest_; }
  // 0 beyond the last page.
  std::uint64_t sealed_checksum(PageNumber page) const;

  const PageCopy& copy() const { return copy_; }

  // The database file as SQLite sees it.
  PageNumber pages() const { return pages_; }
  void read(PageNumber page, std::string& bytes);
  void write(PageNumber page, std::string_view bytes);
  void truncate(PageNumber pages);

  // Pages that the open batch has written.
  std::size_t open_pages() const { return open_.size(); }
  void discard_open();
  // Whether the open batch has changed the schema.
  bool has_new_schema();

  // Moves the open batch, all of whose transactions must be committed, to the released batch.
  void release_early();
  std::size_t released_pages() const { return released_.size(); }

  // Begins to seal the released batch; the open batch stays. `own_page` is where _cluster_meta is
  // in the released batch, or 0 if it has not moved or there is none.
  void begin_sealing(PageNumber own_page, std::uint32_t sqlite_version, BatchSummary summary);
  bool is_sealing() const { return sealing_.has_value(); }
  // Returns the next part of its changes, which also carries this history. Pages follow the last of
  // that. After a failure, the draft can only be destroyed.
  ChangesPart take(std::size_t max_bytes, std::string_view history, bool has_more_history);

  // Must be called with the digest after each batch that the copy commits. Returns false if the
  // draft does not build on the copy any more, and must be destroyed.
  bool follow_copy(std::uint64_t digest);

 private:
  // Where a page is in store_, counted in pages.
  using Slot = std::uint32_t;
  struct OpenPage {
    Slot slot = 0;
    // Only for a slot in the file.
    std::uint64_t checksum = 0;
  };
  using Layer = std::map<PageNumber, OpenPage>;
  struct SealedPage {
    Slot slot = 0;
    std::uint64_t checksum = 0;
    // The last one that has changed it.
    std::uint64_t batch = 0;
  };
  struct SealedBatch {
    std::uint64_t number = 0;
    std::uint64_t digest_after = 0;
    std::vector<PageNumber> pages = {};
  };
  struct Sealing {
    ChangesHead head;
    BatchSummary summary;
    SealedBatch batch;
    bool has_changes = false;
  };

  bool is_in_file(Slot slot) const;
  void load(PageNumber page, Slot slot, std::uint64_t checksum, std::string& bytes);
  void read_sealed(PageNumber page, std::string& bytes);
  void read_released(PageNumber page, std::string& bytes);
  void put(Layer& layer, PageNumber page, std::string_view bytes);
  void cut(Layer& layer, PageNumber pages);
  void seal_next_page();
  void finish_sealing();
  void free(Slot slot);

  PageCopy& copy_;
  VacuumProgress& vacuum_;
  SpillFile store_;
  Slot slots_ = 0;
  std::vector<Slot> free_slots_;
  // These three are as of the last sealed batch.
  PageLayout layout_;
  std::uint64_t digest_;
  std::uint32_t sqlite_version_;
  // Of the copy, as last seen.
  std::uint64_t copy_digest_;
  // A batch that builds on pages with this digest gets BatchSummary::follows_repair.
  std::optional<std::uint64_t> repaired_digest_;
  PageNumber pages_;
  Layer open_;
  // The size of the file without the open batch.
  PageNumber released_end_;
  Layer released_;
  std::unordered_map<PageNumber, SealedPage> sealed_;
  std::deque<SealedBatch> batches_;
  std::uint64_t last_batch_ = 0;
  std::optional<Sealing> sealing_;
  PageChangesWriter changes_;
  std::string before_;
  std::string after_;
};

}  // namespace quorate::pages
