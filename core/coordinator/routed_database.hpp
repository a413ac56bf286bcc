// Passes each request on to the coordinator, with the id of its database. The coordinator must
// outlive it.
#pragma once

#include <algorithm>
#include <utility>

#include "core/coordinator/read_router.hpp"

namespace quorate {

class RoutedDatabase final : public Database {
 public:
  RoutedDatabase(Database& coordinator, ReadRouter& reads, const ProcessNodes& nodes,
                 const DatabaseInfo& info)
      : coordinator_(coordinator),
        reads_(reads),
        nodes_(nodes),
        id_(info.id),
        created_(info.created_index) {}

  void write(Transaction transaction, WriteOptions options, Callback<WriteReceipt> done) override {
    coordinator_.write(std::move(transaction), own(std::move(options)), std::move(done));
  }
  bool keeps_sequences() const override { return true; }
  void find_key(std::string key, WriteOptions options, Callback<KeyState> done) override {
    coordinator_.find_key(std::move(key), own(std::move(options)), std::move(done));
  }
  void query(Query query, ReadOptions options, Callback<QueryResponse> done) override {
    coordinator_.query(std::move(query), own(std::move(options)), std::move(done));
  }
  void end_moment(std::uint64_t moment) override { reads_.end_moment(id_, moment); }
  std::optional<Result<QueryResponse>> try_fast_query(Query& query,
                                                      const ReadOptions& options) override {
    if (options.consistency == ReadConsistency::linearizable) return std::nullopt;
    return coordinator_.try_fast_query(query, own(options));
  }
  void open_stream(Query query, ReadOptions options,
                   Callback<std::unique_ptr<QueryStream>> done) override {
    coordinator_.open_stream(std::move(query), own(std::move(options)), std::move(done));
  }
  void backup(std::filesystem::path target, CopyKind kind, Callback<Position> done) override {
    reads_.backup(id_, std::move(target), kind, std::move(done));
  }
  void copy_before_restore(ReplacedDataWish wish, Callback<bool> done) override {
    reads_.copy_before_restore(id_, std::move(wish), std::move(done));
  }
  void restore(RestoreRecord record, WriteOptions options, Callback<std::uint64_t> done) override {
    coordinator_.restore(std::move(record), own(std::move(options)), std::move(done));
  }
  std::uint64_t applied_index() const override { return nodes_.applied_index(id_); }

 private:
  WriteOptions own(WriteOptions options) const {
    options.database = id_;
    return options;
  }

  // Its name may have come from the leader, before the node that reads it knows of it.
  ReadOptions own(ReadOptions options) const {
    options.database = id_;
    options.min_index = std::max(options.min_index, created_);
    return options;
  }

  Database& coordinator_;
  ReadRouter& reads_;
  const ProcessNodes& nodes_;
  const DatabaseId id_;
  const Index created_;
};

}  // namespace quorate
