// The side of a replicated engine that reads the replica. Readers see committed data only.
//
// Threads: any, unless a comment says otherwise. Calls block.
#pragma once

#include <memory>

#include "core/data/content_digest.hpp"
#include "core/storage/engine.hpp"

namespace quorate {

// Reads all content at one position.
class ContentReader : public Reader {
 public:
  // Reads all content and returns its digests, table by table. Slow: takes time proportional to the
  // content. Error: corrupt, if this replica is certain to be damaged, whatever the others have.
  virtual Result<ContentDigest> content_digest() = 0;
};

class EngineReads {
 public:
  virtual ~EngineReads() = default;

  // These three work as in StorageEngine.
  virtual Result<std::unique_ptr<Reader>> open_reader() = 0;
  virtual Result<std::unique_ptr<Cursor>> open_cursor(Query query) = 0;
  virtual void interrupt_readers() noexcept = 0;

  virtual Result<std::unique_ptr<ContentReader>> open_content_reader() = 0;

  // Whether the engine keeps so much for pinned readers that they should end. Writer thread.
  virtual bool is_held_up_by_readers() const { return false; }
};

}  // namespace quorate
