// Decides for each block of one write whether it is sent whole or as an edit. Used under the tree's
// lock.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "clients/volume/tree/owned_tree.hpp"

namespace quorate::volume {

class WriteEdits {
 public:
  // Compares the bytes with their sources, so it must precede the write. They must outlive it.
  WriteEdits(OwnedTree& tree, FilePosition target, std::string_view bytes, const WriteHints& hints);

  // Notes the blocks as unsent, once so many of the bytes are written.
  void note(std::size_t written);

 private:
  // Whether the cluster has this block as the cache does, after the edits and cuts noted so far.
  bool is_sent(BlockPlace place) const;
  SpliceSource read_source(FilePosition from, std::size_t size) const;
  void add_splice(std::string& script, ByteRange range, FilePosition from) const;
  std::string script_for(ByteRange range, const WriteHints& hints) const;

  OwnedTree& tree_;
  const InodeId inode_;
  const ByteRange range_;
  const std::string_view bytes_;
  // By the numbers of their blocks.
  std::map<std::uint32_t, std::string> scripts_;
};

}  // namespace quorate::volume
