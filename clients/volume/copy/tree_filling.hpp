// Copies the files of an import into a volume's tree.
#pragma once

#include "clients/volume/copy/source_tree.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

// First removes all that the tree has. Blocks, but does not wait for the last commit.
Result<void> fill_tree(VolumeTree& tree, const SourceTree& source);

}  // namespace quorate::volume
