#include "server/backup/backup_store.hpp"

#include "server/backup/directory_store.hpp"
#include "server/backup/s3_store.hpp"

namespace quorate {

Result<std::unique_ptr<BackupStore>> BackupStore::open(const std::string& where) {
  constexpr std::string_view kS3 = "s3://";
  if (where.starts_with(kS3)) return S3Store::open(where.substr(kS3.size()));
  if (where.contains("://")) {
    return fail(ErrorCode::malformed_request,
                "Backups can be kept in a directory or at s3://BUCKET/PREFIX, not at " +
                    where.substr(0, where.find("://")) + "://.");
  }
  return std::make_unique<DirectoryStore>(where);
}

}  // namespace quorate
