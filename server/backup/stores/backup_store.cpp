#include "server/backup/stores/backup_store.hpp"

#include "server/backup/stores/directory_store.hpp"
#include "server/backup/stores/s3_store.hpp"

namespace quorate {
namespace {

Result<std::unique_ptr<BackupStore>> open_place(const std::string& where) {
  constexpr std::string_view kS3 = "s3://";
  if (where.starts_with(kS3)) return S3Store::open(where.substr(kS3.size()));
  if (where.contains("://")) {
    return fail(ErrorCode::malformed_request,
                "Backups can be kept in a directory or at s3://BUCKET/PREFIX, not at " +
                    where.substr(0, where.find("://")) + "://.");
  }
  return std::make_unique<DirectoryStore>(where);
}

}  // namespace

std::string_view databases_directory_in(std::string_view name) {
  const std::size_t slash = name.find('/');
  if (slash == std::string_view::npos || !name.substr(slash + 1).starts_with(kDatabasesDirectory))
    return {};
  return name.substr(0, slash + 1 + kDatabasesDirectory.size());
}

Result<std::unique_ptr<BackupStore>> BackupStore::open(const std::string& where,
                                                       const std::string& key_file) {
  Result<std::unique_ptr<BackupStore>> store = open_place(where);
  if (!store || key_file.empty()) return store;
  Result<BackupKey> read = BackupKey::read(key_file);
  if (!read) return fail(read);
  (*store)->key = std::move(*read);
  return store;
}

}  // namespace quorate
