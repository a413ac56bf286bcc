// The statements of a transaction over several requests, with their answers. The client carries
// them in its state while they are few, so that any process can run them again. Then they stay in
// this process, unless the client is known to move between processes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/wire/transaction_codec.hpp"
#include "protocol/databases/database_id.hpp"
#include "server/api/kept_statements.hpp"

namespace quorate {

class StatementLog {
 public:
  // `kept` must outlive it.
  StatementLog(KeptStatements& kept, DatabaseId database) : kept_(kept), database_(database) {}

  // Forgets all statements, and belongs to this transaction from now on.
  void begin(std::string id);
  const std::string& id() const { return id_; }

  std::size_t size() const { return before_.count + latest_.size(); }
  const Digest& progress() const { return progress_; }
  // The statement must have its answer.
  void add(Statement statement);
  // Returns nullopt if this process does not have them.
  std::optional<std::vector<Statement>> all() const;
  // Returns false, and changes nothing, in the same case.
  bool shorten(std::size_t size);
  // Frees what this process keeps of a transaction that has ended.
  void forget() { kept_.forget(key()); }

  // The client carries all statements, as far as its state has room.
  void carry_all() { is_carried_ = true; }
  // The client carries many more than a few, because it will move if this process ends.
  void carry_many() { carries_many_ = true; }

  void put(Encoder& out) const;
  // Returns false if a statement is too old.
  bool get(Decoder& in);

 private:
  std::string key() const;

  KeptStatements& kept_;
  DatabaseId database_;
  std::string id_;
  // Those that are in `kept_`, here or in another process.
  KeptStatements::Prefix before_;
  std::vector<Statement> latest_;
  Digest progress_;
  bool is_carried_ = false;
  bool carries_many_ = false;
};

}  // namespace quorate
