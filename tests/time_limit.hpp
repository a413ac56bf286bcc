// Ends a program of tests when one test case takes too long, and names that case. Include it beside
// main().
#pragma once

#include <doctest/doctest.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstring>

namespace quorate {

class TestTimeLimit : public doctest::IReporter {
 public:
  explicit TestTimeLimit(const doctest::ContextOptions&) { std::signal(SIGALRM, end_program); }

  void test_case_start(const doctest::TestCaseData& test) override {
    running() = test.m_name;
    ::alarm(kLimitSeconds);
  }
  void test_case_end(const doctest::CurrentTestCaseStats&) override { ::alarm(0); }

  void report_query(const doctest::QueryData&) override {}
  void test_run_start() override {}
  void test_run_end(const doctest::TestRunStats&) override {}
  void test_case_reenter(const doctest::TestCaseData&) override {}
  void test_case_exception(const doctest::TestCaseException&) override {}
  void subcase_start(const doctest::SubcaseSignature&) override {}
  void subcase_end() override {}
  void log_assert(const doctest::AssertData&) override {}
  void log_message(const doctest::MessageData&) override {}
  void test_case_skipped(const doctest::TestCaseData&) override {}

 private:
  // Enough for a sanitizer on a busy machine.
  static constexpr unsigned kLimitSeconds = 600;

  static std::atomic<const char*>& running() {
    static std::atomic<const char*> name = "";
    return name;
  }

  static void end_program(int) {
    for (const char* text : {"\nThis test has passed its time limit: ", running().load(), "\n"})
        [[maybe_unused]]
      const auto written = ::write(STDERR_FILENO, text, std::strlen(text));
    ::_exit(1);
  }
};

DOCTEST_REGISTER_LISTENER("time_limit", 1, TestTimeLimit);

}  // namespace quorate
