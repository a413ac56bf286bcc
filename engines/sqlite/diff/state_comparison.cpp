#include "engines/sqlite/diff/state_comparison.hpp"

namespace quorate::diff {

PageNumber StateComparison::chosen_root(const ImageSchema::Table* table) const {
  const bool is_chosen = table != nullptr && (choice_.includes(table->listed.name) ||
                                              choice_.includes(table->listed.owner));
  return is_chosen ? table->object.root : 0;
}

void StateComparison::compare(PageSource& before, PageSource& after, const SuspectPages& suspects) {
  tables_.clear();
  before_.emplace(before, pulse_);
  after_.emplace(after, pulse_);
  if (!later_) {
    later_ = std::make_shared<ImageSchema>(*before_);
    shared_.learn(*before_, schema_root(*before_));
    for (const auto& [name, table] : later_->tables()) shared_.learn(*before_, chosen_root(&table));
  }
  earlier_ = later_;
  shared_.find_changes(*before_, *after_, suspects);
  if (before_->pages() == 0 || shared_.has_changed(1)) {
    later_ = std::make_shared<ImageSchema>(*after_);
    shared_.learn(*after_, schema_root(*after_));
  }
  for (const auto& [name, table] : earlier_->tables()) {
    const PageNumber root = chosen_root(&table);
    if (earlier_ != later_ || shared_.has_changed(root))
      match_table(name, root, chosen_root(later_->find(name)));
  }
  if (earlier_ == later_) return;
  for (const auto& [name, table] : later_->tables()) {
    if (earlier_->find(name) == nullptr) match_table(name, 0, chosen_root(&table));
  }
}

void StateComparison::match_table(const std::string& name, PageNumber root_before,
                                  PageNumber root_after) {
  if (root_before == root_after && !shared_.has_changed(root_before) &&
      (root_before == 0 || earlier_->find(name)->object.sql == later_->find(name)->object.sql))
    return;
  const RowLayout& earlier = earlier_->layout(name);
  const RowLayout& later = later_->layout(name);
  // With other columns, equal pages may have different rows.
  shared_.match(*before_, earlier == later ? root_before : 0, *after_, root_after);
  tables_.push_back({.name = name,
                     .before = {.image = *before_, .layout = earlier, .root = root_before},
                     .after = {.image = *after_, .layout = later, .root = root_after},
                     .shared = shared_,
                     .is_only_deleted = choice_.is_only_deleted});
}

std::vector<SchemaChange> StateComparison::schema_changes() const {
  std::vector<SchemaChange> changes;
  const auto add = [&](std::string_view table, SchemaChange change) {
    if (change.before != change.after && choice_.includes(table) &&
        (!choice_.is_only_deleted || change.after.empty()))
      changes.push_back(std::move(change));
  };
  const auto version_of = [](const DatabaseImage& image) {
    return "PRAGMA user_version = " + std::to_string(image.user_version());
  };
  add("", {"pragma", "user_version", version_of(*before_), version_of(*after_)});
  if (earlier_ == later_) return changes;
  for (const auto& [id, object] : earlier_->objects()) {
    const bool stays = later_->objects().contains(id);
    add(object.table, {id.first, id.second, object.sql, stays ? later_->objects().at(id).sql : ""});
  }
  for (const auto& [id, object] : later_->objects()) {
    if (!earlier_->objects().contains(id)) add(object.table, {id.first, id.second, "", object.sql});
  }
  return changes;
}

}  // namespace quorate::diff
