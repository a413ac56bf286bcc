#!/usr/bin/env bash
# usage: tools/plain_build.sh [--test]
#
# Builds and installs with g++ and without our presets, in build/gcc. Only --test optimises, and runs the tests.
set -euo pipefail

directory=build/gcc
options=(-DCMAKE_{C,CXX}_COMPILER_LAUNCHER=ccache)
if [[ ${1:-} == --test ]]; then directory+=-optimised; else options+=(-DCMAKE_BUILD_TYPE=None); fi

CC=gcc CXX=g++ cmake -S . -B "$directory" --log-level=WARNING "${options[@]}"
cmake --build "$directory" --parallel "$(nproc)"
cmake --install "$directory" --prefix "$directory/installed"
"$directory/installed/bin/quorate" --version
[[ ${1:-} != --test ]] || ctest --test-dir "$directory" --output-on-failure --no-tests=error
