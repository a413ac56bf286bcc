// The options of a call of a Database or a Cluster.
#pragma once

#include <cstdint>
#include <string>

#include "core/data/answers.hpp"
#include "core/data/request_context.hpp"
#include "protocol/databases/database_id.hpp"

namespace quorate {

struct ReadOptions {
  ReadConsistency consistency = ReadConsistency::linearizable;
  // Reads only data that includes this index.
  std::uint64_t min_index = 0;
  // An earlier linearizable read of the same transaction has seen `min_index`, so a query needs no
  // further confirmation by the leader.
  bool is_confirmed = false;
  Deadline deadline;
  // The node to read, with ReadConsistency::local. Empty: any running node, preferably the leader.
  std::string node = {};
  // Passed on to other processes that take part. Its rights apply to the query.
  RequestContext context = {};
  // Set by the Database that is called.
  DatabaseId database = kMainDatabase;
};

// For everything that the leader commits or responds to.
struct WriteOptions {
  Deadline deadline;
  // Passed on to other processes that take part. Its rights apply to the transaction.
  RequestContext context = {};
  // Transactions with the same random number run in the order of their calls of write(), if the
  // database keeps_sequences(). 0 for none.
  std::uint64_t sequence = 0;
  // Set by the Database that is called.
  DatabaseId database = kMainDatabase;
};

}  // namespace quorate
