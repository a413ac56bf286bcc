#include "engines/sqlite/volumes/stored_blocks.hpp"

#include <optional>

#include "engines/sqlite/volumes/volume_garbage.hpp"

namespace quorate::volume {

void store_block(VolumeTables& tables, const BlockChecksum& block, std::string_view bytes,
                 std::uint64_t version) {
  const auto [inode, number] = block.place;
  if (block.checksum == 0) bytes = {};
  const std::optional<std::uint64_t> content =
      tables.select("SELECT content FROM blocks WHERE inode = ? AND number = ?", inode, number)
          .only_number();
  if (content) {
    tables.run("UPDATE contents SET bytes = ? WHERE id = ?", bytes, *content);
    tables.run("UPDATE blocks SET version = ?, checksum = ? WHERE inode = ? AND number = ?",
               version, block.checksum, inode, number);
    return;
  }
  tables.run("INSERT INTO contents (bytes) VALUES (?)", bytes);
  tables.run("INSERT INTO blocks VALUES (?, ?, ?, ?, ?)", inode, number, version, block.checksum,
             tables.inserted_id());
}

std::string stored_content(VolumeTables& tables, std::uint64_t content, std::uint64_t checksum) {
  const SelectedRows row = tables.select("SELECT bytes FROM contents WHERE id = ?", content);
  if (!row || row.bytes(0).size() > kBlockBytes || block_checksum(row.bytes(0)) != checksum)
    throw_invalid_rows();
  return std::string(row.bytes(0));
}

std::string stored_block(VolumeTables& tables, BlockPlace place) {
  const SelectedRows row =
      tables.select("SELECT version, content, checksum FROM blocks WHERE inode = ? AND number = ?",
                    place.inode, place.number);
  if (!row || is_detached(tables, place, row.number(0))) return {};
  return stored_content(tables, row.number(1), row.number(2));
}

}  // namespace quorate::volume
