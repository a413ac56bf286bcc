#include "clients/cli/terminal/line_editor.hpp"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cwchar>
#include <iostream>
#include <utility>

#include "base/util/ascii.hpp"
#include "clients/cli/terminal/terminal.hpp"
#include "clients/cli/terminal/text_table.hpp"

namespace quorate {
namespace {

constexpr int kKeptLines = 2'000;
constexpr std::size_t kMostShown = 100;
// Nobody types this fast.
constexpr int kPastingMs = 5;

// Set by Ctrl-Z.
volatile std::sig_atomic_t must_suspend = 0;

bool is_pasting() {
  pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
  return ::poll(&input, 1, kPastingMs) > 0;
}

// Gives the terminal back as it was, until the process is continued.
void suspend(EditLine* editor) {
  must_suspend = 0;
  el_set(editor, EL_PREP_TERM, 0);
  const auto handler = std::signal(SIGTSTP, SIG_DFL);
  // The signal is blocked, so it arrives in ppoll().
  std::raise(SIGTSTP);
  sigset_t none;
  sigemptyset(&none);
  const timespec at_once{};
  ::ppoll(nullptr, 0, &at_once, &none);
  std::signal(SIGTSTP, handler);
  el_set(editor, EL_PREP_TERM, 1);
  el_set(editor, EL_REFRESH);
  std::cout << std::flush;
}

// Returns how many characters all of them begin with, whatever their case.
std::size_t common_length(const std::vector<std::string>& texts) {
  std::size_t length = texts.front().size();
  for (const std::string& text : texts) {
    const auto differ = std::ranges::mismatch(texts.front(), text, {}, lower_char, lower_char);
    length = std::min(length, static_cast<std::size_t>(differ.in1 - texts.front().begin()));
  }
  return length;
}

void print_in_columns(const std::vector<std::string>& texts) {
  std::size_t widest = 0;
  for (const std::string& text : texts) widest = std::max(widest, width_of(text) + 2);
  const std::size_t columns = std::max<std::size_t>(1, terminal_width() / widest);
  std::cout << "\n";
  for (std::size_t i = 0; i < std::min(texts.size(), kMostShown); ++i) {
    std::cout << on_one_line(texts[i]) << std::string(widest - width_of(texts[i]), ' ');
    if ((i + 1) % columns == 0 || i + 1 == std::min(texts.size(), kMostShown)) std::cout << "\n";
  }
  std::cout << std::flush;
}

}  // namespace

LineEditor::LineEditor(std::string history_file, Complete complete)
    : history_file_(std::move(history_file)),
      complete_(std::move(complete)),
      history_(history_init()),
      editor_(el_init("quorate", stdin, stdout, stderr)) {
  HistEvent event;
  history(history_.get(), &event, H_SETSIZE, kKeptLines);
  history(history_.get(), &event, H_SETUNIQUE, 1);
  if (!history_file_.empty()) history(history_.get(), &event, H_LOAD, history_file_.c_str());
  el_set(editor_.get(), EL_CLIENTDATA, this);
  el_set(editor_.get(), EL_PROMPT, prompt_of);
  el_set(editor_.get(), EL_EDITOR, "emacs");
  el_wset(editor_.get(), EL_GETCFN, read_character);
  el_set(editor_.get(), EL_HIST, history, history_.get());
  el_set(editor_.get(), EL_ADDFN, "complete", "Complete the word", complete_in);
  el_set(editor_.get(), EL_BIND, "^I", "complete", nullptr);
  el_set(editor_.get(), EL_BIND, "^R", "em-inc-search-prev", nullptr);
  // Keys together with Ctrl, Alt or Shift. Unknown to libedit, they would leave characters such as
  // a semicolon in the line.
  constexpr std::array<std::pair<char, const char*>, 6> kKeys{{{'D', "ed-prev-word"},
                                                               {'C', "em-next-word"},
                                                               {'A', "ed-prev-history"},
                                                               {'B', "ed-next-history"},
                                                               {'H', "ed-move-to-beg"},
                                                               {'F', "ed-move-to-end"}}};
  for (char modifier = '2'; modifier <= '8'; ++modifier) {
    for (const auto& [key, command] : kKeys) {
      const std::string sequence = std::string("\\e[1;") + modifier + key;
      el_set(editor_.get(), EL_BIND, sequence.c_str(), command, nullptr);
    }
  }
}

LineEditor::~LineEditor() {
  if (history_file_.empty()) return;
  // SQL may hold secrets.
  const mode_t former = ::umask(0077);
  HistEvent event;
  history(history_.get(), &event, H_SAVE, history_file_.c_str());
  ::umask(former);
}

char* LineEditor::prompt_of(EditLine* editor) {
  LineEditor* self = nullptr;
  el_get(editor, EL_CLIENTDATA, &self);
  return self->prompt_.data();
}

unsigned char LineEditor::complete_in(EditLine* editor, int) {
  LineEditor* self = nullptr;
  el_get(editor, EL_CLIENTDATA, &self);
  return self->complete();
}

unsigned char LineEditor::complete() {
  if (is_pasting()) {
    el_insertstr(editor_.get(), "\t");
    return CC_REFRESH;
  }
  const LineInfo* const line = el_line(editor_.get());
  const std::string_view text(line->buffer, static_cast<std::size_t>(line->cursor - line->buffer));
  const std::vector<std::string> found = complete_(text);
  if (found.empty()) return CC_ERROR;
  // What is there already is the end of the text and the beginning of each candidate.
  const std::string& first = found.front();
  const std::size_t length = common_length(found);
  std::size_t typed = std::min(text.size(), length);
  const auto is_there = [&] {
    return std::ranges::equal(text.substr(text.size() - typed),
                              std::string_view(first).substr(0, typed), {}, lower_char, lower_char);
  };
  while (typed != 0 && !is_there()) --typed;
  std::string rest = first.substr(typed, length - typed);
  if (found.size() == 1) rest += ' ';
  if (!rest.empty()) {
    el_insertstr(editor_.get(), rest.c_str());
    return CC_REFRESH;
  }
  print_in_columns(found);
  return CC_REDISPLAY;
}

// SIGINT and SIGTSTP are blocked except while this waits. Otherwise they could come just before,
// and not be noticed.
int LineEditor::read_character(EditLine* editor, wchar_t* character) {
  std::mbstate_t state{};
  while (true) {
    pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    sigset_t none;
    sigemptyset(&none);
    if (::ppoll(&input, 1, nullptr, &none) < 0) {
      if (must_suspend == 0) return -1;
      suspend(editor);
      continue;
    }
    char byte = 0;
    if (::read(STDIN_FILENO, &byte, 1) != 1) return 0;
    const std::size_t used = std::mbrtowc(character, &byte, 1, &state);
    constexpr auto kIncomplete = static_cast<std::size_t>(-2);
    if (used == kIncomplete) continue;
    if (used > 1) *character = L'?';
    return 1;
  }
}

std::optional<std::string> LineEditor::read(const std::string& prompt,
                                            std::atomic<bool>& is_interrupted) {
  sigset_t interrupt;
  sigset_t former;
  sigemptyset(&interrupt);
  sigaddset(&interrupt, SIGINT);
  sigaddset(&interrupt, SIGTSTP);
  pthread_sigmask(SIG_BLOCK, &interrupt, &former);
  const auto handler = std::signal(SIGTSTP, [](int) { must_suspend = 1; });
  is_interrupted = false;
  std::optional<std::string> line = read_blocked(prompt);
  std::signal(SIGTSTP, handler);
  pthread_sigmask(SIG_SETMASK, &former, nullptr);
  return line;
}

bool LineEditor::confirm(const std::string& question, std::atomic<bool>& is_interrupted) {
  while (true) {
    is_asking_ = true;
    const std::optional<std::string> line = read(question + " [y/N] ", is_interrupted);
    is_asking_ = false;
    if (!line) std::cout << "\n";
    const std::string answer = to_lower(trim_blanks(line.value_or("")));
    if (answer == "y" || answer == "yes") return true;
    if (answer.empty() || answer == "n" || answer == "no") return false;
  }
}

std::optional<std::string> LineEditor::read_blocked(const std::string& prompt) {
  prompt_ = prompt;
  // libedit would print the prompt first. A Ctrl-D that comes in between would be lost.
  el_set(editor_.get(), EL_PREP_TERM, 1);
  int count = 0;
  const char* const text = el_gets(editor_.get(), &count);
  if (text == nullptr || count <= 0) return std::nullopt;
  std::string line(text, static_cast<std::size_t>(count));
  if (line.ends_with('\n')) line.pop_back();
  HistEvent event;
  if (!is_asking_ && line.find_first_not_of(" \t") != std::string::npos)
    history(history_.get(), &event, H_ENTER, line.c_str());
  return line;
}

}  // namespace quorate
