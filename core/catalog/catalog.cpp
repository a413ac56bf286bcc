#include "core/catalog/catalog.hpp"

#include <algorithm>

#include "base/util/error_reason.hpp"
#include "core/wire/batch_codec.hpp"
#include "core/wire/wire_fields.hpp"

namespace quorate {
namespace wire {

void fields(auto& visit, Like<DatabaseRecord> auto& m) {
  visit(m.info, m.created, m.last);
}

void fields(auto& visit, Like<Accounts> auto& m) {
  if constexpr (std::is_const_v<std::remove_reference_t<decltype(m)>>) {
    visit(encode(m));
  } else {
    std::string bytes;
    visit(bytes);
    auto accounts = decode_accounts(bytes);
    if (!accounts) return visit.refuse();
    m = std::move(*accounts);
  }
}

void fields(auto& visit, Like<ClusterRecord> auto& m) {
  visit(m.accounts, m.settings, m.main_index, m.mode, m.membership, m.accounts_in_main);
}

struct CatalogEnd {
  std::optional<ClusterRecord> cluster = {};
};

void fields(auto& visit, Like<CatalogEnd> auto& m) {
  if (visit.version() >= kVersionOfVolumes) visit(m.cluster);
}

}  // namespace wire

namespace {

constexpr std::uint8_t kCatalogVersion = 1;
// Adds volumes and the ClusterRecord.
constexpr std::uint8_t kCatalogVersionOfState = 2;

template <typename... T>
std::string encode_versioned(bool has_state, const T&... values) {
  Encoder out;
  wire::Writer writer(out, has_state ? wire::kVersionOfVolumes : 0);
  writer(has_state ? kCatalogVersionOfState : kCatalogVersion, values...);
  return out.take();
}

template <typename... T>
Result<void> decode_versioned(std::string_view bytes, T&... values) {
  Decoder in(bytes);
  const auto version = in.get<std::uint8_t>();
  if (version > kCatalogVersionOfState) {
    return fail(ErrorCode::corrupt,
                "The catalog of databases is of a later release of Quorate. Upgrade this node.");
  }
  wire::Reader reader(in, version == kCatalogVersionOfState ? wire::kVersionOfVolumes : 0);
  reader(values...);
  if (version >= kCatalogVersion && !in.failed() && in.at_end()) return {};
  return fail(ErrorCode::corrupt, "The catalog of databases is damaged.");
}

}  // namespace

const DatabaseRecord* Catalog::find(DatabaseId id) const {
  const auto found = records_.find(id);
  return found == records_.end() ? nullptr : &found->second;
}

const DatabaseRecord* Catalog::find(std::string_view name) const {
  const auto found = names_.find(name);
  return found == names_.end() ? nullptr : find(found->second);
}

DatabasePage Catalog::page(const DatabaseFilter& filter) const {
  DatabasePage page;
  const std::size_t limit = std::min<std::size_t>(filter.limit, kMaxDatabasesInPage);
  const auto take = [&](const DatabaseRecord* record) {
    if (record == nullptr || record->info.name <= filter.after) return;
    if (filter.name.empty() || filter.name == record->info.name)
      page.databases.push_back(record->info);
  };
  if (filter.ids) {
    for (const DatabaseId id : *filter.ids) take(find(id));
    std::ranges::sort(page.databases, {}, &DatabaseInfo::name);
  } else if (!filter.name.empty()) {
    take(find(filter.name));
  } else {
    const auto& names = filter.only_volumes ? volumes_ : names_;
    for (auto name = names.upper_bound(filter.after);
         name != names.end() && page.databases.size() <= limit; ++name)
      take(find(name->second));
  }
  page.has_more = page.databases.size() > limit;
  if (page.has_more) page.databases.resize(limit);
  return page;
}

Result<void> Catalog::apply(const Entry& entry) {
  position_ = entry.position();
  if (knows_cluster_ && cluster_.is_changed_by(entry)) return cluster_.follow(entry);
  if (entry.kind != EntryKind::catalog) {
    const auto record = records_.find(entry.database);
    if (record != records_.end() && !is_unfinished_part(entry)) record->second.last = position_;
    return {};
  }
  auto change = decode_catalog_change(*entry.payload);
  if (!change) return fail(change);
  if (entry.database == kClusterEntry) {
    if (knows_cluster_) return cluster_.change(*change, entry.index);
    early_changes_.emplace_back(entry.index, std::move(*change));
    return {};
  }
  change->id = entry.database;
  if (change->kind == CatalogChange::Kind::create) return create(*change);
  if (change->kind == CatalogChange::Kind::update) return update(*change);
  const DatabaseRecord* const record = find(change->id);
  const bool has_name = record != nullptr && !record->info.name.empty();
  if (change->kind == CatalogChange::Kind::drop || !has_name) drop(change->id);
  return {};
}

void Catalog::set_cluster(ClusterRecord cluster) {
  knows_cluster_ = true;
  cluster_ = std::move(cluster);
  for (const auto& [index, change] : std::exchange(early_changes_, {})) {
    // The record includes it already, or every node has refused it.
    [[maybe_unused]] const Result<void> changed = cluster_.change(change, index);
  }
}

void Catalog::begin_cluster(const Membership& membership) {
  cluster_.set_membership(membership);
  cluster_.membership.format = kNewestFormat;
}

void Catalog::drop_databases() {
  records_.clear();
  names_.clear();
  volumes_.clear();
}

bool Catalog::operator==(const Catalog& other) const {
  return position_ == other.position_ && records_ == other.records_ &&
         drop_order_ == other.drop_order_;
}

Result<void> Catalog::create(const CatalogChange& change) {
  if (const DatabaseRecord* present = find(change.id)) {
    if (change.name.empty() || change.name == present->info.name) return {};
    return fail(ErrorCode::malformed_request, "Another database has this id.");
  }
  if (auto free = check_free(change.name); !free) {
    // A copy of the request may still be on its way, and find the name free.
    drop(change.id);
    return free;
  }
  if (was_dropped(change.id)) return fail(database_gone());
  if (records_.size() >= kMaxDatabases) {
    return fail(ErrorCode::limit_exceeded, "A cluster can have " + std::to_string(kMaxDatabases) +
                                               " databases. Delete one first.");
  }
  add({.info = {.id = change.id,
                .name = change.name,
                .created_index = position_.index,
                .created_ms = change.clock_ms,
                .max_bytes = change.max_bytes.value_or(0),
                .has_webhooks = change.has_webhooks.value_or(false),
                .is_volume = change.is_volume.value_or(false)},
       .created = position_,
       .last = position_});
  return {};
}

Result<void> Catalog::update(const CatalogChange& change) {
  const auto record = records_.find(change.id);
  if (record == records_.end()) return fail(database_gone());
  DatabaseInfo& info = record->second.info;
  if (!change.name.empty() && change.name != info.name) {
    if (!info.name.empty())
      return fail(ErrorCode::malformed_request, "A database cannot be renamed.");
    if (auto free = check_free(change.name); !free) return free;
    info.name = change.name;
    names_.emplace(info.name, info.id);
  }
  info.max_bytes = change.max_bytes.value_or(info.max_bytes);
  info.has_webhooks = change.has_webhooks.value_or(info.has_webhooks);
  info.is_volume = change.is_volume.value_or(info.is_volume);
  volumes_.erase(info.name);
  if (info.is_volume && !info.name.empty()) volumes_.emplace(info.name, info.id);
  return {};
}

// An unknown id is remembered too, because its creation may still be on its way.
void Catalog::drop(DatabaseId id) {
  if (auto record = records_.extract(id)) {
    names_.erase(record.mapped().info.name);
    volumes_.erase(record.mapped().info.name);
  }
  if (dropped_.insert(id).second) drop_order_.push_back(id);
  if (drop_order_.size() <= kMaxDropped) return;
  dropped_.erase(drop_order_.front());
  drop_order_.pop_front();
}

Result<void> Catalog::check_free(const std::string& name) const {
  if (name.empty()) return {};
  if (auto valid = check_database_name(name); !valid) return valid;
  if (is_catalog_name(name) && !names_.contains(name)) return {};
  return fail(ErrorCode::precondition_failed, ErrorReason::database_exists,
              "The database " + name + " exists already.");
}

void Catalog::add(DatabaseRecord record) {
  const DatabaseId id = record.info.id;
  if (!record.info.name.empty()) names_.emplace(record.info.name, id);
  if (record.info.is_volume && !record.info.name.empty()) volumes_.emplace(record.info.name, id);
  records_.emplace(id, std::move(record));
}

std::string Catalog::encode() const {
  wire::CatalogEnd end;
  if (knows_cluster_) end.cluster = cluster_;
  return encode_versioned(true, position_, records_,
                          std::vector(drop_order_.begin(), drop_order_.end()), end);
}

Result<Catalog> Catalog::decode(std::string_view bytes) {
  Catalog catalog;
  std::map<DatabaseId, DatabaseRecord> records;
  std::vector<DatabaseId> dropped;
  wire::CatalogEnd end;
  if (auto read = decode_versioned(bytes, catalog.position_, records, dropped, end); !read)
    return fail(read);
  for (auto& [id, record] : records) catalog.add(std::move(record));
  for (const DatabaseId id : dropped) catalog.drop(id);
  if (end.cluster) catalog.set_cluster(std::move(*end.cluster));
  return catalog;
}

std::string encode(const CatalogChange& change) {
  return encode_versioned(change.is_volume.has_value() || change.id == kClusterEntry, change);
}

Result<CatalogChange> decode_catalog_change(std::string_view bytes) {
  CatalogChange change;
  if (auto read = decode_versioned(bytes, change); !read) return fail(read);
  return change;
}

}  // namespace quorate
