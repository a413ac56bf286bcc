// Makes users' permissions for a table follow it to a new name. The accounts and the table cannot
// change at once, so the new name gets them first. The old name keeps them, because a rebuild gives
// it to the table's copy.
#pragma once

#include <functional>

#include "core/coordinator/call_options.hpp"
#include "core/coordinator/cluster.hpp"
#include "core/data/answers.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// Whether it has ALTER TABLE ... RENAME TO.
bool renames_tables(const Transaction& transaction);

using SendWrite =
    std::move_only_function<void(Transaction, WriteOptions, Cluster::Callback<WriteReceipt>)>;

// Calls `send` once the permissions have followed, and takes them back if the transaction is not
// applied. The cluster must outlive `done`. Errors: those of Cluster::set_accounts() and of `send`.
void write_with_renames(Cluster& cluster, Transaction transaction, WriteOptions options,
                        SendWrite send, Cluster::Callback<WriteReceipt> done);

}  // namespace quorate
