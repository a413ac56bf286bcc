#include "core/storage/log_segments.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cinttypes>
#include <cstdio>
#include <cstring>
#include <thread>

#include "base/files/file.hpp"
#include "base/util/widest_xxh3.hpp"
#include "core/storage/background_close.hpp"
#include "core/telemetry/histogram.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr std::array<char, 8> kMagic{'Q', 'L', 'o', 'g', '1', '\r', '\n', '\xff'};
constexpr std::string_view kSuffix = ".segment";
constexpr std::size_t kNameDigits = 16;
// A segment can be left early once it has more than 1/kShare of its size.
constexpr std::size_t kShare = 16;

std::string damage_text(const fs::path& path, std::size_t at) {
  return path.string() + " is damaged at byte " + std::to_string(at);
}

std::optional<LogOffset> start_in(const std::string& name) {
  if (name.size() != kNameDigits + kSuffix.size() || !name.ends_with(kSuffix)) return std::nullopt;
  LogOffset start = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + kNameDigits, start, 16);
  if (error != std::errc{} || end != name.data() + kNameDigits) return std::nullopt;
  return start;
}

}  // namespace

Result<std::unique_ptr<LogSegments>> LogSegments::open(const fs::path& directory,
                                                       const Visitor& visit, Options options) {
  auto held = options.disk.lock_directory(directory);
  if (!held) return fail(held);
  std::unique_ptr<LogSegments> segments(new LogSegments(directory, std::move(*held), options));
  if (auto found = segments->find_segments(); !found) return fail(found);
  if (auto scanned = segments->scan(visit); !scanned) return fail(scanned);
  return segments;
}

Result<void> LogSegments::find_segments() {
  const auto names = disk().list(directory_);
  if (!names) return fail(names);
  for (const std::string& name : *names) {
    if (const auto start = start_in(name)) starts_.push_back(*start);
  }
  std::ranges::sort(starts_);
  return {};
}

Result<void> LogSegments::scan(const Visitor& visit) {
  std::string bytes;
  Scanned scanned;
  for (const LogOffset start : starts_) {
    const fs::path path = path_of(start);
    auto file = disk().open(path, Disk::Access::write);
    if (!file) return fail(file);
    const auto size = (*file)->size();
    if (!size) return fail(size);
    if (auto read = (*file)->read(0, *size, bytes); !read) return read;
    last_ = std::move(*file);
    if (start != starts_.front() && start != end_) {
      return fail(ErrorCode::corrupt, "what precedes " + path.string() + " is damaged or missing");
    }
    auto found = scan_segment(start, bytes, visit);
    if (!found) return fail(found);
    scanned = *found;
    end_ = start + scanned.used;
  }
  if (has_lost_end_) return {};
  return scanned.used == 0 ? begin_again() : settle_end(bytes, scanned);
}

Result<LogSegments::Scanned> LogSegments::scan_segment(LogOffset start, std::string_view bytes,
                                                       const Visitor& visit) {
  Scanned scanned;
  auto frame = frame_at(bytes, 0, start);
  for (; frame && !frame->is_seal(); frame = frame_at(bytes, scanned.used, start + scanned.used)) {
    if (auto seen = visit(start + scanned.used, scanned.used == 0, frame->content); !seen)
      return fail(seen);
    scanned.last_frame = std::exchange(scanned.used, frame->end);
  }
  const std::string_view magic(kMagic.data(), kMagic.size());
  const std::size_t behind = frame ? frame->end : scanned.used;
  for (std::size_t next = bytes.find(magic, behind); next != std::string_view::npos;
       next = bytes.find(magic, next + 1)) {
    const auto later = frame_at(bytes, next, start + next);
    if (!later) continue;
    if (!later->is_seal())
      return fail(ErrorCode::corrupt, damage_text(path_of(start), scanned.used));
    has_lost_end_ = options_.broken != Rule::notice_lost_end;
  }
  return scanned;
}

// The name of an empty segment may not be durable, because the previous process may have failed at
// exactly that point.
Result<void> LogSegments::begin_again() {
  if (!starts_.empty()) {
    if (auto removed = disk().remove(path_of(end_)); !removed) return removed;
    starts_.pop_back();
  }
  if (auto begun = begin_segment(); !begun) return begun;
  if (auto taken = take_space(0); !taken && taken.error().code != ErrorCode::disk_full)
    return taken;
  return starts_.size() > 1 ? Result<void>{} : disk().sync_directory(directory_of(directory_));
}

// Removes what a crash left unfinished, and writes the last frame again. The previous process may
// have died before that frame was durable, or because the disk refused to make it so, after which
// the system shows the frame but never writes it. Only the last frame can be affected, because
// nothing is appended to a frame that is not durable.
Result<void> LogSegments::settle_end(std::string_view bytes, const Scanned& scanned) {
  file_bytes_ = allocated_bytes_ = bytes.size();
  // Cutting the file off instead would give up the space that it has taken in advance.
  const std::size_t rest = bytes.substr(scanned.used).find_last_not_of('\0') + 1;
  if (auto cleared = last_->write(scanned.used, std::string(rest, '\0')); !cleared) return cleared;
  if (options_.broken != Rule::rewrite_last_frame) {
    const std::string_view frame =
        bytes.substr(scanned.last_frame, scanned.used - scanned.last_frame);
    if (auto written = last_->write(scanned.last_frame, frame); !written) return written;
  }
  if (auto synced = last_->sync(); !synced) return synced;
  seal();
  return {};
}

LogSegments::Head LogSegments::head_of(LogOffset place, std::string_view content) {
  Head head{.magic = kMagic, .place = place, .length = content.size(), .checksum = 0};
  head.checksum = xxh3::hash64(content, xxh3::hash64(bytes_of(head)));
  return head;
}

// Returns nullopt if there is no intact frame at this position.
std::optional<LogSegments::Found> LogSegments::frame_at(std::string_view segment, std::size_t at,
                                                        LogOffset place) {
  Head head{};
  if (segment.size() < at + sizeof(head)) return std::nullopt;
  std::memcpy(&head, segment.data() + at, sizeof(head));
  const std::string_view rest = segment.substr(at + sizeof(head));
  if (head.magic != kMagic || head.place != place || head.length > rest.size()) return std::nullopt;
  const std::string_view content = rest.substr(0, head.length);
  if (head_of(place, content).checksum != head.checksum) return std::nullopt;
  return Found{.content = content, .end = at + sizeof(head) + head.length};
}

bool LogSegments::next_begins_segment() const {
  const LogOffset used = end_ - starts_.back();
  return used == 0 || used >= options_.segment_bytes || leaves_ || starts_.back() < damaged_end_;
}

bool LogSegments::leave_if_needless(LogOffset frame) {
  leaves_ = frame > starts_.back() && frame - starts_.back() > options_.segment_bytes / kShare;
  return leaves_;
}

// Returns the size to which the last segment grows with the next frame and its seal.
std::size_t LogSegments::size_after(std::size_t content_bytes) const {
  const std::size_t needed = end_ - starts_.back() + 2 * sizeof(Head) + content_bytes;
  return (needed / options_.growth_bytes + 1) * options_.growth_bytes;
}

// A segment stays until its last entry is applied, so it must not take the room for applying that.
bool LogSegments::is_large_for_disk() const {
  const LogOffset used = end_ - starts_.back();
  return options_.space != nullptr && used > options_.segment_bytes / kShare &&
         !options_.space->has_free(4 * used);
}

Result<void> LogSegments::allocate(std::size_t bytes, std::size_t unapplied_bytes) {
  if (!has_room_for(bytes, unapplied_bytes))
    return fail(ErrorCode::disk_full, "the disk is nearly full");
  // Only while catching up. Otherwise a segment's room is what lets a full node go on for a while.
  if (unapplied_bytes > options_.segment_bytes / kShare && is_large_for_disk()) leaves_ = true;
  return options_.broken == Rule::allocate_before_accepting ? Result<void>() : take_space(bytes);
}

// While there is no room for another file, the last segment grows beyond its size limit.
Result<void> LogSegments::take_space(std::size_t content_bytes) {
  if (next_begins_segment() && end_ != starts_.back() && has_room_for(0, 0)) {
    const Result<void> begun = begin_segment();
    // Once the file exists, nothing must be appended to the segment before it.
    if (!begun && (begun.error().code != ErrorCode::disk_full || disk().size_of(path_of(end_))))
      return fail(ErrorCode::io_error, begun.error().message);
  }
  const std::size_t size = size_after(content_bytes) + options_.growth_bytes;
  if (size <= allocated_bytes_) return {};
  Result<void> done = last_->allocate(allocated_bytes_, size - allocated_bytes_);
  if (done) allocated_bytes_ = size;
  return done;
}

// Retries while the disk is full, which may pass in a moment, for example when a database's
// write-ahead log is being copied. A failed write would stop the node.
Result<void> LogSegments::write_with_room(auto write) {
  constexpr int kTries = 20;
  constexpr std::chrono::milliseconds kPause{25};
  Result<void> written = write();
  for (int tries = 1; tries < kTries && !written && options_.space != nullptr; ++tries) {
    if (written.error().code != ErrorCode::disk_full) break;
    if (!options_.space->release()) std::this_thread::sleep_for(kPause);
    written = write();
  }
  return written;
}

Result<LogOffset> LogSegments::append(std::string_view content) {
  if (has_lost_end_) return fail(ErrorCode::io_error, "the log has lost its end");
  if (std::exchange(failed_, true))
    return fail(ErrorCode::io_error, "an earlier write to the log failed");
  // On a full disk, the frame may still fit into the space that was taken in advance.
  const Result<void> taken = take_space(content.size());
  if (!taken && taken.error().code != ErrorCode::disk_full) return fail(taken);
  const Head head = head_of(end_, content);
  const std::size_t at = end_ - starts_.back();
  const std::size_t after = at + sizeof(head) + content.size();
  // Zeros after a large frame would not spare the next large one a change of the file's size.
  const std::size_t grown =
      content.size() > options_.growth_bytes ? after + sizeof(Head) : size_after(content.size());
  const std::size_t size = after + sizeof(Head) <= file_bytes_ ? after : grown;
  const std::array parts{bytes_of(head), content, std::string_view(zeros_).substr(0, size - after)};
  const Result<void> written = write_with_room([&] { return last_->write(at, parts); });
  if (!written) return fail(written);
  const auto began = std::chrono::steady_clock::now();
  if (auto synced = last_->sync(); !synced) return fail(synced);
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  write_histograms().log_syncs.add(took.count());
  if (auto in_place = check_in_place(); !in_place) return fail(in_place);
  file_bytes_ = std::max(file_bytes_, size);
  failed_ = false;
  const LogOffset place = std::exchange(end_, end_ + sizeof(head) + content.size());
  seal();
  return place;
}

// Takes no time on the disk: the next frame replaces the seal, unless the system writes it out
// before that.
void LogSegments::seal() {
  const std::size_t at = end_ - starts_.back();
  const Head head = head_of(end_, {});
  // A missing seal does no harm.
  if (last_->write(at, bytes_of(head))) file_bytes_ = std::max(file_bytes_, at + sizeof(head));
}

// The file's name must be durable before a frame is written to the file.
Result<void> LogSegments::begin_segment() {
  // Another directory may have taken the place of the log's.
  if (auto in_place = check_in_place(); !in_place) return in_place;
  auto file = disk().open(path_of(end_), Disk::Access::start_over);
  if (!file) return fail(file);
  if (auto synced = disk().sync_directory(directory_); !synced) return synced;
  if (guard_) {
    if (auto added = guard_->add(path_of(end_)); !added) return added;
  }
  last_ = std::move(*file);
  starts_.push_back(end_);
  file_bytes_ = 0;
  allocated_bytes_ = 0;
  leaves_ = false;
  return {};
}

Result<std::string> LogSegments::read(LogOffset frame) const {
  const LogOffset start = *std::prev(std::ranges::upper_bound(starts_, frame));
  const fs::path path = path_of(start);
  const std::size_t at = frame - start;
  const auto file = disk().open(path, Disk::Access::read);
  if (!file) return fail(file);
  const auto size = (*file)->size();
  if (!size) return fail(size);
  std::string bytes;
  if (auto done = (*file)->read(at, sizeof(Head), bytes); !done) return fail(done);
  Head head{};
  if (bytes.size() == sizeof(head)) std::memcpy(&head, bytes.data(), sizeof(head));
  // A damaged length must not request more memory than the size of the file.
  const std::size_t length = std::min<std::size_t>(head.length, *size);
  if (auto done = (*file)->read(at, sizeof(head) + length, bytes); !done) return fail(done);
  if (!frame_at(bytes, 0, frame)) {
    return fail(ErrorCode::corrupt, damage_text(path, at));
  }
  bytes.erase(0, sizeof(head));
  return bytes;
}

Result<LogSegments::Checked> LogSegments::check(LogOffset from) {
  constexpr std::size_t kCheckedBytes = 1024UL * 1024;
  from = std::max(from, starts_.front());
  if (from >= end_) return Checked{.next = end_};
  const auto following = std::ranges::upper_bound(starts_, from);
  const LogOffset start = *std::prev(following);
  const LogOffset end = following == starts_.end() ? end_ : *following;
  const auto file = disk().open(path_of(start), Disk::Access::read);
  if (!file) return fail(file);
  std::string bytes;
  if (auto done = (*file)->read(from - start, std::min(kCheckedBytes, end - from), bytes); !done)
    return fail(done);
  std::size_t used = 0;
  while (const auto frame = frame_at(bytes, used, from + used)) used = frame->end;
  if (used != 0) return Checked{.next = from + used};
  // The frame is damaged, or larger.
  const Result<std::string> content = read(from);
  if (content) return Checked{.next = from + sizeof(Head) + content->size()};
  if (content.error().code != ErrorCode::corrupt) return fail(content);
  damaged_end_ = std::max(damaged_end_, end);
  return Checked{.next = end, .is_damaged = true};
}

Result<void> LogSegments::remove_before(LogOffset frame) {
  if (starts_.size() < 2 || starts_[1] > frame) return {};
  // All commits wait for this thread, so it frees the space itself only if that may be needed soon.
  constexpr std::uint64_t kAmpleFreeBytes = 1024UL * 1024 * 1024;
  const fs::path path = path_of(starts_.front());
  if (auto in_place = check_in_place(); !in_place) return in_place;
  std::unique_ptr<DiskFile> file;
  if (last_->descriptor() >= 0 && options_.space != nullptr &&
      options_.space->has_free(kAmpleFreeBytes))
    file = disk().open(path, Disk::Access::write).value_or(nullptr);
  if (auto removed = disk().remove(path); !removed) return removed;
  starts_.erase(starts_.begin());
  if (guard_) guard_->drop_first();
  // A later segment must not be gone while this one still exists.
  if (auto synced = disk().sync_directory(directory_); !synced) return synced;
  if (file) close_in_background(std::move(file));
  return {};
}

bool LogSegments::is_removal_urgent(LogOffset frame) const {
  if (starts_.size() < 2 || starts_[1] > frame) return false;
  return starts_.front() < damaged_end_ || (options_.space != nullptr && options_.space->is_low());
}

Result<const SegmentGuard*> LogSegments::guard() {
  SegmentGuard guard;
  for (const LogOffset start : starts_) {
    if (auto added = guard.add(path_of(start)); !added) return fail(added);
  }
  return &guard_.emplace(std::move(guard));
}

fs::path LogSegments::path_of(LogOffset start) const {
  std::array<char, kNameDigits + 1> name{};
  std::snprintf(name.data(), name.size(), "%016" PRIx64, start);
  return directory_ / (std::string(name.data()) + std::string(kSuffix));
}

}  // namespace quorate
