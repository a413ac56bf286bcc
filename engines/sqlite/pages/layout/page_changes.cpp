#include "engines/sqlite/pages/layout/page_changes.hpp"

#include <array>
#include <cstring>
#include <utility>

#include "base/util/whole_number.hpp"
#include "core/wire/chunk_compression.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate::pages {
namespace {

// The first byte. Row changes begin with a small number.
constexpr char kUncompressed = 'P';
constexpr char kCompressed = 'Z';
// A summary stores these as tables without rows, which earlier releases pass over. No table's name
// can have a NUL.
constexpr std::string_view kRepairMark{"\0", 1};
constexpr std::string_view kWriterMark{"\0W", 2};
constexpr std::string_view kTransactionsMark{"\0T", 2};
// Flags in the head.
constexpr std::uint8_t kIsLastPart = 1;
constexpr std::uint8_t kHasHistory = 2;
// Smaller parts are not worth the time.
constexpr std::size_t kCompressBytes = 1024UL * 1024;
constexpr std::size_t kMaxPartBytes = 256UL * 1024 * 1024;

// Runs consist of whole words. Unchanged blocks are skipped at once.
constexpr std::size_t kWordBytes = 8;
constexpr std::size_t kBlockBytes = 128;
constexpr std::array<char, 65'536> kZeros{};

template <typename Number>
void append(std::string& out, Number value) {
  out.append(reinterpret_cast<const char*>(&value), sizeof(value));
}

// A run is its first word and its number of words, two bytes each, and these words.
void append_runs(std::string& out, const char* before, std::string_view after) {
  const auto differs = [&](std::size_t at, std::size_t bytes) {
    return std::memcmp(before + at, &after[at], bytes) != 0;
  };
  for (std::size_t at = 0; at < after.size();) {
    if (at % kBlockBytes == 0 && !differs(at, kBlockBytes)) {
      at += kBlockBytes;
      continue;
    }
    const std::size_t first = at;
    while (at < after.size() && differs(at, kWordBytes)) at += kWordBytes;
    if (at == first) {
      at += kWordBytes;
      continue;
    }
    append(out, static_cast<std::uint16_t>(first / kWordBytes));
    append(out, static_cast<std::uint16_t>((at - first) / kWordBytes));
    out += after.substr(first, at - first);
  }
}

// Tries a sixteenth of the bytes, from all over the part.
bool seems_compressible(std::string_view part) {
  constexpr std::size_t kSliceBytes = 4'096;
  std::string sample;
  for (std::size_t at = 0; at < part.size(); at += 16 * kSliceBytes)
    sample += part.substr(at, kSliceBytes);
  return compress_chunk(sample).has_value();
}

std::string encode(const BatchSummary& summary) {
  Encoder out;
  out.put(std::string_view(summary.definitions));
  const auto put_table = [&out](std::string_view name, const BatchSummary::Rows& rows) {
    out.put(name);
    for (const std::uint64_t count : {rows.inserted, rows.changed, rows.deleted}) out.put(count);
  };
  if (summary.follows_repair) put_table(kRepairMark, {});
  if (summary.transactions > 1)
    put_table(std::string(kTransactionsMark) + std::to_string(summary.transactions), {});
  for (const std::string& writer : summary.writers)
    put_table(std::string(kWriterMark) + writer, {});
  for (const auto& [table, rows] : summary.tables) put_table(table, rows);
  return out.take();
}

[[noreturn]] void throw_malformed() {
  throw_damage("the changes in a log entry are malformed");
}

}  // namespace

bool PageChangesWriter::add(PageNumber page, std::string_view before, std::string_view after,
                            std::uint64_t& checksum) {
  if (before == after) return false;
  // A page that was freed is overwritten with zeros.
  const bool is_new = before.empty() || std::memcmp(after.data(), kZeros.data(), after.size()) == 0;
  checksum = checksum_of(page, after);
  add_runs(page, checksum, is_new, {});
  const std::size_t start = pages_.size();
  append_runs(pages_, is_new ? kZeros.data() : before.data(), after);
  const auto size = static_cast<std::uint32_t>(pages_.size() - start);
  std::memcpy(&pages_[start - sizeof(size)], &size, sizeof(size));
  return true;
}

void PageChangesWriter::add_runs(PageNumber page, std::uint64_t checksum, bool is_new,
                                 std::string_view runs) {
  append(pages_, page);
  append(pages_, checksum);
  append(pages_, static_cast<std::uint8_t>(is_new));
  append(pages_, static_cast<std::uint32_t>(runs.size()));
  pages_ += runs;
}

std::string PageChangesWriter::take(const ChangesHead& head, const BatchSummary& summary,
                                    std::string_view history) {
  Encoder out;
  out.put(kUncompressed);
  out.put(head.digest_before);
  out.put(head.digest_after);
  out.put(head.pages);
  out.put(head.own_page);
  out.put(head.sqlite_version);
  out.put(static_cast<std::uint8_t>((head.is_last ? kIsLastPart : 0) |
                                    (history.empty() ? 0 : kHasHistory)));
  out.put(std::string_view(head.is_last ? encode(summary) : std::string()));
  if (!history.empty()) out.put(history);
  std::string part = out.take();
  // A large batch may come in small parts.
  if (part.size() + pages_.size() < (head.is_last ? kCompressBytes : kCompressBytes / 4)) {
    part += pages_;
    pages_.clear();
    if (pages_.capacity() > 2 * kCompressBytes) pages_.shrink_to_fit();
    return part;
  }
  part = std::exchange(pages_.insert(0, part), {});
  if (!seems_compressible(part)) return part;
  const auto compressed = compress_chunk(std::string_view(part).substr(1));
  return compressed ? kCompressed + *compressed : std::move(part);
}

PageChangesReader::PageChangesReader(std::string_view part) : rest_(part) {
  const char kind = rest_.get<char>();
  if (kind == kCompressed) {
    auto bytes = decompress_chunk(part.substr(1), kMaxPartBytes);
    if (!bytes) throw_malformed();
    decompressed_ = std::move(*bytes);
    rest_ = Decoder(decompressed_);
  } else if (kind != kUncompressed) {
    throw_damage("a log entry has changes of another format than this copy");
  }
  head_ = {.digest_before = rest_.get<std::uint64_t>(),
           .digest_after = rest_.get<std::uint64_t>(),
           .pages = rest_.get<PageNumber>(),
           .own_page = rest_.get<PageNumber>(),
           .sqlite_version = rest_.get<std::uint32_t>()};
  const auto flags = rest_.get<std::uint8_t>();
  if (flags > (kIsLastPart | kHasHistory)) throw_malformed();
  head_.is_last = (flags & kIsLastPart) != 0;
  summary_ = rest_.get_view();
  if ((flags & kHasHistory) != 0) history_ = rest_.get_view();
  if (rest_.failed() || head_.pages == 0 || head_.own_page == 1 || head_.own_page > head_.pages)
    throw_malformed();
}

BatchSummary PageChangesReader::summary() const {
  Decoder in(summary_);
  BatchSummary summary{.definitions = in.get_string()};
  while (!in.at_end() && !in.failed()) {
    const std::string name = in.get_string();
    BatchSummary::Rows rows;
    for (std::uint64_t* count : {&rows.inserted, &rows.changed, &rows.deleted})
      *count = in.get<std::uint64_t>();
    if (name == kRepairMark) {
      summary.follows_repair = true;
    } else if (name.starts_with(kWriterMark)) {
      summary.writers.insert(name.substr(kWriterMark.size()));
    } else if (name.starts_with(kTransactionsMark)) {
      summary.transactions =
          whole_number<std::uint64_t>(name.substr(kTransactionsMark.size())).value_or(0);
    } else {
      summary.tables[name] = rows;
    }
  }
  return summary;
}

bool PageChangesReader::next() {
  if (rest_.at_end()) return false;
  const PageNumber former = std::exchange(page_, rest_.get<PageNumber>());
  checksum_ = rest_.get<std::uint64_t>();
  is_new_ = rest_.get_bool();
  runs_ = rest_.get_view();
  if (rest_.failed() || page_ <= former || page_ > head_.pages) throw_malformed();
  return true;
}

void PageChangesReader::patch(std::string& bytes) const {
  for (std::string_view runs = runs_; !runs.empty();) {
    std::array<std::uint16_t, 2> words{};
    if (runs.size() < sizeof(words)) throw_malformed();
    std::memcpy(words.data(), runs.data(), sizeof(words));
    runs.remove_prefix(sizeof(words));
    const std::size_t at = words[0] * kWordBytes;
    const std::size_t size = words[1] * kWordBytes;
    if (size > runs.size() || at + size > bytes.size()) throw_malformed();
    std::memcpy(&bytes[at], runs.data(), size);
    runs.remove_prefix(size);
  }
}

bool are_page_changes(std::string_view part) {
  return part.starts_with(kUncompressed) || part.starts_with(kCompressed);
}

bool are_uncompressed_changes(std::string_view part) {
  return part.starts_with(kUncompressed);
}

Result<BatchSummary> summary_in(std::string_view part) {
  return guarded([&]() -> Result<BatchSummary> { return PageChangesReader(part).summary(); });
}

}  // namespace quorate::pages
