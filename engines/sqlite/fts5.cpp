#include "engines/sqlite/fts5.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include <memory>

#include "engines/sqlite/bounded_snippet.hpp"

namespace quorate {
namespace {

// Null if SQLite was built without FTS5.
fts5_api* find_fts5(sqlite3* database) {
  sqlite3_stmt* statement = nullptr;
  if (sqlite3_prepare_v2(database, "SELECT fts5(?1)", -1, &statement, nullptr) != SQLITE_OK)
    return nullptr;
  fts5_api* api = nullptr;
  sqlite3_bind_pointer(statement, 1, static_cast<void*>(&api), "fts5_api_ptr", nullptr);
  sqlite3_step(statement);
  sqlite3_finalize(statement);
  return api;
}

struct Tokenizer {
  fts5_tokenizer functions{};
  void* context = nullptr;
};

int create_tokenizer(void* original, const char** arguments, int count, Fts5Tokenizer** created) {
  // SQLite would read a value for the last option, even if there is none.
  if (count % 2 != 0) return SQLITE_ERROR;
  const auto& [functions, context] = *static_cast<const Tokenizer*>(original);
  return functions.xCreate(context, arguments, count, created);
}

// SQLite before 3.44 crashes if a table with the tokenizer "trigram" is searched with LIKE or GLOB
// for fewer than three characters, and has to meet another condition too. It uses the index for
// LIKE and GLOB only with its own tokenizer, so this registers one that merely calls it.
int keep_patterns_off_index(fts5_api& fts5) {
  constexpr int kMendedVersion = 3'044'000;
  constexpr const char* kName = "trigram";
  if (sqlite3_libversion_number() >= kMendedVersion) return SQLITE_OK;
  auto original = std::make_unique<Tokenizer>();
  if (fts5.xFindTokenizer(&fts5, kName, &original->context, &original->functions) != SQLITE_OK)
    return SQLITE_OK;  // Older versions have none.
  fts5_tokenizer calling = original->functions;
  calling.xCreate = create_tokenizer;
  const auto destroy = [](void* tokenizer) { delete static_cast<Tokenizer*>(tokenizer); };
  const int code = fts5.xCreateTokenizer(&fts5, kName, original.get(), &calling, destroy);
  if (code == SQLITE_OK) static_cast<void>(original.release());
  return code;
}

}  // namespace

void make_fts5_safe(sqlite3* database, RequestGuard& guard) {
  fts5_api* const fts5 = find_fts5(database);
  if (fts5 == nullptr) return;
  int code = fts5->xCreateFunction(fts5, "snippet", &guard, bounded_snippet, nullptr);
  if (code == SQLITE_OK) code = keep_patterns_off_index(*fts5);
  if (code != SQLITE_OK) throw SQLite::Exception(database, code);
}

}  // namespace quorate
