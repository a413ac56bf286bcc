#include "core/catalog/cluster_record.hpp"

#include <utility>

#include "core/wire/batch_codec.hpp"

namespace quorate {

bool ClusterRecord::is_changed_by(const Entry& entry) const {
  return entry.index > main_index &&
         (entry.kind == EntryKind::mode || entry.kind == EntryKind::membership ||
          entry.kind == EntryKind::accounts);
}

Result<void> ClusterRecord::follow(const Entry& entry) {
  if (entry.kind == EntryKind::mode) {
    const auto next = decode_mode(*entry.payload);
    if (!next) return fail(next);
    mode = *next;
  } else if (entry.kind == EntryKind::membership) {
    auto next = parse_membership(*entry.payload);
    if (!next) return fail(next);
    set_membership(std::move(*next));
  } else {
    const auto step = decode_accounts_change(*entry.payload);
    if (!step) return fail(step);
    // A spare copy brings nothing new.
    if (step->version > accounts.version()) accounts.apply(*step);
    accounts_in_main = step->version;
  }
  main_index = entry.index;
  return {};
}

Result<void> ClusterRecord::change(const CatalogChange& change, Index index) {
  if (change.kind == CatalogChange::Kind::accounts) {
    const auto step = decode_accounts_change(change.accounts);
    if (!step) return fail(step);
    if (auto fits = check_is_next(accounts, *step); !fits) return fits;
    accounts.apply(*step);
  } else if (index > settings.version) {
    auto next = changed_settings(settings, change.settings);
    if (!next) return fail(next);
    settings = {.version = index, .values = std::move(next->values)};
  }
  return {};
}

void ClusterRecord::set_membership(Membership next) {
  membership = std::move(next);
  if (membership.settings.version > settings.version) settings = membership.settings;
}

}  // namespace quorate
