#include "core/node/state_changes.hpp"

#include <utility>

namespace quorate {

bool StateChanges::takes(const CallBody& call) {
  return std::holds_alternative<AccountsCall>(call) || std::holds_alternative<SettingsCall>(call) ||
         std::holds_alternative<KnownAccountsCall>(call);
}

void StateChanges::serve(CallBody call, CallAnswer done) {
  const std::shared_ptr<const Accounts> accounts = catalog_.accounts().current();
  // A leader without its catalog makes way for another.
  if (!accounts) return done(fail(not_leader(node_.id())));
  if (const auto* known = std::get_if<KnownAccountsCall>(&call)) {
    done(KnownAccounts{.accounts = encode(accounts->change_since(known->version)),
                       .settings = *catalog_.settings()});
  } else if (auto* change = std::get_if<AccountsCall>(&call)) {
    change_accounts(std::move(change->accounts), answer_with_index(std::move(done)));
  } else {
    change_settings(std::move(std::get<SettingsCall>(call).change),
                    answer_with<WriteReceipt>(std::move(done)));
  }
}

void StateChanges::change_accounts(std::string change, Done done) {
  if (auto checked = check_accounts_change(catalog_.cluster()->accounts, change); !checked)
    return done(fail(checked));
  propose({.kind = CatalogChange::Kind::accounts, .accounts = std::move(change)}, std::move(done));
}

void StateChanges::change_settings(SettingsChange change, Done done) {
  if (auto next = changed_settings(*catalog_.settings(), change); !next) return done(fail(next));
  if (change.empty()) return done(WriteReceipt{.index = catalog_.index()});
  propose({.kind = CatalogChange::Kind::settings, .settings = std::move(change)}, std::move(done));
}

void StateChanges::propose(CatalogChange change, Done done) {
  if (!catalog_.is_known()) return done(fail(not_leader(node_.id())));
  change.id = kClusterEntry;
  changes_.propose(consensus_.view().leadership.term, std::move(change),
                   [this, done = std::move(done)](const Result<DatabaseInfo>& applied) mutable {
                     if (!applied) return done(fail(applied));
                     maintain();
                     done(WriteReceipt{.index = applied->created_index});
                   });
}

void StateChanges::maintain() {
  const std::shared_ptr<const ClusterRecord> cluster = catalog_.cluster();
  const bool lacks_accounts = cluster->accounts_in_main < cluster->accounts.version();
  const bool lacks_settings = cluster->membership.settings.version < cluster->settings.version;
  if ((!lacks_accounts && !lacks_settings) || !catalog_.is_known() ||
      !node_.keeps(Rule::copy_state_to_main) || consensus_.view().leadership.role != Role::leader ||
      is_copying_->exchange(true))
    return;
  Submission copy{
      .kind = lacks_settings ? EntryKind::membership : EntryKind::accounts,
      .deadline_us = node_.now_us() + to_us(node_.limits().default_timeout),
      .can_wait = true,
      .done = [is_copying = is_copying_](const Result<WriteReceipt>&) { *is_copying = false; }};
  if (lacks_settings) copy.change = MemberCall{.member = {}, .settings = cluster->settings};
  router_.submit(std::move(copy));
}

}  // namespace quorate
