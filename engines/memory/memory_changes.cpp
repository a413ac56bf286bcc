#include "engines/memory/memory_changes.hpp"

#include <algorithm>
#include <utility>

#include "base/util/ascii.hpp"
#include "engines/memory/parser.hpp"

namespace quorate {
namespace {

// Of a digest as text.
constexpr std::size_t kDigestBytes = 32;

// Appends records to a string. The values of a row record follow it, see bytes().
class ChangesWriter {
 public:
  void begin(ChangeKind kind) { bytes_ += static_cast<char>(kind); }
  void begin(ChangeKind kind, std::uint64_t former) {
    begin(kind);
    bytes_.append(reinterpret_cast<const char*>(&former), sizeof(former));
  }
  void begin(ChangeKind kind, std::string_view text) {
    begin(kind);
    add(text.size());
    bytes_ += text;
  }
  void add(std::uint64_t number) { value_bytes::put_number(bytes_, number); }
  std::string& bytes() { return bytes_; }

 private:
  std::string bytes_;
};

std::uint64_t hash_of(const Row& row) {
  std::string bytes;
  for (const Value& value : row) value_bytes::put(bytes, value);
  return std::max<std::uint64_t>(digest_of(bytes).low, 1);
}

// Writes the schema changes, which must precede all rows: drops tables that are gone or redefined,
// and creates new ones. Marks all rows of the new ones as touched.
void write_definitions(const MemoryContent& before, const MemoryContent& after,
                       TouchedRows& touched, ChangesWriter& out) {
  before.tables.for_each([&](const std::string& name, const MemoryTable& table) {
    const MemoryTable* now = after.tables.find(name);
    if (now == nullptr || now->definition != table.definition)
      out.begin(ChangeKind::definition, "DROP TABLE " + table.definition->name);
    return true;
  });
  after.tables.for_each([&](const std::string& name, const MemoryTable& table) {
    const MemoryTable* former = before.tables.find(name);
    if (former != nullptr && former->definition == table.definition) return true;
    out.begin(ChangeKind::definition, table.definition->sql);
    std::set<std::int64_t>& rows = touched[name];
    rows.clear();
    table.rows.for_each([&](std::int64_t id, const MemoryTable::SharedRow&) {
      rows.insert(id);
      return true;
    });
    return true;
  });
}

void write_row(const MemoryTable::SharedRow* former, const MemoryTable::SharedRow* now,
               std::int64_t id, ChangesWriter& out) {
  if (former == nullptr && now == nullptr) return;
  if (now == nullptr) {
    out.begin(ChangeKind::remove, hash_of(**former));
  } else if (former == nullptr) {
    out.begin(ChangeKind::insert);
  } else {
    std::uint64_t changed = 0;
    for (std::size_t i = 0; i < (*now)->size(); ++i)
      if ((**former)[i] != (**now)[i]) changed |= std::uint64_t{1} << std::min<std::size_t>(i, 63);
    out.begin(ChangeKind::replace, hash_of(**former));
    out.add(changed);
  }
  value_bytes::put(out.bytes(), id);
  if (now == nullptr) return;
  for (const Value& value : **now) value_bytes::put(out.bytes(), value);
}

}  // namespace

void ChangedContent::note(std::string_view part) {
  if (part.empty()) return;
  changes.add_blob(part);
  has_changes = true;
}

MemoryContent ChangedContent::finish() {
  if (has_changes) content.meta->digest = chain(content.meta->digest, changes.finish());
  return std::move(content);
}

ChangesPart write_changes(const MemoryContent& before, const MemoryContent& after,
                          TouchedRows& touched, std::size_t max_bytes) {
  ChangesWriter out;
  const auto part = [&](bool is_last) -> ChangesPart {
    return {.bytes = out.bytes().empty() ? "" : to_string(before.meta->digest) + out.bytes(),
            .is_last = is_last};
  };
  // Marks the definitions as written. No table has this name.
  constexpr const char* kDefinitionsAreWritten = "";
  if (!touched.contains(kDefinitionsAreWritten)) write_definitions(before, after, touched, out);
  touched.try_emplace(kDefinitionsAreWritten);
  for (auto& [name, rows] : touched) {
    const MemoryTable* now = after.tables.find(name);
    if (rows.empty() || now == nullptr) continue;
    const MemoryTable* former = before.tables.find(name);
    const bool is_new = former == nullptr || former->definition != now->definition;
    bool is_named = false;
    while (!rows.empty()) {
      if (out.bytes().size() >= max_bytes) return part(false);
      if (!std::exchange(is_named, true)) {
        out.begin(ChangeKind::table, now->definition->name);
        out.add(1);
        out.add(now->definition->columns.size());
      }
      const std::int64_t id = *rows.begin();
      rows.erase(rows.begin());
      const auto* former_row = is_new ? nullptr : former->rows.find(id);
      const auto* row = now->rows.find(id);
      const bool is_same = former_row != nullptr && row != nullptr && *former_row == *row;
      if (!is_same) write_row(former_row, row, id, out);
    }
  }
  return part(true);
}

namespace {

Result<void> define(MemoryContent& content, std::string_view sql) {
  const auto parsed = parse_statement(std::string(sql));
  if (!parsed) return fail(parsed);
  if (const auto* drop = std::get_if<DropTable>(&parsed->statement)) {
    content.tables.erase(to_lower(drop->table));
    return {};
  }
  const auto* create = std::get_if<CreateTable>(&parsed->statement);
  if (create == nullptr) return fail(ErrorCode::corrupt, "A log entry defines something unknown.");
  MemoryTable table;
  table.definition = std::make_shared<const TableDefinition>(create->definition);
  table.unique.resize(create->definition.columns.size());
  content.tables.set(to_lower(create->definition.name), std::move(table));
  return {};
}

// Returns true if the local row is what the leader had before the change.
bool is_as_expected(const MemoryTable::SharedRow* there, const Change& change) {
  if (change.kind == ChangeKind::insert) return there == nullptr;
  return there != nullptr && hash_of(**there) == change.former;
}

}  // namespace

Result<void> check_made_for(const MemoryContent& content, std::string_view changes) {
  if (changes.empty() || changes.starts_with(to_string(content.meta->digest))) return {};
  return fail(ErrorCode::corrupt, "The changes were made for other content.");
}

Result<void> apply_changes(const MemoryContent& before, MemoryContent& content,
                           std::string_view changes, bool& corrupt) {
  ChangesReader reader(changes.substr(std::min(kDigestBytes, changes.size())));
  TouchedRows touched;
  while (reader.next()) {
    const Change& change = reader.change();
    if (change.kind == ChangeKind::definition) {
      if (auto defined = define(content, change.text); !defined) return defined;
      continue;
    }
    const std::string name = to_lower(change.text);
    const MemoryTable* found = content.tables.find(name);
    if (found == nullptr) return fail(ErrorCode::corrupt, "There is no table " + name + " here.");
    if (change.kind == ChangeKind::table) continue;
    MemoryTable table = *found;
    TableWriter writer(table, touched);
    const std::int64_t id = std::get<std::int64_t>(change.key.at(0));
    // An earlier record may have displaced the row by taking one of its unique values.
    const MemoryTable* former = before.tables.find(name);
    const bool is_new = former == nullptr || former->definition != table.definition;
    if (!is_as_expected(is_new ? nullptr : former->rows.find(id), change)) {
      return fail(ErrorCode::corrupt, "The row " + std::to_string(id) + " of the table " +
                                          table.definition->name + " is not as on the leader.");
    }
    if (change.kind == ChangeKind::remove) {
      if (table.rows.find(id) != nullptr) writer.remove(id);
    } else {
      Row row;
      std::ranges::transform(change.row, std::back_inserter(row), to_value);
      if (change.kind == ChangeKind::insert && !row.empty() && std::exchange(corrupt, false))
        row.back() = std::string("corrupted");
      writer.overwrite(id, std::move(row));
    }
    content.tables.set(name, std::move(table));
  }
  if (reader.failed()) return fail(ErrorCode::corrupt, "The changes of a log entry are damaged.");
  return {};
}

}  // namespace quorate
