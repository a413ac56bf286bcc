#include "engines/sqlite/import/snapshot_file.hpp"

#include <sqlite3.h>

#include "base/util/running_digest.hpp"
#include "core/storage/paced_writeback.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/import/application_mark.hpp"
#include "engines/sqlite/pages/layout/header_stamp.hpp"
#include "engines/sqlite/pages/state/copy_state.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kBufferBytes = 1024UL * 1024;
// "QSnap3", then the size of the pages and the checksum of the state.
constexpr std::uint64_t kSnapshotMark = 0x3370'616e'5351;
constexpr std::size_t kTrailerBytes = 3 * sizeof(std::uint64_t);
// A plain database has no page for the id and role of the node that adopts its snapshot, so this
// many zeros follow its pages.
constexpr std::size_t kAdopterBytes = 512;

// The first record of the state. The outcomes follow, then the history of rows if there is one.
// Each of the two ends with an empty record.
struct Head {
  // Without node_id and role.
  ClusterMeta meta;
  PageNumber own_page = 0;
  std::uint64_t pages_digest = 0;
  std::uint32_t sqlite_version = 0;
  // See Checkpoint::is_repair. Stored only if true.
  bool is_repair = false;
};

std::unique_ptr<DiskFile> open_file(const fs::path& path, Disk::Access access) {
  auto file = system_disk().open(path, access);
  throw_if_failed(file);
  return std::move(*file);
}

class Output {
 public:
  Output(const fs::path& path, std::uint64_t at)
      : file_(open_file(path, at == 0 ? Disk::Access::start_over : Disk::Access::write)), at_(at) {}
  explicit Output(SnapshotSink sink) : sink_(std::move(sink)), at_(0) {}

  void append(std::string_view bytes) {
    buffer_ += bytes;
    if (buffer_.size() >= kBufferBytes) flush();
  }
  void flush() {
    sink_ ? sink_(buffer_) : throw_if_failed(file_->write(at_, buffer_));
    at_ += buffer_.size();
    buffer_.clear();
    if (file_ && !writeback_.wrote(file_->descriptor(), at_))
      throw SQLite::Exception("The disk does not take the copy", SQLITE_IOERR_WRITE);
  }

  void append_state(const Head& head,
                    const std::function<void(const pages::OutcomeSink&)>& outcomes,
                    const HistorySource& history) {
    if (head.own_page == 0) append(std::string(kAdopterBytes, '\0'));
    const std::uint64_t pages_bytes = at_ + buffer_.size();
    Encoder out;
    for (const std::string& text :
         {head.meta.cluster_id, to_text(head.meta.membership), head.meta.accounts})
      out.put(std::string_view(text));
    put(out, pages::progress_of(head.meta));
    out.put(head.own_page);
    out.put(head.pages_digest);
    out.put(head.sqlite_version);
    if (head.is_repair) out.put(true);
    append_record(out.take());
    outcomes([this](const pages::StoredOutcome& outcome) {
      Encoder record;
      record.put(outcome.key);
      record.put(outcome.expires_us);
      record.put(outcome.bytes);
      append_record(record.take());
    });
    append_record({});
    const std::uint64_t without_history = digest_.size();
    history([this](std::string_view record) { append_record(record); });
    if (digest_.size() != without_history) append_record({});
    // No database has an odd size.
    if (digest_.size() % 2 == 0) append(" ");
    Encoder trailer;
    for (const std::uint64_t field : {kSnapshotMark, pages_bytes, digest_.digest().low})
      trailer.put(field);
    append(trailer.take());
    flush();
  }

 private:
  void append_record(std::string_view record) {
    Encoder out;
    out.put(record);
    const std::string bytes = out.take();
    digest_.add(bytes.data(), bytes.size());
    append(bytes);
  }

  // It has one of these two.
  const std::unique_ptr<DiskFile> file_;
  const SnapshotSink sink_;
  std::uint64_t at_;
  std::string buffer_;
  RunningDigest digest_;
  PacedWriteback writeback_;
};

class Input {
 public:
  explicit Input(const fs::path& path)
      : file_(open_file(path, Disk::Access::read)), size_(file_->size().value_or(0)) {}

  pages::PageLayout layout(PageNumber own_page) {
    const pages::PageLayout layout = pages::layout_of(bytes_at(0, format::kHeaderBytes), own_page);
    if (layout.page_bytes < 512 || layout.pages == 0 || own_page == 1 || own_page > layout.pages)
      throw_damage("its header is wrong");
    return layout;
  }

  std::string header() { return std::string(bytes_at(0, format::kHeaderBytes)); }
  // Valid until something else is read.
  std::string_view adopter(const pages::PageLayout& layout) {
    return bytes_at(layout.file_bytes(), kAdopterBytes);
  }

  // Of the SQLite that wrote the file last.
  std::uint32_t sqlite_version() {
    return format::field_at(bytes_at(format::kSqliteVersionField, 4), 0);
  }

  pages::Checksums checksums(const pages::PageLayout& layout) {
    pages::Checksums checksums;
    std::string bytes;
    for (PageNumber page = 1; page <= layout.pages; ++page) {
      bytes = bytes_at(std::uint64_t{page - 1} * layout.page_bytes, layout.page_bytes);
      pages::make_common(layout, page, bytes);
      checksums.set(page, pages::checksum_of(page, bytes));
    }
    return checksums;
  }

  Head read_head() {
    Decoder trailer(bytes_at(size_ - kTrailerBytes, kTrailerBytes));
    if (trailer.get<std::uint64_t>() != kSnapshotMark)
      throw_damage("it is not a snapshot of this release");
    at_ = trailer.get<std::uint64_t>();
    checksum_ = trailer.get<std::uint64_t>();
    Decoder in(next_record());
    const std::string cluster_id = in.get_string();
    auto membership = parse_membership(in.get_view());
    std::string accounts = in.get_string();
    Head head{.meta = meta_of(pages::get_progress(in)),
              .own_page = in.get<PageNumber>(),
              .pages_digest = in.get<std::uint64_t>(),
              .sqlite_version = in.get<std::uint32_t>(),
              .is_repair = !in.at_end() && in.get_bool()};
    if (in.failed() || !membership) throw_damage("the state in the snapshot cannot be read");
    head.meta.cluster_id = cluster_id;
    head.meta.membership = std::move(*membership);
    head.meta.accounts = std::move(accounts);
    return head;
  }

  // Must follow read_head().
  void read_state(const pages::OutcomeSink& take, const pages::HistorySink& take_history) {
    for (std::string_view record = next_record(); !record.empty(); record = next_record()) {
      Decoder in(record);
      take({.key = in.get_view(), .expires_us = in.get<std::int64_t>(), .bytes = in.get_view()});
    }
    // One byte may be padding.
    if (at_ + 1 + kTrailerBytes < size_) {
      for (std::string_view record = next_record(); !record.empty(); record = next_record())
        take_history(record);
    }
    if (digest_.digest().low != checksum_)
      throw_damage("the state in the snapshot does not match its checksum");
  }

 private:
  // Valid until the next call.
  std::string_view bytes_at(std::uint64_t at, std::size_t size) {
    if (at > size_ || size > size_ - at) throw_damage("the snapshot is cut off");
    if (at < buffer_at_ || at + size > buffer_at_ + buffer_.size()) {
      throw_if_failed(file_->read(at, std::max(size, kBufferBytes), buffer_));
      buffer_at_ = at;
    }
    return std::string_view(buffer_).substr(at - buffer_at_, size);
  }
  std::string_view next_record() {
    constexpr std::size_t kLengthBytes = sizeof(std::uint32_t);
    const auto size = Decoder(bytes_at(at_, kLengthBytes)).get<std::uint32_t>();
    const std::string_view bytes = bytes_at(at_, kLengthBytes + size);
    digest_.add(bytes.data(), bytes.size());
    at_ += bytes.size();
    return bytes.substr(kLengthBytes);
  }

  const std::unique_ptr<DiskFile> file_;
  const std::uint64_t size_;
  std::string buffer_;
  std::uint64_t buffer_at_ = 0;
  // Of the next record.
  std::uint64_t at_ = 0;
  RunningDigest digest_;
  std::uint64_t checksum_ = 0;
};

// A definition that this SQLite cannot parse does not matter for Quorate's own table.
SQLite::Database open_leniently(const fs::path& file) {
  SQLite::Database database = open_without_log(file);
  database.exec("PRAGMA writable_schema = ON");
  return database;
}

void cut_off(const fs::path& file, std::uint64_t size) {
  std::error_code error;
  fs::resize_file(file, size, error);
  if (error) throw SQLite::Exception(error.message(), SQLITE_IOERR_TRUNCATE);
}

void check_kind(PageNumber own_page, const DatabasePolicy& policy) {
  if (!policy.has_own_table && own_page != 0)
    throw_damage("it has _cluster_meta, which only main may have");
  if (policy.has_own_table && own_page == 0) throw_damage("it has no _cluster_meta");
}

pages::OwnRow row_of(const Head& head) {
  return {.cluster_id = head.meta.cluster_id,
          .node_id = {},
          .role = {},
          .progress = pages::progress_of(head.meta),
          .has_accounts = !head.meta.accounts.empty(),
          .pages_digest = head.pages_digest,
          .sqlite_version = head.sqlite_version,
          .format = head.own_page == 0 ? ClusterFormat::databases : head.meta.membership.format};
}

void write_adopted_row(const fs::path& file, Input& input, const pages::PageLayout& layout,
                       const pages::OwnRow& row) {
  const std::unique_ptr<DiskFile> output = open_file(file, Disk::Access::write);
  if (layout.policy().has_own_table) {
    return throw_if_failed(output->write(std::uint64_t{layout.own_page - 1} * layout.page_bytes,
                                         pages::own_page_with(row, layout)));
  }
  Encoder out;
  out.put(true);
  out.put(std::string_view(row.node_id));
  out.put(std::string_view(row.role));
  const std::string adopter = out.take();
  if (adopter.size() > kAdopterBytes)
    throw SQLite::Exception("The node's id is too long.", SQLITE_TOOBIG);
  std::string header = input.header();
  pages::put_header_stamp(header, row);
  throw_if_failed(output->write(0, header));
  throw_if_failed(output->write(layout.file_bytes(), adopter));
}

// Returns nullopt if no node has adopted the snapshot.
std::optional<pages::OwnRow> load_adopted_row(const fs::path& file, Input& input,
                                              const Head& head) {
  if (head.own_page != 0) {
    SQLite::Database adopted = open_leniently(file);
    if (!pages::is_format_of_pages(pages::find_file_format(adopted))) return std::nullopt;
    return pages::load_own_row(adopted);
  }
  const std::optional<pages::OwnRow> stamp = pages::load_header_stamp(input.header());
  Decoder in(input.adopter(input.layout(0)));
  if (!stamp || !in.get_bool()) return std::nullopt;
  pages::OwnRow row = row_of(head);
  row.node_id = in.get_string();
  row.role = in.get_string();
  row.state_id = stamp->state_id;
  if (in.failed()) throw_damage("the snapshot does not say whose it is");
  return row;
}

void put_snapshot(pages::PinnedCopy& copy, Output output) {
  copy.for_each_page([&output](std::string_view page) { output.append(page); });
  Head head{.meta = meta_of(copy.row()),
            .own_page = copy.layout().own_page,
            .pages_digest = copy.row().pages_digest,
            .sqlite_version = copy.row().sqlite_version,
            .is_repair = copy.state().repaired_digest() == copy.row().pages_digest};
  copy.state().load(head.meta);
  output.append_state(
      head,
      [&](const pages::OutcomeSink& take) {
        copy.state().for_each_outcome(head.meta.elapsed_us, take);
      },
      [&](const pages::HistorySink& take) {
        pages::HistoryStore(copy.state().database()).for_each_record(take);
      });
}

}  // namespace

bool has_state(const fs::path& file) {
  const std::uint64_t size = system_disk().size_of(file).value_or(0);
  if (size % 2 == 0 || size < kTrailerBytes) return false;
  std::string trailer;
  throw_if_failed(open_file(file, Disk::Access::read)->read(size - kTrailerBytes, 8, trailer));
  return Decoder(trailer).get<std::uint64_t>() == kSnapshotMark;
}

std::uint64_t size_of_pages(const fs::path& file) {
  return Input(file).layout(0).file_bytes();
}

void write_pages(pages::PinnedCopy& copy, const fs::path& target) {
  Output output(target, 0);
  copy.for_each_page([&output](std::string_view page) { output.append(page); });
  output.flush();
  if (copy.row().sqlite_version == pages::kApplicationsSqlite)
    throw_if_failed(mark_as_applications(target));
}

void write_snapshot(pages::PinnedCopy& copy, const fs::path& target) {
  put_snapshot(copy, Output(target, 0));
}

void pass_snapshot(pages::PinnedCopy& copy, const SnapshotSink& take) {
  put_snapshot(copy, Output(take));
}

void add_state_to_base(const fs::path& file, const ClusterMeta& meta,
                       const std::function<void(const pages::OutcomeSink&)>& outcomes,
                       const HistorySource& history, const DatabasePolicy& policy) {
  Head head{.meta = meta};
  {
    SQLite::Database base = open_leniently(file);
    head.own_page = pages::find_own_page(base);
  }
  check_kind(head.own_page, policy);
  Input input(file);
  const pages::PageLayout layout = input.layout(head.own_page);
  head.pages_digest = input.checksums(layout).digest();
  head.sqlite_version = input.sqlite_version();
  cut_off(file, layout.file_bytes());
  Output(file, layout.file_bytes()).append_state(head, outcomes, history);
}

void adopt_snapshot(const fs::path& file, const std::optional<ClusterMeta>& own,
                    const DatabasePolicy& policy) {
  Input input(file);
  const Head head = input.read_head();
  check_kind(head.own_page, policy);
  input.read_state([](const pages::StoredOutcome&) {}, [](std::string_view) {});
  const pages::PageLayout layout = input.layout(head.own_page);
  if (input.checksums(layout).digest() != head.pages_digest)
    throw_damage("the pages in the snapshot do not match their digest");
  pages::OwnRow row = row_of(head);
  row.node_id = own ? own->node_id : "";
  row.role = own ? own->role : "";
  row.state_id = pages::new_state_id(layout);
  write_adopted_row(file, input, layout, row);
}

void unpack_snapshot(const fs::path& file) {
  Input input(file);
  const Head head = input.read_head();
  const std::optional<pages::OwnRow> row = load_adopted_row(file, input, head);
  if (!row) {
    throw ThrownError({.code = ErrorCode::identity_mismatch,
                       .message = "It is a snapshot, and not a node's database."});
  }
  const pages::PageLayout layout = input.layout(head.own_page);
  throw_if_failed(
      pages::StateDatabase::create(pages::state_file_of(file), row->state_id, row->format));
  {
    pages::CopyState state(pages::state_file_of(file), footprint_of(layout.policy()));
    pages::StateDatabase& database = state.database();
    state.write_history([&](pages::HistoryKeeper& history) {
      input.read_state(
          [&database](const pages::StoredOutcome& outcome) { database.store(outcome); },
          [&history](std::string_view record) { history.load(record); });
    });
    pages::Checksums checksums = input.checksums(layout);
    pages::Checkpoint checkpoint = pages::checkpoint_of(*row, layout, checksums);
    checkpoint.is_repair = head.is_repair;
    throw_if_failed(
        state.reset(checkpoint, checksums,
                    {.membership = head.meta.membership, .accounts = head.meta.accounts}));
  }
  cut_off(file, layout.file_bytes());
  throw_if_failed(open_file(file, Disk::Access::write)->sync());
}

Result<ClusterMeta> read_snapshot_meta(const fs::path& file) {
  return guarded([&]() -> Result<ClusterMeta> {
    if (!has_state(file)) throw_damage("it is not a snapshot");
    return Input(file).read_head().meta;
  });
}

}  // namespace quorate
