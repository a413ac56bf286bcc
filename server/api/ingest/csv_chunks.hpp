// Reads an upload of CSV.
#pragma once

#include <memory>

#include "common/csv/csv_loader.hpp"
#include "server/api/ingest/ingest_reader.hpp"
#include "server/api/ingest/upload_text.hpp"

namespace quorate {

// The text of an upload's first kCsvSampleBytes.
struct CsvStart {
  std::string text;
  // What has been read after it. Empty if the upload has ended.
  std::string following;
};

// The boundary of `text` must be kCsvSampleBytes.
boost::asio::awaitable<Result<CsvStart>> read_csv_start(UploadText& text);

class CsvChunks final : public IngestReader {
 public:
  CsvChunks(std::unique_ptr<UploadText> text, const CsvStart& start, CsvLoader loader,
            std::string sql);

  Result<std::optional<IngestChunk>> take() override;
  bool is_over() const override { return loader_.is_over(); }
  bool is_ready() override { return text_->is_ready(); }
  boost::asio::awaitable<Result<void>> read() override;
  std::optional<std::vector<std::string>> notes() const override { return loader_.notes(); }

 private:
  const std::unique_ptr<UploadText> text_;
  CsvLoader loader_;
  const std::string sql_;
};

}  // namespace quorate
