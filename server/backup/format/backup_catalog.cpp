#include "server/backup/format/backup_catalog.hpp"

#include <algorithm>
#include <charconv>
#include <ctime>
#include <iomanip>
#include <map>
#include <ranges>
#include <sstream>

#include "core/cluster/database_info.hpp"
#include "core/wire/chunk_compression.hpp"

namespace quorate {
namespace {

// Release 0.2 put a backlog of any size into one file.
constexpr std::size_t kMostBytes = 5UL * 1024 * 1024 * 1024;
constexpr std::string_view kOpenLog = "open";
constexpr const char* kCopyMark = "-copy-";
constexpr std::string_view kDatabasesMark = "-databases";
constexpr std::string_view kPartialMark = "-partial";

// With leading zeros, so that names are in the order of their numbers.
std::string digits(std::uint64_t number) {
  const std::string text = std::to_string(number);
  constexpr std::size_t kDigits = 16;
  return std::string(kDigits - std::min(kDigits, text.size()), '0') + text;
}

std::uint64_t number_in(std::string_view text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::vector<std::string_view> words_of_file_name(std::string_view name) {
  std::vector<std::string_view> words;
  for (const auto word : std::views::split(name, '-')) words.emplace_back(word);
  return words;
}

void add(BackupCatalog& catalog, const std::string& name) {
  std::vector<std::string_view> words = words_of_file_name(name);
  const bool is_marked = name.ends_with(kDatabasesMark);
  const bool is_partial = name.ends_with(kPartialMark);
  if (is_marked || is_partial) words.pop_back();
  if (words.size() == 5 && words[0] == "snapshot") {
    catalog.snapshots.push_back({.index = number_in(words[1]),
                                 .time_ms = static_cast<std::int64_t>(number_in(words[2])),
                                 .parts = number_in(words[3]),
                                 .digest = parse_digest(words[4]),
                                 .has_databases = is_marked});
  }
  if (words.size() == 4 && words[0] == "manifest") {
    catalog.manifests.push_back({.index = number_in(words[1]),
                                 .time_ms = static_cast<std::int64_t>(number_in(words[2])),
                                 .log_after = number_in(words[3]),
                                 .is_partial = is_partial});
  }
  if (words.size() == 3 && words[0] == "lost") {
    if (const auto id = parse_database_id(words[1]))
      catalog.losses.emplace(*id, number_in(words[2]));
  }
  if (words.size() == 5 && words[0] == "log") {
    catalog.logs.push_back({.first = number_in(words[1]),
                            .last = number_in(words[2]),
                            .time_ms = static_cast<std::int64_t>(number_in(words[3])),
                            .digest = parse_digest(words[4]),
                            .changes_catalog = is_marked});
    if (words[4] == kOpenLog) catalog.logs.back().digest.reset();
  }
  if (words.size() == 3 && words[0] == "check") {
    catalog.checks.push_back(
        {.index = number_in(words[1]), .time_ms = static_cast<std::int64_t>(number_in(words[2]))});
  }
  // Until its snapshot is found.
  if (words.size() == 4 && words[0] == "part")
    catalog.strays.push_back(
        {.name = name, .time_ms = static_cast<std::int64_t>(number_in(words[2]))});
}

bool is_time_after(std::string_view name, const std::string& start) {
  // Fewer digits are somebody's own id, such as shop.2.
  constexpr std::size_t kTimeDigits = 13;
  return name.starts_with(start) && name.size() == start.size() + kTimeDigits &&
         name.find_first_not_of("0123456789", start.size()) == std::string_view::npos;
}

std::string pack(std::string_view bytes) {
  const std::optional<std::string> smaller = compress_chunk(bytes);
  std::string packed = (smaller ? 'z' : 'p') + to_string(digest_of(bytes));
  packed += smaller ? *smaller : bytes;
  return packed;
}

}  // namespace

std::string name_of(const BackupSnapshot& snapshot) {
  return "snapshot-" + digits(snapshot.index) + "-" +
         digits(static_cast<std::uint64_t>(snapshot.time_ms)) + "-" + digits(snapshot.parts) + "-" +
         to_string(snapshot.digest) + std::string(snapshot.has_databases ? kDatabasesMark : "");
}

std::string name_of_part(const BackupSnapshot& snapshot, std::uint64_t number) {
  std::string start;
  if (snapshot.database != kMainDatabase)
    start = std::string(kDatabasesDirectory) + database_id_text(snapshot.database) + "-";
  return start + "part-" + digits(snapshot.index) + "-" +
         digits(static_cast<std::uint64_t>(snapshot.time_ms)) + "-" + digits(number);
}

std::string name_of(const BackupLog& log) {
  return "log-" + digits(log.first) + "-" + digits(log.last) + "-" +
         digits(static_cast<std::uint64_t>(log.time_ms)) + "-" +
         (log.digest ? to_string(*log.digest) : std::string(kOpenLog)) +
         std::string(log.changes_catalog ? kDatabasesMark : "");
}

std::string name_of(const BackupManifest& manifest) {
  return "manifest-" + digits(manifest.index) + "-" +
         digits(static_cast<std::uint64_t>(manifest.time_ms)) + "-" + digits(manifest.log_after) +
         std::string(manifest.is_partial ? kPartialMark : "");
}

std::string name_of(const BackupLoss& loss) {
  return "lost-" + database_id_text(loss.first) + "-" + digits(loss.second);
}

std::optional<std::int64_t> time_of_database_part(std::string_view name) {
  const std::vector<std::string_view> words = words_of_file_name(name);
  if (!name.starts_with(kDatabasesDirectory) || words.size() != 5 || words[1] != "part")
    return std::nullopt;
  return static_cast<std::int64_t>(number_in(words[3]));
}

std::string name_of(const BackupCheck& check) {
  return "check-" + digits(check.index) + "-" + digits(static_cast<std::uint64_t>(check.time_ms));
}

bool BackupCatalog::has_databases() const {
  return !manifests.empty() || std::ranges::any_of(snapshots, &BackupSnapshot::has_databases) ||
         std::ranges::any_of(logs, &BackupLog::changes_catalog);
}

std::vector<BackupManifest> BackupCatalog::all_manifests() const {
  std::vector<BackupManifest> all;
  for (const BackupSnapshot& each : snapshots) {
    if (each.has_databases) continue;
    all.push_back({.index = each.index,
                   .time_ms = each.time_ms,
                   .log_after = each.index,
                   .is_stored = false});
  }
  all.insert(all.end(), manifests.begin(), manifests.end());
  return all;
}

Index BackupCatalog::reach_from(Index index) const {
  const std::vector<BackupLog> chain = logs_after(index);
  return chain.empty() ? index : chain.back().last;
}

std::vector<BackupLog> BackupCatalog::logs_after(Index end) const {
  std::vector<BackupLog> chain;
  // Two leaders may have written overlapping parts.
  for (const BackupLog& log : logs) {
    if (log.last <= end || log.first > end + 1) continue;
    chain.push_back(log);
    end = log.last;
  }
  while (!chain.empty() && !chain.back().digest) chain.pop_back();
  return chain;
}

std::optional<BackupCatalog::End> BackupCatalog::end() const {
  std::optional<End> end;
  for (const BackupSnapshot& snapshot : snapshots) {
    if (end && snapshot.index <= end->index) continue;
    const std::vector<BackupLog> chain = logs_after(snapshot);
    // What came between the former end and a snapshot without a log may still be in the node's log.
    if (!chain.empty())
      end = {.index = chain.back().last, .digest = chain.back().digest.value_or(Digest())};
    else if (!end)
      end = {.index = snapshot.index, .digest = snapshot.digest};
  }
  return end;
}

std::vector<std::pair<Index, Index>> BackupCatalog::gaps() const {
  std::vector<std::pair<Index, Index>> gaps;
  if (snapshots.empty()) return gaps;
  Index end = snapshots.front().index;
  for (const BackupLog& log : logs) {
    if (log.first > end + 1) gaps.emplace_back(end + 1, log.first - 1);
    end = std::max(end, log.last);
  }
  return gaps;
}

Index BackupCatalog::last_index() const {
  Index last = snapshots.empty() ? 0 : snapshots.back().index;
  for (const BackupLog& log : logs) last = std::max(last, log.last);
  return last;
}

std::int64_t BackupCatalog::last_written_ms() const {
  std::int64_t last = 0;
  for (const BackupSnapshot& snapshot : snapshots) last = std::max(last, snapshot.time_ms);
  for (const BackupLog& log : logs) last = std::max(last, log.time_ms);
  return last;
}

std::string timeline_name(const std::string& cluster_id, bool is_copy, std::int64_t time_ms) {
  return cluster_id + (is_copy ? kCopyMark : ".") + std::to_string(time_ms);
}

bool is_timeline_of(std::string_view name, const std::string& cluster_id) {
  return name == cluster_id || is_time_after(name, cluster_id + ".") ||
         is_timeline_of_copy(name, cluster_id);
}

bool is_timeline_of_copy(std::string_view name, const std::string& cluster_id) {
  return is_time_after(name, cluster_id + kCopyMark);
}

Result<std::vector<BackupCatalog>> read_catalogs(BackupStore& store) {
  const auto names = store.list("");
  if (!names) return fail(names);
  std::map<std::string, BackupCatalog> catalogs;
  for (const std::string& name : *names) {
    const std::size_t slash = name.find('/');
    if (slash == std::string::npos) continue;
    BackupCatalog& catalog = catalogs[name.substr(0, slash)];
    catalog.cluster_id = name.substr(0, slash);
    add(catalog, name.substr(slash + 1));
  }
  std::vector<BackupCatalog> all;
  for (auto& [id, catalog] : catalogs) {
    // Some other directory.
    if (catalog.snapshots.empty() && catalog.logs.empty() && catalog.strays.empty()) continue;
    for (BackupSnapshot& snapshot : catalog.snapshots) {
      for (std::uint64_t part = 1; part <= snapshot.parts && snapshot.has_all_parts; ++part)
        snapshot.has_all_parts =
            std::ranges::binary_search(*names, id + "/" + name_of_part(snapshot, part));
    }
    std::erase_if(catalog.strays, [&catalog](const StrayPart& part) {
      return std::ranges::count(catalog.snapshots, part.time_ms, &BackupSnapshot::time_ms) != 0;
    });
    std::ranges::sort(catalog.checks, {}, &BackupCheck::time_ms);
    std::ranges::sort(catalog.manifests, {}, &BackupManifest::time_ms);
    all.push_back(std::move(catalog));
  }
  return all;
}

std::string time_text(std::int64_t time_ms) {
  const std::time_t seconds = time_ms / 1'000;
  std::ostringstream text;
  text << std::put_time(std::gmtime(&seconds), "%FT%TZ");
  return text.str();
}

std::string place_text(Index index, std::int64_t time_ms) {
  return "index " + std::to_string(index) + ", of " + time_text(time_ms);
}

Result<std::optional<std::string>> read_fingerprint(BackupStore& store,
                                                    const BackupCatalog& catalog) {
  for (const BackupSnapshot& snapshot : std::views::reverse(catalog.snapshots)) {
    const Result<std::string> text = store.get(catalog.cluster_id + "/" + name_of(snapshot));
    if (!text && !is_lost(text.error())) return fail(text);
    if (text && (text->empty() || (text->size() == BackupKey::kFingerprintDigits &&
                                   text->find_first_not_of("0123456789abcdef") == text->npos)))
      return *text;
  }
  return std::nullopt;
}

Result<void> check_key(BackupStore& store, const BackupCatalog& catalog) {
  const auto read = read_fingerprint(store, catalog);
  if (!read) return fail(read);
  const std::string own = store.key ? store.key->fingerprint() : "";
  const std::string found = read->value_or(own);
  if (found == own) return {};
  if (!store.key) {
    return fail(ErrorCode::not_permitted, "The backup is encrypted with the key " + found +
                                              ". Name its file with --backup-key-file.");
  }
  // Else anyone who can write to the store could slip in files of their own.
  if (found.empty()) {
    return fail(ErrorCode::not_permitted,
                "The backup is not encrypted, but --backup-key-file names " + store.key->file() +
                    ". Leave that out, or begin an encrypted backup in another place.");
  }
  return fail(ErrorCode::not_permitted, "The backup is encrypted with the key " + found +
                                            ", but --backup-key-file " + store.key->file() +
                                            " holds the key " + own + ".");
}

Result<void> write_file(BackupStore& store, const BackupCatalog& catalog, const std::string& name,
                        std::string_view bytes) {
  const std::string path = catalog.cluster_id + "/" + name;
  std::string file = pack(bytes);
  if (store.key) file = store.key->seal(file, path);
  return store.put(path, file);
}

Result<std::string> read_file(BackupStore& store, const BackupCatalog& catalog,
                              const std::string& name) {
  const std::string path = catalog.cluster_id + "/" + name;
  Result<std::string> file = store.get(path);
  if (!file) return file;
  if (store.key) file = store.key->unseal(*file, path).value_or("");
  const std::string_view packed = *file;
  constexpr std::size_t kHead = 1 + 32;
  if (packed.size() >= kHead && (packed[0] == 'p' || packed[0] == 'z')) {
    const std::string_view rest = packed.substr(kHead);
    Result<std::string> bytes =
        packed[0] == 'p' ? std::string(rest) : decompress_chunk(rest, kMostBytes);
    if (bytes && to_string(digest_of(*bytes)) == packed.substr(1, kHead - 1)) return bytes;
  }
  return fail(ErrorCode::corrupt, "The file " + path + " of the backup is damaged.");
}

}  // namespace quorate
