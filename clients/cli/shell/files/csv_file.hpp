// A CSV file that is read twice: once to check and plan its import, and once for its rows. Blocks.
#pragma once

#include <atomic>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

#include "base/text/text_file.hpp"
#include "common/csv/csv_loader.hpp"

namespace quorate {

// The rows of one transaction.
struct ImportBatch {
  // Has no lines after the last batch.
  RowBatch batch;
  // Its rows, as the elements of a params_batch.
  std::string json = {};
  // The file up to the last row.
  ImportPrefix prefix;
  std::uint64_t bytes_read = 0;
};

// Every method fails with ErrorReason::cancelled once `is_cancelled` is set, which must outlive the
// object.
class CsvFile {
 public:
  // What comes through a pipe is copied to a temporary file.
  static Result<CsvFile> open(const std::string& path, const std::string& encoding,
                              const std::atomic<bool>& is_cancelled);

  // Reads all of the file, with a progress bar. A plan without columns means an empty file.
  Result<CsvPlan> plan(const CsvOptions& options, const CsvTarget& target);

  // Goes to the start of the file, and passes so many rows, or as many as there are. Returns the
  // file up to there.
  Result<ImportPrefix> start_rows(const CsvPlan& plan, std::uint64_t skip_rows);
  Result<ImportBatch> next_batch();
  std::vector<std::string> notes() const { return loader_->notes(); }

  std::uint64_t size() const { return size_; }

 private:
  CsvFile(std::string path, const std::string& encoding, const std::atomic<bool>& is_cancelled);
  Result<void> copy_pipe();
  Result<void> rewind();
  // Returns the next chunk, or nothing at the end.
  Result<std::string_view> read();
  Result<void> feed_loader();

  std::string path_;
  TextOptions text_options_;
  const std::atomic<bool>* is_cancelled_;
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> copy_;
  std::uint64_t size_ = 0;
  std::optional<TextFile> text_;
  std::optional<CsvLoader> loader_;
};

}  // namespace quorate
