#include "engines/sqlite/fts5.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include <memory>
#include <string_view>

#include "engines/sqlite/bounded_snippet.hpp"
#include "engines/sqlite/request_limits.hpp"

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

// The tokenizers of earlier versions are all wrapped, those of later ones only if they are
// recursive.
constexpr int kMendedVersion = 3'044'000;
// "porter" takes another tokenizer, which may be "porter" again.
constexpr int kMaxArguments = 64;
// Earlier versions nest each NOT of a query one level deeper, until the stack overflows.
constexpr std::size_t kMaxPhrases = 10'000;

// One of SQLite's own tokenizers.
struct Original {
  std::string_view name;
  RequestGuard& guard;
  fts5_tokenizer functions{};
  void* context = nullptr;
};

struct Wrapped {
  const Original& original;
  Fts5Tokenizer* tokenizer = nullptr;
};

int create_tokenizer(void* context, const char** arguments, int count, Fts5Tokenizer** created) {
  const Original& original = *static_cast<const Original*>(context);
  // "trigram" would read a value for its last option, even if there is none.
  if (count > kMaxArguments || (original.name == "trigram" && count % 2 != 0)) return SQLITE_ERROR;
  auto wrapped = std::make_unique<Wrapped>(original);
  const int code =
      original.functions.xCreate(original.context, arguments, count, &wrapped->tokenizer);
  if (code == SQLITE_OK) *created = reinterpret_cast<Fts5Tokenizer*>(wrapped.release());
  return code;
}

void delete_tokenizer(Fts5Tokenizer* tokenizer) {
  const std::unique_ptr<Wrapped> wrapped(reinterpret_cast<Wrapped*>(tokenizer));
  wrapped->original.functions.xDelete(wrapped->tokenizer);
}

int tokenize(Fts5Tokenizer* tokenizer, void* context, int flags, const char* text, int size,
             int (*take)(void*, int, const char*, int, int, int)) {
  const auto& [original, own] = *reinterpret_cast<const Wrapped*>(tokenizer);
  RequestGuard& guard = original.guard;
  if ((flags & FTS5_TOKENIZE_QUERY) != 0 && ++guard.phrases > kMaxPhrases) {
    guard.stop(ErrorCode::limit_exceeded, "The full-text query has too many phrases.");
    return SQLITE_TOOBIG;
  }
  return original.functions.xTokenize(own, context, flags, text, size, take);
}

// Wrapping "trigram" has another effect. SQLite before 3.44 crashes if a table with it is searched
// with LIKE or GLOB for fewer than three characters, and has to meet another condition too. But it
// uses the index for LIKE and GLOB only with its own tokenizer.
int wrap_tokenizer(fts5_api& fts5, const char* name, RequestGuard& guard) {
  auto original = std::make_unique<Original>(name, guard);
  if (fts5.xFindTokenizer(&fts5, name, &original->context, &original->functions) != SQLITE_OK)
    return SQLITE_OK;  // Older versions have fewer.
  fts5_tokenizer wrapping{
      .xCreate = create_tokenizer, .xDelete = delete_tokenizer, .xTokenize = tokenize};
  const auto destroy = [](void* context) { delete static_cast<Original*>(context); };
  const int code = fts5.xCreateTokenizer(&fts5, name, original.get(), &wrapping, destroy);
  if (code == SQLITE_OK) static_cast<void>(original.release());
  return code;
}

// A table that names no tokenizer gets the first one that was registered, and no function changes
// that. So this writes to FTS5's own state, which begins like this in all versions before
// kMendedVersion.
void use_newest_by_default(sqlite3* database, fts5_api& fts5) {
  struct State {
    fts5_api api;
    sqlite3* database;
    sqlite3_int64 next_id;
    void* functions;
    void* newest_tokenizer;
    void* default_tokenizer;
  };
  auto& state = reinterpret_cast<State&>(fts5);
  if (state.database == database) state.default_tokenizer = state.newest_tokenizer;
}

}  // namespace

void make_fts5_safe(sqlite3* database, RequestGuard& guard) {
  fts5_api* const fts5 = find_fts5(database);
  if (fts5 == nullptr) return;
  int code = fts5->xCreateFunction(fts5, "snippet", &guard, bounded_snippet, nullptr);
  if (code == SQLITE_OK) code = wrap_tokenizer(*fts5, "porter", guard);
  if (sqlite3_libversion_number() < kMendedVersion) {
    for (const char* name : {"ascii", "trigram", "unicode61"}) {
      if (code == SQLITE_OK) code = wrap_tokenizer(*fts5, name, guard);
    }
    if (code == SQLITE_OK) use_newest_by_default(database, *fts5);
  }
  if (code != SQLITE_OK) throw SQLite::Exception(database, code);
}

}  // namespace quorate
