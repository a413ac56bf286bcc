#include "common/process/logging.hpp"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>

#include <memory>
#include <string_view>
#include <utility>

#include "common/json/json_writer.hpp"
#include "common/process/escaped_output.hpp"

namespace quorate {
namespace {

constexpr const char* kTime = "%Y-%m-%dT%H:%M:%S.%eZ";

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

}  // namespace

void escape_default_log() {
  spdlog::set_formatter(text_formatter());
}

void set_up_logging(const std::string& level, const std::string& format) {
  auto logger = spdlog::stderr_color_mt("quorate");
  if (format == "json") {
    logger->set_formatter(std::make_unique<JsonFormatter>());
  } else {
    logger->set_formatter(text_formatter());
  }
  logger->flush_on(spdlog::level::warn);
  spdlog::set_default_logger(std::move(logger));
  set_log_level(level);
}

void set_log_level(const std::string& level) {
  spdlog::set_level(spdlog::level::from_str(level));
}

}  // namespace quorate
