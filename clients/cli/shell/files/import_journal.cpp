#include "clients/cli/shell/files/import_journal.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>
#include <utility>

namespace quorate {
namespace {

// Each state is padded to one sector, so that a single write replaces it.
constexpr std::size_t kStateBytes = 512;

std::filesystem::path state_directory() {
  const char* const state = std::getenv("XDG_STATE_HOME");
  if (state != nullptr && *state != '\0') return std::filesystem::path(state) / "quorate";
  const char* const home = std::getenv("HOME");
  return home == nullptr ? "" : std::filesystem::path(home) / ".local/state/quorate";
}

}  // namespace

ImportJournal::ImportJournal(const Digest& identity) {
  const std::filesystem::path directory = state_directory();
  if (directory.empty()) return;
  std::error_code ignored;
  std::filesystem::create_directories(directory, ignored);
  path_ = directory / ("import-" + to_string(identity));
  file_ = ::open(path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (file_ >= 0 && ::flock(file_, LOCK_EX | LOCK_NB) != 0) ::close(std::exchange(file_, -1));
}

ImportJournal::~ImportJournal() {
  if (!load()) remove();
  if (is_kept()) ::close(file_);
}

std::optional<ImportState> ImportJournal::load() const {
  std::string text(kStateBytes, ' ');
  if (!is_kept() || ::pread(file_, text.data(), text.size(), 0) <= 0) return std::nullopt;
  ImportState state;
  std::int64_t table_rows = 0;
  std::string committed;
  std::string sent;
  if (!(std::istringstream(text) >> state.key >> table_rows >> state.inserted >>
        state.committed.rows >> committed >> state.sent.rows >> sent))
    return std::nullopt;
  if (table_rows >= 0) state.table_rows = table_rows;
  state.committed.digest = parse_digest(committed);
  state.sent.digest = parse_digest(sent);
  return state;
}

void ImportJournal::save(const ImportState& state) {
  if (!is_kept()) return;
  std::ostringstream out;
  out << state.key << ' ' << (state.table_rows ? std::to_string(*state.table_rows) : "-1") << ' '
      << state.inserted;
  for (const ImportPrefix& prefix : {state.committed, state.sent})
    out << ' ' << prefix.rows << ' ' << to_string(prefix.digest);
  std::string text = out.str();
  text.resize(kStateBytes, ' ');
  if (std::cmp_not_equal(::pwrite(file_, text.data(), text.size(), 0), text.size())) remove();
}

void ImportJournal::remove() {
  if (!is_kept()) return;
  ::unlink(path_.c_str());
  ::close(std::exchange(file_, -1));
}

}  // namespace quorate
