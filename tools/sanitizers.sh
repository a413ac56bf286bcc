# shellcheck shell=bash
# Runs the Python tests of mounts and volumes under a sanitizer. It watches the commands `mount`, `run` and `volume`,
# while the nodes are those of the preset `release`: see tests/sanitizers/main.cpp. It is a part of test.sh.

# has_sanitized_python_tests PRESET GROUP...: whether any of these groups has.
has_sanitized_python_tests() { [[ $1 != release && " ${*:2} " =~ \ (mount|volume)\  ]]; }

# prepare_sanitized_python_tests PRESET
prepare_sanitized_python_tests() {
  setup
  build release quorate
  build "$1" quorate-fuse
}

# use_sanitized_binary PRESET: for the runs of pytest that follow, each of which includes the negative controls.
use_sanitized_binary() {
  export QUORATE_BINARY=$PWD/build/$1/fuse/quorate
  export PYTEST_ADDOPTS="-p tests.sanitizers.plugin tests/sanitizers ${PYTEST_ADDOPTS:-}"
}
