#include "engines/sqlite/functions/repeatable.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include <algorithm>
#include <random>
#include <string>

namespace quorate {
namespace {

// In SQLite's time, which counts from noon on 24 November 4714 BC, in milliseconds.
constexpr sqlite3_int64 kYear1970 = 210'866'760'000'000;
constexpr double kMsPerDay = 86'400'000;

thread_local const Repetition* current = nullptr;
thread_local std::mt19937_64 numbers;

sqlite3_vfs* system_files() {
  static sqlite3_vfs* const found = sqlite3_vfs_find(nullptr);
  return found;
}

int read_clock(sqlite3_vfs*, sqlite3_int64* now) {
  if (current == nullptr) return system_files()->xCurrentTimeInt64(system_files(), now);
  *now = kYear1970 + current->clock_ms;
  return SQLITE_OK;
}

int read_clock_in_days(sqlite3_vfs* files, double* now) {
  sqlite3_int64 ms = 0;
  const int code = read_clock(files, &ms);
  *now = static_cast<double>(ms) / kMsPerDay;
  return code;
}

void fill(char* bytes, int size) {
  if (current == nullptr) return sqlite3_randomness(size, bytes);
  std::generate_n(bytes, size, [] { return static_cast<char>(numbers()); });
}

// Like SQLite's own, never the one number that has no absolute value.
void random(sqlite3_context* call, int, sqlite3_value**) {
  sqlite3_int64 number = 0;
  fill(reinterpret_cast<char*>(&number), sizeof(number));
  sqlite3_result_int64(call, number < 0 ? -(number & INT64_MAX) : number);
}

void random_blob(sqlite3_context* call, int, sqlite3_value** arguments) {
  const sqlite3_int64 size = std::max<sqlite3_int64>(sqlite3_value_int64(arguments[0]), 1);
  const int longest =
      sqlite3_limit(sqlite3_context_db_handle(call), SQLITE_LIMIT_LENGTH, -1 /* asks */);
  if (size > longest) return sqlite3_result_error_toobig(call);
  std::string bytes(static_cast<std::size_t>(size), '\0');
  fill(bytes.data(), static_cast<int>(size));
  sqlite3_result_blob64(call, bytes.data(), bytes.size(), SQLITE_TRANSIENT);
}

}  // namespace

void install_repeatable_clock() {
  static sqlite3_vfs files = *system_files();
  files.zName = "repeatable";
  files.pNext = nullptr;
  files.xCurrentTime = read_clock_in_days;
  files.xCurrentTimeInt64 = read_clock;
  sqlite3_vfs_register(&files, 1);
}

void install_repeatable_functions(sqlite3* database) {
  const auto install = [database](const char* name, int arguments, auto function) {
    const int code =
        sqlite3_create_function_v2(database, name, arguments, SQLITE_UTF8 | SQLITE_INNOCUOUS,
                                   nullptr, function, nullptr, nullptr, nullptr);
    if (code != SQLITE_OK) throw SQLite::Exception(database, code);
  };
  install("random", 0, random);
  install("randomblob", 1, random_blob);
}

RepeatableRun::RepeatableRun(const std::optional<Repetition>& repetition) {
  if (!repetition) return;
  current = &*repetition;
  numbers.seed(repetition->seed);
}

RepeatableRun::~RepeatableRun() {
  current = nullptr;
}

}  // namespace quorate
