// A sequence of frames in the files of one directory: appended durably, read back by their
// position, and removed from the front. A frame is written, and found again, as a whole or not at
// all.
//
// The directory holds `lock`, which is taken while the log is open, and segments. A segment is
// named after the position of its first byte, in 16 hexadecimal digits. A position counts the bytes
// of all frames ever written, so that a segment begins where the one before it ends. A frame is a
// header of 32 bytes (magic, its own position, the length of its content, and a checksum of all of
// these and the content) followed by its content. A segment grows in steps of zeros, which frames
// then overwrite. So most writes do not change the file's metadata, and fdatasync costs a single
// write of data. The disk space for one more step is taken in advance, so that small frames, such
// as votes, can still be written when the disk is full.
//
// A crash may leave a partial frame at the end. It was never reported as durable, so it is dropped
// when the log is opened. An intact frame after damaged bytes means that durable data was lost,
// which is an error. A seal after the last frame tells a durable frame that was damaged later from
// a partial one. It is a header without content, written once the frame is durable, and overwritten
// by the next frame. The seal itself is not synced, so damage from a power failure seconds later
// may go unnoticed here.
//
// Threads: used by one thread at a time; blocks for disk I/O.
#pragma once

#include <array>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/files/disk.hpp"
#include "base/util/error.hpp"
#include "base/util/random_number.hpp"
#include "core/consensus/rules.hpp"
#include "core/storage/segment_guard.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {

using LogOffset = std::uint64_t;

class LogSegments {
 public:
  struct Options {
    // Once a segment has this size, the next frame begins a new one. A node that catches up on a
    // nearly full disk gets smaller segments.
    std::size_t segment_bytes = 16UL * 1024 * 1024;
    std::size_t growth_bytes = 256UL * 1024;
    Disk& disk = system_disk();
    // Released before a write fails for lack of space.
    std::shared_ptr<SpaceReserve> space = {};
    // Draws the instance of a new log.
    std::function<std::uint64_t()> random = random_number;
    // A rule to break, in tests only.
    std::optional<Rule> broken = {};
  };
  using Visitor =
      std::function<Result<void>(LogOffset frame, bool begins_segment, std::string_view content)>;

  // Opens or creates the directory, and passes every frame to the visitor, from the first one on.
  // An error of the visitor is returned. Errors: io_error (also if another process has the
  // directory open), corrupt.
  static Result<std::unique_ptr<LogSegments>> open(const std::filesystem::path& directory,
                                                   const Visitor& visit, Options options);

  // Passes every intact frame of a directory that may be damaged to the visitor, without changing
  // or locking the directory. Returns a description of the damage; empty if there is none. Errors:
  // io_error. Defined in log_rescue.cpp.
  // Skips segments that end at `from` or before.
  static Result<std::string> inspect(const std::filesystem::path& directory, const Visitor& visit,
                                     LogOffset from = 0);

  // Returns true if the last frame was durable but is now damaged or missing. Nothing can be
  // appended then, and the files have not been changed.
  bool has_lost_end() const { return has_lost_end_; }

  // Returns true if the next frame is the first of its segment. Earlier segments may be removed
  // later, so such a frame must repeat everything that has to be remembered from them.
  bool next_begins_segment() const;
  // Makes the next frame begin a new segment if the last one holds much data before `frame`, the
  // first frame that is still needed. Returns whether it will.
  bool leave_if_needless(LogOffset frame);

  // Takes the disk space for a next frame of about this size, so that nothing else can. Errors:
  // disk_full, also if the node has no room to apply so much after `unapplied_bytes` of earlier
  // frames; frames that fit can still be appended. io_error.
  Result<void> allocate(std::size_t bytes, std::size_t unapplied_bytes);

  // Durable on return. After an error, nothing more can be appended: a disk that has failed is not
  // trusted again. Errors: disk_full, io_error.
  Result<LogOffset> append(std::string_view content);

  // Precondition: `frame` came from the visitor or from append(), and has not been removed. Errors:
  // io_error, corrupt.
  Result<std::string> read(LogOffset frame) const;

  // Reads about 1 MiB of frames back, from this one on or else from the first. Returns where the
  // next call begins: after damage, that is the next segment, and no more frames are added to this
  // one. Errors: io_error.
  struct Checked {
    LogOffset next = 0;
    bool is_damaged = false;
  };
  Result<Checked> check(LogOffset from);

  // Frames before `frame` are no longer needed. Removes at most one segment, so that the call is
  // short. Errors: io_error.
  Result<void> remove_before(LogOffset frame);
  // Whether that would remove a segment from a disk that is low on space, or get rid of damage.
  bool is_removal_urgent(LogOffset frame) const;

  LogOffset end() const { return end_; }

  // From now on, append() fails unless a restart would find its frame. Requires the system's disk.
  // The result lives as long as this object. Errors: io_error.
  Result<const SegmentGuard*> guard();

 private:
  struct Head {
    std::array<char, 8> magic;
    LogOffset place;
    // Length of the content.
    std::uint64_t length;
    std::uint64_t checksum;
  };
  // A frame found in the bytes of a segment.
  struct Found {
    std::string_view content;
    std::size_t end;
    bool is_seal() const { return content.empty(); }
  };
  // The result of scanning the bytes of a segment.
  struct Scanned {
    // Bytes taken by the intact frames at its start.
    std::size_t used = 0;
    std::size_t last_frame = 0;
  };

  LogSegments(std::filesystem::path directory, std::shared_ptr<void> held, const Options& options)
      : directory_(std::move(directory)), held_(std::move(held)), options_(options) {}
  Disk& disk() const { return options_.disk; }
  static std::string_view bytes_of(const Head& head) {
    return {reinterpret_cast<const char*>(&head), sizeof(head)};
  }
  static Head head_of(LogOffset place, std::string_view content);
  static std::optional<Found> frame_at(std::string_view segment, std::size_t at, LogOffset place);
  Result<void> find_segments();
  Result<void> scan(const Visitor& visit);
  Result<Scanned> scan_segment(LogOffset start, std::string_view bytes, const Visitor& visit);
  Result<void> begin_again();
  Result<void> settle_end(std::string_view bytes, const Scanned& scanned);
  Result<void> begin_segment();
  bool has_room_for(std::size_t bytes, std::size_t unapplied_bytes) const {
    return options_.space == nullptr || options_.space->has_room_for(bytes, unapplied_bytes);
  }
  bool is_large_for_disk() const;
  std::size_t size_after(std::size_t content_bytes) const;
  Result<void> take_space(std::size_t content_bytes);
  Result<void> write_with_room(auto write);
  void seal();
  Result<void> check_in_place() const { return guard_ ? guard_->check_last() : Result<void>(); }
  std::filesystem::path path_of(LogOffset start) const;

  std::filesystem::path directory_;
  // The lock on the directory.
  std::shared_ptr<void> held_;
  Options options_;
  std::string zeros_ = std::string(options_.growth_bytes + sizeof(Head), '\0');
  // The positions where the segments start, ascending; never empty once open.
  std::vector<LogOffset> starts_;
  // The last segment, to which frames are appended.
  std::unique_ptr<DiskFile> last_;
  std::optional<SegmentGuard> guard_;
  // The next frame begins a new segment.
  bool leaves_ = false;
  // Size of the last segment's file, including zeros.
  std::size_t file_bytes_ = 0;
  // How far its disk space is known to be taken.
  std::size_t allocated_bytes_ = 0;
  LogOffset end_ = 0;
  // The end of the last segment that check() has found damaged.
  LogOffset damaged_end_ = 0;
  bool failed_ = false;
  bool has_lost_end_ = false;
};

}  // namespace quorate
