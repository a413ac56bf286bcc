#include "clients/mount/mount_directory.hpp"

#include <ranges>

#include "base/util/error_reason.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate::mount {

bool MountDirectory::shows(const std::string& name) const {
  return is_catalog_name(name) && (names_.empty() || names_.contains(name));
}

MountDirectory::Entry MountDirectory::known(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? nullptr : found->second;
}

MountDirectory::Entry MountDirectory::find(std::uint64_t number) const {
  const std::lock_guard lock(mutex_);
  const auto found = by_number_.find(number);
  return found == by_number_.end() ? nullptr : found->second;
}

void MountDirectory::remove(const Entry& entry) {
  if (entry->database() && on_replacement_) on_replacement_(entry->number());
  const std::lock_guard lock(mutex_);
  if (by_number_.erase(entry->number()) != 0) by_name_.erase(entry->client().name());
}

MountDirectory::Entry MountDirectory::add(const ListedDatabase& listed) {
  const std::lock_guard lock(mutex_);
  Entry& entry = by_name_[listed.name];
  if (!entry) {
    entry = std::make_shared<MountEntry>(context_, listed, ++last_number_);
    by_number_[entry->number()] = entry;
  }
  entry->note_listed_bytes(listed.bytes);
  return entry;
}

Result<JsonTree> MountDirectory::ask(NodeRequest request) const {
  request.resending = Resending::safe;
  request.is_unwanted = [this] { return !waits_in_outages_ && context_.lease.is_in_outage(); };
  if (!request.is_unwanted()) {
    const Result<std::string> body =
        context_.link.send(request, fuse::Clock::now() + fuse::kPatience);
    if (body) return JsonTree::parse(*body, nullptr, false);
    if (body.error().reason != ErrorReason::cancelled) return fail(body);
  }
  return fail(ErrorCode::node_unavailable, "The cluster does not respond.");
}

// Opening the database will show whether it still exists.
MountDirectory::Entry MountDirectory::recall(const std::string& name) {
  if (Entry entry = known(name)) return entry;
  std::unique_lock lock(mutex_);
  const auto listed = last_listing_.extract(name);
  lock.unlock();
  return listed ? add(listed.mapped()) : nullptr;
}

Result<MountDirectory::Entry> MountDirectory::find(const std::string& name, bool trusts_memory) {
  if (!shows(name)) return fail(ErrorCode::not_found, "The mount does not show " + name + ".");
  Entry entry = known(name);
  const std::shared_ptr<MountedDatabase> database = entry ? entry->database() : nullptr;
  // An exclusive mount is about to stop once a database has ended.
  const bool has_ended = database && database->has_ended() && context_.mode != MountMode::exclusive;
  if (entry && !has_ended && (database || trusts_memory)) return entry;
  const Result<ListedDatabase> listed =
      described_database(ask({.method = "GET", .path = path_of_database(name)}));
  const bool is_another = listed
                              ? listed->is_volume || (entry && listed->id != entry->client().id())
                              : listed.error().code == ErrorCode::not_found;
  if (entry && (has_ended || is_another)) remove(entry);
  if (listed && listed->is_volume)
    return fail(ErrorCode::not_found, name + " is a volume, which only `quorate run` can mount.");
  if (listed) return add(*listed);
  if (Entry seen = may_pass(listed.error()) ? recall(name) : nullptr) return seen;
  return fail(listed);
}

Result<MountDirectory::Entry> MountDirectory::create(const std::string& name) {
  if (auto valid = check_database_name(name); !valid) return fail(valid);
  if (!shows(name) || context_.mode == MountMode::read_only)
    return fail(ErrorCode::not_permitted, "This mount cannot create the database " + name + ".");
  const Result<JsonTree> created =
      ask({.method = "PUT", .path = path_of_database(name), .body = "{}"});
  if (!created && created.error().reason != ErrorReason::database_exists) return fail(created);
  return find(name);
}

Result<std::vector<std::string>> MountDirectory::list_names() {
  constexpr std::chrono::seconds kListingTime{15};
  const Result<std::vector<ListedDatabase>> databases =
      list_databases([&](const std::string& path) {
        return ask({.method = "GET", .path = path, .time = kListingTime});
      });
  if (!databases) return fail(databases);
  std::vector<std::string> names;
  const std::lock_guard lock(mutex_);
  last_listing_.clear();
  for (const ListedDatabase& database : *databases) {
    if (!shows(database.name) || database.is_volume) continue;
    names.push_back(database.name);
    last_listing_.emplace(database.name, database);
  }
  return names;
}

std::vector<MountDirectory::Entry> MountDirectory::entries() const {
  const std::lock_guard lock(mutex_);
  const auto all = std::views::values(by_name_);
  return {all.begin(), all.end()};
}

}  // namespace quorate::mount
