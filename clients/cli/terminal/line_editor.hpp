// Reads lines from a terminal, with history and completion (libedit).
#pragma once

#include <histedit.h>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

class LineEditor {
 public:
  // Returns what the word at the end of the text may become.
  using Complete = std::function<std::vector<std::string>(std::string_view text)>;

  // The file keeps the history. Empty: none is kept.
  LineEditor(std::string history_file, Complete complete);
  ~LineEditor();
  LineEditor(const LineEditor&) = delete;
  LineEditor& operator=(const LineEditor&) = delete;

  // Returns the line without its end. nullopt: the user pressed Ctrl-D or, if the handler of SIGINT
  // has set `is_interrupted`, Ctrl-C.
  std::optional<std::string> read(const std::string& prompt, std::atomic<bool>& is_interrupted);
  // Asks until the user says yes or no. Ctrl-C, Ctrl-D and an empty line mean no.
  bool confirm(const std::string& question, std::atomic<bool>& is_interrupted);

 private:
  struct Close {
    void operator()(EditLine* editor) const { el_end(editor); }
    void operator()(History* history) const { history_end(history); }
  };
  static char* prompt_of(EditLine* editor);
  static int read_character(EditLine* editor, wchar_t* character);
  static unsigned char complete_in(EditLine* editor, int key);
  unsigned char complete();
  // With SIGINT and SIGTSTP blocked.
  std::optional<std::string> read_blocked(const std::string& prompt);

  const std::string history_file_;
  const Complete complete_;
  std::string prompt_;
  // Answers stay out of the history.
  bool is_asking_ = false;
  std::unique_ptr<History, Close> history_;
  std::unique_ptr<EditLine, Close> editor_;
};

}  // namespace quorate
