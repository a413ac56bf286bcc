#include "server/backup/format/backup_reader.hpp"

#include <algorithm>

#include "core/storage/file_log_store.hpp"

namespace quorate {

Result<void> BackupReader::check_wanted() const {
  if (!store_.is_cancelled) return {};
  return fail(ErrorCode::shutting_down, "The restore was cancelled.");
}

Result<std::string> BackupReader::read(const std::string& name) {
  if (auto wanted = check_wanted(); !wanted) return fail(wanted);
  if (on_read_ && done_ < total_) on_read_(++done_, total_);
  return read_file(store_, files_, name);
}

Result<ManifestContent> BackupReader::read(const BackupManifest& manifest) {
  if (auto wanted = check_wanted(); !wanted) return fail(wanted);
  Result<ManifestContent> content = read_manifest(store_, files_, manifest);
  losses_.has_log |= !content && is_lost(content.error());
  return content;
}

Result<void> BackupReader::read(std::span<const BackupLog> logs, Index after,
                                const TakeEntry& take) {
  for (const BackupLog& log : logs) {
    if (log.last <= after) continue;
    const Result<std::string> bytes = read(name_of(log));
    if (!bytes && is_lost(bytes.error())) {
      losses_.has_log = true;
      losses_.log_end = log.first - 1;
    }
    if (!bytes) return fail(bytes);
    const Result<LogFrame> frame = decode_log_frame(0, *bytes);
    if (!frame) return fail(frame);
    for (const Entry& entry : frame->entries) {
      // Two leaders may have written the same entries.
      if (entry.index <= after) continue;
      after = entry.index;
      const Result<bool> wants_more = take(entry);
      if (!wants_more) return fail(wants_more);
      if (!*wants_more) return {};
    }
  }
  return {};
}

}  // namespace quorate
