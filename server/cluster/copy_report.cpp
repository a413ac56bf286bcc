#include "server/cluster/copy_report.hpp"

#include <algorithm>
#include <ostream>
#include <set>

#include "engines/sqlite/read/database_inspection.hpp"

namespace quorate {
namespace {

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

void describe_log(const LocalCopy& copy, std::ostream& out) {
  const RescuedLog& log = copy.log;
  out << "  log: last entry " << log.last.index << " of term " << log.last.term;
  if (!log.entries.empty()) {
    out << "; " << entries(log.entries.size())
        << " not in the database yet, perhaps acknowledged: applied if you keep this copy";
  }
  if (!log.damage.empty()) out << "\n  log damaged: " << log.damage;
  if (const Index lost = log.lost_after(copy.meta.applied.index); lost != 0)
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
      << "  database: no damage found; applied up to entry " << copy.meta.applied.index
      << " of term " << copy.meta.applied.term << "\n";
  describe_log(copy, out);
  if (!copy.quarantine.empty()) out << "  the node did not trust it: " << copy.quarantine << "\n";
  out << "  schema " << to_string(copy.content.schema) << "\n";
  for (const auto& [name, table] : copy.content.tables) {
    out << "  " << name_of(name) << ": " << count_of(table.rows, "row", "rows") << ", digest "
        << to_string(table.digest) << "\n";
  }
  out << "\n";
}

bool is_same_table(const LocalCopy& one, const LocalCopy& other, const std::string& table) {
  const auto mine = one.content.tables.find(table);
  const auto theirs = other.content.tables.find(table);
  if (mine == one.content.tables.end() || theirs == other.content.tables.end())
    return mine == one.content.tables.end() && theirs == other.content.tables.end();
  return mine->second == theirs->second;
}

// Describes what `other` has and `kept` lacks. Returns false if there is nothing.
bool describe_loss(const LocalCopy& kept, const LocalCopy& other, std::ostream& out) {
  bool loses = false;
  const auto line = [&](const std::string& text) {
    out << "  " << text << "\n";
    loses = true;
  };
  if (other.end() > kept.end())
    line(entries(other.end() - kept.end()) + " that only " + other.id + " has");
  if (other.content.schema != kept.content.schema)
    line("the schema of " + other.id + ", which differs");
  for (const auto& [table, digest] : other.content.tables) {
    if (is_same_table(kept, other, table)) continue;
    const auto rows = count_missing_rows(kept.node.database, other.node.database, table);
    const std::string of = " of table " + name_of(table) + " as " + other.id + " has ";
    if (!rows) {
      line("rows" + of + "them, which cannot be counted: " + rows.error().message);
    } else if (*rows != 0) {
      line(count_of(*rows, "row", "rows") + of + (*rows == 1 ? "it" : "them"));
    }
  }
  return loses;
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
    if (const Index lost = kept->log.lost_after(kept->meta.applied.index); lost != 0) {
      out << "  " << entries(lost) << " of its own that cannot be applied\n";
      loses = true;
    }
    if (!loses) out << "  nothing that another copy here has\n";
  }
  out << "\n";
  describe_absent(usable, out);
}

}  // namespace quorate
