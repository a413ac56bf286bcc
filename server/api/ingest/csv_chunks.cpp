#include "server/api/ingest/csv_chunks.hpp"

#include <utility>

namespace quorate {

boost::asio::awaitable<Result<CsvStart>> read_csv_start(UploadText& text) {
  CsvStart start;
  while (true) {
    Result<std::string> chunk = co_await text.next();
    if (!chunk) co_return fail(chunk);
    if (chunk->empty() || text.offset() > kCsvSampleBytes) {
      start.following = std::move(*chunk);
      co_return start;
    }
    start.text += *chunk;
  }
}

CsvChunks::CsvChunks(std::unique_ptr<UploadText> text, const CsvStart& start, CsvLoader loader,
                     std::string sql)
    : text_(std::move(text)), loader_(std::move(loader)), sql_(std::move(sql)) {
  loader_.add(start.text);
  loader_.add(start.following);
}

Result<std::optional<IngestChunk>> CsvChunks::take() {
  Result<std::optional<RowBatch>> batch = loader_.take();
  if (!batch) return fail(batch);
  if (!*batch) return std::nullopt;
  return IngestChunk{{.sql = sql_, .batch = std::move(**batch)}};
}

boost::asio::awaitable<Result<void>> CsvChunks::read() {
  const Result<std::string> text = co_await text_->next();
  if (!text) co_return fail(text);
  loader_.add(*text);
  co_return Result<void>();
}

}  // namespace quorate
