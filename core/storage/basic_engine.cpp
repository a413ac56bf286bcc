#include "core/storage/basic_engine.hpp"

#include <utility>

namespace quorate {
namespace {

std::unexpected<Error> not_offered(const std::string& what) {
  return fail(ErrorCode::not_supported, "This engine cannot " + what + ".");
}

// Has no way to freeze the data, so it keeps the digests instead.
class DigestReader final : public ContentReader {
 public:
  explicit DigestReader(BasicEngine& engine) : engine_(engine) {}

  Result<QueryResult> query(const Query&) override {
    return not_offered("run a query while it compares replicas");
  }
  Result<SchemaDescription> describe_tables(const std::string&, Deadline) override {
    return not_offered("describe tables while it compares replicas");
  }
  Result<Position> pin() override {
    Result<DigestAt> found = engine_.digest_content();
    if (!found) return fail(found);
    pinned_ = std::move(found->content);
    return found->position;
  }
  void unpin() override { pinned_.reset(); }
  Result<ContentDigest> content_digest() override {
    if (pinned_) return *pinned_;
    Result<DigestAt> found = engine_.digest_content();
    if (!found) return fail(found);
    return std::move(found->content);
  }

 private:
  BasicEngine& engine_;
  std::optional<ContentDigest> pinned_;
};

}  // namespace

Result<std::optional<BatchOutcome>> BasicEngine::extend(const Batch&, const PrepareLimits&) {
  discard_batch();
  return std::nullopt;
}

Result<bool> BasicEngine::is_empty() {
  const auto reader = open_reader();
  if (!reader) return fail(reader);
  const auto schema = (*reader)->describe_tables("", Deadline::max());
  if (!schema) return fail(schema);
  return schema->tables.empty();
}

Result<std::unique_ptr<ContentReader>> BasicEngine::open_content_reader() {
  return std::make_unique<DigestReader>(*this);
}

Result<void> BasicEngine::execute(const std::string&) {
  return not_offered("run SQL outside the log");
}

Result<std::unique_ptr<Cursor>> BasicEngine::open_cursor(Query) {
  return not_offered("stream a result");
}

Result<void> BasicEngine::check_foreign() {
  const Result<bool> empty = is_empty();
  if (!empty) return fail(empty);
  if (!*empty) return not_offered("use data that another program has written");
  return {};
}

Result<Position> BasicEngine::backup(const std::filesystem::path&) {
  return not_offered("make a backup");
}

Result<void> BasicEngine::accept(const std::filesystem::path&) {
  return not_offered("restore a backup");
}

Result<void> BasicEngine::make_snapshot_of(const std::filesystem::path&, const ClusterMeta&,
                                           const std::vector<KeyedOutcome>&) {
  return not_offered("restore a backup");
}

// Each part that is not empty begins with the digest of the data that it was made for.
Result<ChangesPart> BasicEngine::changes(std::size_t max_bytes) {
  Result<ChangesPart> part = take_changes(max_bytes);
  if (!part) {
    discard_batch();
    return part;
  }
  if (!part->bytes.empty()) {
    const Digest before = taken_.value_or(sealed_.empty() ? get_digest() : sealed_.back());
    taken_ = chain(before, digest_of(part->bytes));
    part->bytes.insert(0, to_string(before));
  }
  if (part->is_last && taken_) sealed_.push_back(*std::exchange(taken_, std::nullopt));
  return part;
}

void BasicEngine::discard_batch() noexcept {
  taken_ ? drop_draft() : discard(DraftPart::open_batch);
}

void BasicEngine::drop_draft() noexcept {
  taken_.reset();
  sealed_.clear();
  discard(DraftPart::all_batches);
}

Result<void> BasicEngine::write_meta(const ClusterMeta& meta) {
  drop_draft();
  release();
  if (auto stored = store(meta, {}); !stored) return stored;
  if (const auto durable = flush(); !durable) return fail(durable);
  return {};
}

Result<void> BasicEngine::apply(std::string_view changes) {
  if (changes.empty()) return {};
  const Digest before = held_.value_or(get_digest());
  const std::string made_for = to_string(before);
  if (!changes.starts_with(made_for)) {
    release();
    return fail(ErrorCode::corrupt, "The changes were made for other data than this replica has.");
  }
  changes.remove_prefix(made_for.size());
  held_ = chain(before, digest_of(changes));
  Result<void> written = write_changes(changes);
  if (!written) release();
  return written;
}

Result<void> BasicEngine::commit_at(Position position, const MetaChange& change) {
  std::optional<ClusterMeta> next = stored_meta();
  Result<void> done =
      next ? advance_meta(*next, change) : fail(ErrorCode::internal, "The engine has no meta.");
  const bool is_own = held_ && !sealed_.empty() && sealed_.front() == *held_;
  if (held_ && !is_own) drop_draft();
  if (done) {
    next->applied = position;
    next->digest = held_.value_or(next->digest);
    done = store(*next, change.outcomes);
  }
  if (!done) {
    release();
    return done;
  }
  held_.reset();
  if (is_own) sealed_.pop_front();
  return {};
}

void BasicEngine::release() noexcept {
  held_.reset();
  undo_changes();
}

Position BasicEngine::get_version() const {
  const std::optional<ClusterMeta>& meta = stored_meta();
  return meta ? meta->applied : Position{};
}

Digest BasicEngine::get_digest() const {
  const std::optional<ClusterMeta>& meta = stored_meta();
  return meta ? meta->digest : Digest{};
}

Result<void> BasicEngine::restore(const std::filesystem::path& source) {
  drop_draft();
  release();
  return load_snapshot(source);
}

}  // namespace quorate
