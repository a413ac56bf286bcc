// Reads one file, directory or symbolic link for an import. Calls block.
#pragma once

#include <sys/stat.h>

#include <functional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"
#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

struct SourceFile {
  using ChunkVisitor = std::function<Result<void>(std::uint64_t offset, std::string_view bytes)>;

  // Absolute.
  std::string path;
  // Indexes into SourceTree::files: of its directory, and of the first name of the same inode.
  std::size_t parent = 0;
  std::size_t first_link = 0;
  struct stat status = {};

  std::string_view name() const { return std::string_view(path).substr(path.rfind('/') + 1); }
  bool is_unchanged(const struct stat& now) const;

  // Returns all that a volume stores of it but its bytes, with this host's numbers for its owner.
  Result<InodeRow> read_row() const;
  // Visits chunks of whole blocks in their order, and skips holes. Fails if the file has changed.
  Result<void> read_chunks(const ChunkVisitor& visit) const;

  // Both return precondition_failed, with a message that begins with the path.
  std::unexpected<Error> refusal(std::string_view rest) const;
  std::unexpected<Error> changed() const;
};

}  // namespace quorate::volume
