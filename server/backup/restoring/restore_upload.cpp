#include "server/backup/restoring/restore_upload.hpp"

#include <system_error>
#include <utility>

#include "core/storage/space_reserve.hpp"
#include "engines/registry.hpp"
#include "engines/sqlite/volumes/volume_schema.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

fs::path scratch_of(const UploadPlace& place, std::size_t slot) {
  return place.log + ".replacement-upload" + (slot == 0 ? "" : "-" + std::to_string(slot));
}

}  // namespace

RestoreUpload::RestoreUpload(const UploadPlace& place, std::size_t slot)
    : directory_(scratch_of(place, slot)), engine_name_(place.engine), node_(place.node) {}

Result<std::shared_ptr<RestoreUpload>> RestoreUpload::begin(const UploadPlace& place,
                                                            std::size_t slot) {
  std::shared_ptr<RestoreUpload> upload(new RestoreUpload(place, slot));
  std::error_code error;
  fs::remove_all(upload->directory_, error);
  fs::create_directory(upload->directory_, error);
  if (error) {
    return fail(error == std::errc::no_space_on_device ? ErrorCode::disk_full : ErrorCode::io_error,
                "Cannot create " + upload->directory_.string() + ": " + error.message() + ".");
  }
  auto file = system_disk().open(upload->path(), Disk::Access::start_over);
  if (!file) return fail(file);
  upload->file_ = std::move(*file);
  return upload;
}

void RestoreUpload::remove_leftovers(const UploadPlace& place) {
  std::error_code ignored;
  if (place.log.empty()) return;
  for (std::size_t slot = 0; slot < UploadPlace::kBaseSlots; ++slot)
    fs::remove_all(scratch_of(place, slot), ignored);
}

RestoreUpload::~RestoreUpload() {
  std::error_code ignored;
  fs::remove_all(directory_, ignored);
}

Result<void> RestoreUpload::append(std::string_view bytes) {
  std::error_code unknown;
  if (fs::space(directory_, unknown).available < bytes.size() + SpaceReserve::kPlentyBytes) {
    return std::unexpected(
        Error{.code = ErrorCode::disk_full,
              .message = "The disk of node " + node_ +
                         " has no room for the file. Nothing was restored. Free some disk space.",
              .node = node_});
  }
  return file_->write(std::exchange(received_, received_ + bytes.size()), bytes);
}

fs::path RestoreUpload::vacate() {
  file_.reset();
  std::error_code ignored;
  fs::remove(path(), ignored);
  return path();
}

std::uint64_t RestoreUpload::size() const {
  std::error_code missing;
  const std::uintmax_t bytes = fs::file_size(path(), missing);
  return missing ? 0 : bytes;
}

bool RestoreUpload::is_volume() const {
  return volume::is_volume_file(path());
}

// An engine of its own does the work, because a witness has none, and a node may be reopened
// meanwhile.
Result<void> RestoreUpload::make_base(const DatabasePolicy& policy) {
  file_.reset();
  auto engine = open_engine(engine_name_, {.uri = directory_ / "engine", .policy = policy});
  if (!engine) return fail(engine);
  if (auto accepted = (*engine)->accept(path()); !accepted) {
    const Error& why = accepted.error();
    if (why.code == ErrorCode::io_error || why.code == ErrorCode::disk_full) return accepted;
    return fail(ErrorCode::malformed_request,
                "The file cannot be restored, and nothing was changed: " + why.message);
  }
  auto file = system_disk().open(path(), Disk::Access::read);
  if (!file) return fail(file);
  file_ = std::move(*file);
  return {};
}

Result<std::string> RestoreUpload::read(std::uint64_t offset, std::size_t max_bytes) const {
  std::string bytes;
  if (auto done = file_->read(offset, max_bytes, bytes); !done) return fail(done);
  return bytes;
}

}  // namespace quorate
