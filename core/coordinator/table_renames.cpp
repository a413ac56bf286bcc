#include "core/coordinator/table_renames.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

struct TableRename {
  std::string from;
  std::string to;
};

std::optional<TableRename> table_rename_in(std::string_view sql) {
  SqlLexer lexer(sql);
  if (!lexer.next_verb().is("ALTER") || !lexer.next().is("TABLE")) return std::nullopt;
  // A schema's name, and PostgreSQL's IF EXISTS and ONLY, may come first.
  constexpr int kMostTokens = 7;
  SqlToken name = lexer.next();
  for (int i = 0; i < kMostTokens && name; ++i) {
    const SqlToken token = lexer.next();
    if (SqlLexer ahead = lexer; token.is("RENAME") && ahead.next().is("TO"))
      return TableRename{.from = unquoted(name.text), .to = unquoted(ahead.next().text)};
    name = token;
  }
  return std::nullopt;
}

// Where both names have an exception, the stricter holds.
void follow_renames(const Transaction& transaction, TableAccess& tables) {
  for (const Statement& statement : transaction.statements) {
    const std::optional<TableRename> rename = table_rename_in(statement.sql);
    const auto found = rename ? tables.find(rename->from) : tables.end();
    if (found == tables.end()) continue;
    Access& access = tables.try_emplace(rename->to, found->second).first->second;
    access = std::min(access, found->second);
  }
}

// A claim brings these permissions to many databases, so they cannot follow a rename in one of
// them.
Result<void> check_claimed(const Transaction& transaction, const User& user) {
  const SharedValue<Rights> rights = user.rights();
  if (!rights || user.tables.empty()) return {};
  TableAccess followed = user.tables;
  follow_renames(transaction, followed);
  for (const auto& [table, access] : followed) {
    if (access >= rights->on(table)) continue;
    return fail(
        ErrorCode::not_permitted,
        "The new name " + table +
            " would open a table to the tokens of an identity provider. First give their "
            "user the same permission for it as for the former name, with `quorate user set`.");
  }
  return {};
}

class RenamingWrite : public std::enable_shared_from_this<RenamingWrite> {
 public:
  RenamingWrite(Cluster& cluster, Transaction transaction, WriteOptions options, SendWrite send,
                Cluster::Callback<WriteReceipt> done)
      : cluster_(cluster),
        transaction_(std::move(transaction)),
        options_(std::move(options)),
        send_(std::move(send)),
        done_(std::move(done)) {}

  // The change fails unless it is based on the latest accounts.
  void begin() {
    cluster_.latest_accounts(
        [self = shared_from_this()](Result<std::shared_ptr<const Accounts>> latest) {
          const auto known = latest ? *latest : self->cluster_.known_accounts();
          self->change_accounts(known ? *known : Accounts());
        });
  }

 private:
  static constexpr int kMostAttempts = 10;

  template <typename Key, typename Account>
  void follow(const Key& key, const Account& account,
              std::map<Key, std::optional<Account>>& changed,
              std::map<Key, std::optional<Account>>& former) const {
    if (account.tables.empty()) return;
    Account next = account;
    follow_renames(transaction_, next.tables);
    if (next == account) return;
    changed[key] = std::move(next);
    former[key] = account;
  }

  void change_accounts(Accounts accounts) {
    AccountsChange change{.version = accounts.version() + 1};
    reversal_ = {.version = change.version + 1};
    Result<void> is_safe;
    accounts.users().for_each([&](const std::string& name, const User& user) {
      if (!uses_grants(options_.database)) follow(name, user, change.users, reversal_.users);
      if (const Grant* const grant = accounts.grants_of(name).find(options_.database))
        follow(grant->key, *grant, change.grants, reversal_.grants);
      else if (options_.context.may_be_claimed)
        is_safe = check_claimed(transaction_, user);
      return is_safe.has_value();
    });
    if (!is_safe) return done_(fail(is_safe));
    if (change.users.empty() && change.grants.empty())
      return send_(std::move(transaction_), std::move(options_), std::move(done_));
    accounts.apply(change);
    changed_ = std::move(accounts);
    cluster_.set_accounts(changed_, own_options(),
                          [self = shared_from_this()](Result<std::uint64_t> index) {
                            if (index) return self->write();
                            if (index.error().code == ErrorCode::precondition_failed &&
                                ++self->attempts_ < kMostAttempts)
                              return self->begin();
                            index.error().outcome = Outcome::not_applied;
                            self->done_(fail(index));
                          });
  }

  // If the accounts have changed again, the new name keeps its permissions.
  void write() {
    send_(std::move(transaction_), options_,
          [self = shared_from_this()](Result<WriteReceipt> receipt) {
            if (receipt || receipt.error().outcome != Outcome::not_applied)
              return self->done_(std::move(receipt));
            self->changed_.apply(self->reversal_);
            self->cluster_.set_accounts(
                self->changed_, self->own_options(),
                [self, error = std::move(receipt.error())](const Result<std::uint64_t>&) {
                  self->done_(fail(error));
                });
          });
  }

  // The client need not be an admin.
  WriteOptions own_options() const {
    return {.deadline = options_.deadline, .context = {.id = options_.context.id}};
  }

  Cluster& cluster_;
  Transaction transaction_;
  WriteOptions options_;
  SendWrite send_;
  Cluster::Callback<WriteReceipt> done_;
  Accounts changed_;
  AccountsChange reversal_;
  int attempts_ = 0;
};

}  // namespace

bool renames_tables(const Transaction& transaction) {
  return std::ranges::any_of(transaction.statements, [](const Statement& statement) {
    return table_rename_in(statement.sql).has_value();
  });
}

void write_with_renames(Cluster& cluster, Transaction transaction, WriteOptions options,
                        SendWrite send, Cluster::Callback<WriteReceipt> done) {
  const SharedValue<Rights>& rights = options.context.rights;
  const std::shared_ptr<const Accounts> known = cluster.known_accounts();
  if ((rights && !rights->everywhere(Access::write)) || (known && known->version() == 0))
    return send(std::move(transaction), std::move(options), std::move(done));
  std::make_shared<RenamingWrite>(cluster, std::move(transaction), std::move(options),
                                  std::move(send), std::move(done))
      ->begin();
}

}  // namespace quorate
