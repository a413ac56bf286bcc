// Like the server, prepares the engines first. Some tests use SQLite without an engine.
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include "engines/registry.hpp"
#include "tests/time_limit.hpp"

int main(int argc, char** argv) {
  quorate::prepare_engines();
  return doctest::Context(argc, argv).run();
}
