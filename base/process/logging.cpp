#include "base/process/logging.hpp"

#include <spdlog/details/null_mutex.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <memory>
#include <streambuf>
#include <string_view>
#include <utility>

#include "base/json/json_writer.hpp"
#include "base/process/escaped_output.hpp"
#include "base/process/log_writer.hpp"

namespace quorate {
namespace {

constexpr const char* kTime = "%Y-%m-%dT%H:%M:%S.%eZ";
constexpr std::string_view kAuditLogger = "audit";
// In the order of spdlog's levels.
constexpr std::array<std::string_view, spdlog::level::n_levels> kLevelColors{
    "\033[37m",        "\033[36m",        "\033[32m", "\033[33m\033[1m",
    "\033[31m\033[1m", "\033[1m\033[41m", ""};

// Null until logging is set up.
LogWriter* log_writer = nullptr;

class JsonFormatter final : public spdlog::formatter {
 public:
  void format(const spdlog::details::log_msg& message, spdlog::memory_buf_t& line) override {
    line.append(std::string_view(R"({"time":")"));
    time_.format(message, line);
    const auto level = spdlog::level::to_string_view(message.level);
    std::string rest = R"(","level":")";
    rest.append(level.data(), level.size()).append(R"(","message":)");
    append_json_string(rest, {message.payload.data(), message.payload.size()});
    rest += "}\n";
    line.append(with_controls_escaped(rest));
  }

  std::unique_ptr<spdlog::formatter> clone() const override {
    return std::make_unique<JsonFormatter>();
  }

 private:
  spdlog::pattern_formatter time_{kTime, spdlog::pattern_time_type::utc, ""};
};

class EscapedMessage final : public spdlog::custom_flag_formatter {
 public:
  void format(const spdlog::details::log_msg& message, const std::tm& /*time*/,
              spdlog::memory_buf_t& line) override {
    line.append(with_controls_escaped({message.payload.data(), message.payload.size()}));
  }

  std::unique_ptr<spdlog::custom_flag_formatter> clone() const override {
    return std::make_unique<EscapedMessage>();
  }
};

std::unique_ptr<spdlog::formatter> text_formatter() {
  auto formatter = std::make_unique<spdlog::pattern_formatter>(spdlog::pattern_time_type::utc);
  formatter->add_flag<EscapedMessage>('v').set_pattern(std::string(kTime) + " %^%l%$ %v");
  return formatter;
}

// Thread-safe.
class LineFormat {
 public:
  explicit LineFormat(const std::string& format)
      : formatter_(format == "json" ? std::make_unique<JsonFormatter>() : text_formatter()),
        has_colors_(format != "json" && ::isatty(STDERR_FILENO) != 0 &&
                    spdlog::details::os::is_color_terminal()) {}

  std::string line_of(const spdlog::details::log_msg& message) {
    spdlog::memory_buf_t formatted;
    MutexLock lock(mutex_);
    formatter_->format(message, formatted);
    lock.unlock();
    std::string line(formatted.data(), formatted.size());
    if (has_colors_) {
      line.insert(message.color_range_end, "\033[m");
      line.insert(message.color_range_start, kLevelColors.at(message.level));
    }
    return line;
  }

 private:
  Mutex mutex_;
  const std::unique_ptr<spdlog::formatter> formatter_ GUARDED_BY(mutex_);
  const bool has_colors_;
};

// It has no lock, so that a line which waits holds up no other.
class WriterSink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
 public:
  explicit WriterSink(std::shared_ptr<LineFormat> format) : format_(std::move(format)) {}

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    const std::string_view logger(message.logger_name.data(), message.logger_name.size());
    log_writer->add(format_->line_of(message), logger == kAuditLogger);
  }
  void flush_() override {}

  const std::shared_ptr<LineFormat> format_;
};

// Passes whole lines on, so that they keep their place among those of the log.
class WriterBuffer final : public std::streambuf {
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    MutexLock lock(mutex_);
    begun_.append(text, static_cast<std::size_t>(size));
    if (!begun_.ends_with('\n')) return size;
    std::string line = std::exchange(begun_, {});
    lock.unlock();
    log_writer->add(std::move(line), false);
    return size;
  }

  Mutex mutex_;
  std::string begun_ GUARDED_BY(mutex_);
};

}  // namespace

void escape_default_log() {
  spdlog::set_formatter(text_formatter());
}

void set_up_logging(const std::string& level, const std::string& format) {
  const auto lines = std::make_shared<LineFormat>(format);
  log_writer = &LogWriter::start(STDERR_FILENO, [lines](std::uint64_t dropped) {
    const std::string text = "dropped " + std::to_string(dropped) +
                             " lines of this log, because standard error did not accept them";
    return lines->line_of({"", spdlog::level::warn, text});
  });
  std::atexit(flush_log);
  static auto* const errors = new WriterBuffer;
  redirect_errors(*errors);
  spdlog::set_default_logger(
      std::make_shared<spdlog::logger>("quorate", std::make_shared<WriterSink>(lines)));
  set_log_level(level);
}

void set_log_level(const std::string& level) {
  spdlog::set_level(spdlog::level::from_str(level));
}

std::shared_ptr<spdlog::logger> audit_logger() {
  return spdlog::default_logger()->clone(std::string(kAuditLogger));
}

void flush_log() {
  if (log_writer != nullptr) log_writer->flush();
}

void exit_at_once(int code) {
  flush_log();
  std::_Exit(code);
}

}  // namespace quorate
