#include "tests/sim/sim_engine.hpp"

#include "base/files/file.hpp"
#include "engines/memory/memory_file.hpp"

namespace quorate::sim {
namespace {

// Size of the digest at the end of a memory engine's snapshot.
constexpr std::size_t kOwnDigestBytes = 32;

class FastReader final : public Reader {
 public:
  explicit FastReader(std::unique_ptr<Reader> reader) : reader_(std::move(reader)) {}

  Result<QueryResult> query(const Query& query) override { return reader_->query(query); }
  Result<SchemaDescription> describe_tables(const std::string& table, Deadline deadline) override {
    return reader_->describe_tables(table, deadline);
  }
  std::optional<Result<QueryResult>> try_fast_query(const Query& query) override {
    return reader_->query(query);
  }

 private:
  const std::unique_ptr<Reader> reader_;
};

}  // namespace

Result<std::unique_ptr<Reader>> SimEngine::open_reader() {
  auto reader = MemoryEngine::open_reader();
  if (!reader) return reader;
  return std::make_unique<FastReader>(std::move(*reader));
}

Result<void> SimEngine::commit_group(std::span<const CommittedBatch> batches) {
  for (const CommittedBatch& batch : batches) {
    if (batch.position.index <= get_version().index) continue;
    if (auto held = apply(batch.changes); !held) return held;
    if (auto done = commit_at(batch.position, batch.change); !done) return done;
  }
  return {};
}

Result<void> SimEngine::save(const MemoryContent& content, const std::filesystem::path& target) {
  const auto file = disk_.open(target, Disk::Access::start_over);
  if (!file) return fail(file);
  if (auto written = (*file)->write(0, encode_content(content)); !written) return written;
  if (auto synced = (*file)->sync(); !synced) return synced;
  return disk_.sync_directory(directory_of(target));
}

Result<MemoryContent> SimEngine::load(const std::filesystem::path& source) {
  const std::string& bytes = disk_.content(source);
  if (bytes.size() < kOwnDigestBytes) return fail(ErrorCode::corrupt, "this is no snapshot");
  const std::string body = bytes.substr(0, bytes.size() - kOwnDigestBytes);
  // Replace the digest, so that the engine itself does not notice a wrong byte.
  return decode_content(body + to_string(digest_of(body)));
}

}  // namespace quorate::sim
