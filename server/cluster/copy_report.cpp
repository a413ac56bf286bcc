#include "server/cluster/copy_report.hpp"

#include <algorithm>
#include <ostream>
#include <ranges>
#include <set>

#include "engines/sqlite/read/database_inspection.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

// Lines that are printed about the databases of one copy, or of a pair.
constexpr std::size_t kMostDatabaseLines = 20;

std::string count_of(std::uint64_t count, const std::string& what, const std::string& many) {
  return std::to_string(count) + " " + (count == 1 ? what : many);
}

std::string entries(std::uint64_t count) {
  return count_of(count, "log entry", "log entries");
}

std::string name_of(const std::string& table) {
  if (table == "_cluster_history") return "(the history of rows)";
  return table == "_cluster_keys" ? "(outcomes kept for retries)" : table;
}

Index count_lost_entries(const LocalCopy& copy) {
  return std::max(copy.log.lost_after(copy.meta.applied.index),
                  copy.further ? copy.further->lost_entries : 0);
}

void print_lines(const std::vector<std::string>& lines, std::ostream& out) {
  for (const std::string& line : lines | std::views::take(kMostDatabaseLines))
    out << "  " << line << "\n";
  if (lines.size() > kMostDatabaseLines)
    out << "  and " << lines.size() - kMostDatabaseLines << " more\n";
}

std::string about_changed_pages(std::string_view name) {
  return "what the damaged or changed pages of database " + std::string(name) +
         " held; they are kept as they are, so check its rows";
}

// Returns what is wrong with the databases besides `main`.
std::vector<std::string> find_faults(const DatabaseSurvey& survey) {
  if (!survey.catalog_damage.empty())
    return {"all databases besides main, which are unknown: " + survey.catalog_damage};
  std::vector<std::string> faults;
  for (const auto& [name, database] : survey.databases) {
    if (!database.damage.empty()) {
      faults.push_back("database " + name + ", which cannot be used: " + database.damage);
    } else if (database.is_outdated) {
      faults.push_back("the latest changes of database " + name + ", whose file is an older one");
    }
    if (database.has_changed_pages) faults.push_back(about_changed_pages(name));
  }
  if (survey.unlisted != 0) {
    faults.push_back(count_of(survey.unlisted, "database", "databases") +
                     " that the catalog does not list; the files are set aside, and `quorate db "
                     "create NAME --file` imports each");
  }
  return faults;
}

void describe_further(const DatabaseSurvey& survey, std::ostream& out) {
  const std::size_t faults = find_faults(survey).size();
  if (faults == 0 && survey.databases.empty()) return;
  out << "  " << count_of(survey.databases.size(), "database", "databases") << " besides main: "
      << (faults == 0 ? "no damage found" : count_of(faults, "fault", "faults") + ", see below")
      << "\n";
}

void describe_log(const LocalCopy& copy, std::ostream& out) {
  const RescuedLog& log = copy.log;
  out << "  log: last entry " << log.last.index << " of term " << log.last.term;
  const Index pending = std::ranges::count(log.entries, kMainDatabase, &Entry::database) +
                        (copy.further ? copy.further->pending_entries : 0);
  if (pending != 0) {
    out << "; " << entries(pending)
        << " not in the database yet, perhaps acknowledged: applied if you keep this copy";
  }
  if (!log.damage.empty()) out << "\n  log damaged: " << log.damage;
  if (const Index lost = count_lost_entries(copy); lost != 0)
    out << "\n  " << entries(lost)
        << " after that cannot be applied: something before them is missing";
  out << "\n";
}

void describe(const LocalCopy& copy, std::ostream& out) {
  out << "Copy of " << copy.id << ": " << copy.node.database << "\n";
  if (copy.error) {
    out << "  cannot be used: " << copy.error->message << "\n\n";
    return;
  }
  out << "  cluster " << copy.meta.cluster_id << ", mode " << to_string(copy.meta.mode) << "\n"
      << "  database: "
      << (copy.has_changed_pages ? "its pages do not match their checksums" : "no damage found")
      << "; applied up to entry " << copy.meta.applied.index << " of term "
      << copy.meta.applied.term << "\n";
  // The members are stored in that file.
  if (copy.meta.membership.members.empty())
    out << "  its -state file is lost, with the idempotency keys, history and webhooks of main\n";
  describe_log(copy, out);
  if (!copy.quarantine.empty()) out << "  the node did not trust it: " << copy.quarantine << "\n";
  out << "  schema " << to_string(copy.content.schema) << "\n";
  for (const auto& [name, table] : copy.content.tables) {
    out << "  " << name_of(name) << ": " << count_of(table.rows, "row", "rows") << ", digest "
        << to_string(table.digest) << "\n";
  }
  if (copy.further) describe_further(*copy.further, out);
  out << "\n";
}

// One database of one copy.
struct ComparedFile {
  std::filesystem::path path;
  const ContentDigest& content;
};

// Adds what the file of the node `other_id` has and the kept one lacks. `where` names the database.
void find_lost_rows(const ComparedFile& kept, const ComparedFile& other,
                    const std::string& other_id, const std::string& where,
                    std::vector<std::string>& lines) {
  if (other.content.schema != kept.content.schema)
    lines.push_back("the schema of " + other_id + where + ", which differs");
  for (const auto& [table, digest] : other.content.tables) {
    const auto mine = kept.content.tables.find(table);
    if (mine != kept.content.tables.end() && mine->second == digest) continue;
    const auto rows = count_missing_rows(kept.path, other.path, table);
    const std::string of = " of table " + name_of(table) + where + " as " + other_id + " has ";
    if (!rows) {
      lines.push_back("rows" + of + "them, which cannot be counted: " + rows.error().message);
    } else if (*rows != 0) {
      lines.push_back(count_of(*rows, "row", "rows") + of + (*rows == 1 ? "it" : "them"));
    }
  }
}

std::vector<std::string> find_losses_of_further(const LocalCopy& kept, const LocalCopy& other) {
  std::vector<std::string> lines;
  if (!other.further) return lines;
  const DatabaseSurvey none;
  const DatabaseSurvey& own = kept.further ? *kept.further : none;
  for (const auto& [name, theirs] : other.further->databases) {
    if (!theirs.damage.empty()) continue;
    const auto mine = own.databases.find(name);
    if (mine == own.databases.end() || mine->second.id != theirs.id ||
        !mine->second.damage.empty()) {
      lines.push_back("database " + name + ", which " + other.id + " has");
    } else if (mine->second.is_inspected && theirs.is_inspected) {
      find_lost_rows({database_path_of(kept.node, theirs.id), mine->second.content},
                     {database_path_of(other.node, theirs.id), theirs.content}, other.id,
                     " in database " + name, lines);
    }
  }
  return lines;
}

// Describes what `other` has and `kept` lacks. Returns false if there is nothing.
bool describe_loss(const LocalCopy& kept, const LocalCopy& other, std::ostream& out) {
  std::vector<std::string> lines;
  if (other.end() > kept.end())
    lines.push_back(entries(other.end() - kept.end()) + " that only " + other.id + " has");
  find_lost_rows({kept.node.database, kept.content}, {other.node.database, other.content}, other.id,
                 "", lines);
  for (const std::string& line : lines) out << "  " << line << "\n";
  const std::vector<std::string> further = find_losses_of_further(kept, other);
  print_lines(further, out);
  return !lines.empty() || !further.empty();
}

void describe_absent(const std::vector<const LocalCopy*>& copies, std::ostream& out) {
  std::string absent;
  std::size_t voters = 0;
  const Membership& membership = copies.front()->meta.membership;
  for (const Member& member : membership.members) {
    if (member.witness || !member.voter) continue;
    ++voters;
    const bool is_here =
        std::ranges::any_of(copies, [&](const LocalCopy* copy) { return copy->id == member.id; });
    if (!is_here) absent += (absent.empty() ? "" : ", ") + member.id;
  }
  if (absent.empty()) return;
  out << "Of the cluster's " << voters << " copies, those of " << absent
      << " are not here. Writes that only they have are lost too.\n"
         "If a majority of the nodes can still be started, start them instead: then nothing is "
         "lost.\n"
         "If there are copies on other machines, run this there too, and keep the one whose last "
         "log entry\n"
         "has the highest term, and of these the highest number.\n\n";
}

}  // namespace

void report_copies(const std::vector<LocalCopy>& copies, std::ostream& out) {
  std::vector<const LocalCopy*> usable;
  for (const LocalCopy& copy : copies) {
    describe(copy, out);
    if (!copy.error) usable.push_back(&copy);
  }
  if (usable.empty()) return;
  for (const LocalCopy* kept : usable) {
    out << "Keeping the copy of " << kept->id << " loses:\n";
    bool loses = false;
    for (const LocalCopy* other : usable)
      loses = (other != kept && describe_loss(*kept, *other, out)) || loses;
    if (const Index lost = count_lost_entries(*kept); lost != 0) {
      out << "  " << entries(lost) << " of its own that cannot be applied\n";
      loses = true;
    }
    auto faults = kept->further ? find_faults(*kept->further) : std::vector<std::string>();
    if (kept->has_changed_pages) faults.insert(faults.begin(), about_changed_pages("main"));
    if (kept->log.last.index == 0) {
      faults.insert(
          faults.begin(),
          "any writes that only its log had, which is missing; a continuous backup may "
          "be ahead of this copy or behind it, so restore it to another path and compare");
    }
    print_lines(faults, out);
    if (!loses && faults.empty()) out << "  nothing that another copy here has\n";
  }
  out << "\n";
  describe_absent(usable, out);
}

}  // namespace quorate
