# shellcheck shell=bash
# Checks and formats the sources.
source tools/build.sh

# The compiler's settings for malloc save a quarter of clang-tidy's time.
GLIBC_TUNABLES=$(sed -n 's/.*"GLIBC_TUNABLES": "\(.*\)".*/\1/p' CMakePresets.json)
export GLIBC_TUNABLES

cpp_files() { git ls-files '*.cpp' '*.hpp'; }

check_file_names() {
  local file bad=0
  while read -r file; do
    if [[ ! ${file##*/} =~ ^[a-z0-9_]+\.[a-z]+$ ]]; then
      echo "$file: file names are snake_case"
      bad=1
    fi
  done < <(git ls-files '*.cpp' '*.hpp' '*.py')
  return "$bad"
}

# The compiler does not check what the standard's mutexes guard.
check_locks() {
  local unchecked='std::(\w*mutex|lock_guard|(unique|scoped|shared)_lock|condition_variable)|pthread_(mutex|rwlock)_t'
  grep -rnE "$unchecked|no_thread_safety_analysis" clients/child clients/fuse clients/volume || return 0
  echo "These directories use only the locks of base/util/checked_mutex.hpp"
  return 1
}

command_lint_api() {
  install_for_group openapi
  build/tools/spectral/node_modules/.bin/spectral lint --fail-severity hint --ruleset tests/openapi/spectral.yaml openapi.yaml
}

command_lint() {
  install_packages "${LINT_PACKAGES[@]}"
  local bad=0
  check_file_names || bad=1
  check_locks || bad=1
  /usr/bin/python3 -m tools.includes || bad=1
  /usr/bin/python3 -m tools.duplicate_types || bad=1
  /usr/bin/python3 -m tools.main_questions || bad=1
  shellcheck --external-sources dev tools/*.sh .ci/* deploy/debian/p* || bad=1
  cpp_files | xargs clang-format-19 --dry-run -Werror || bad=1
  ((bad == 0)) && echo "lint: clean"
}

# tidy [FILE...]: of all files, it takes as long as compiling them a few times.
command_tidy() {
  install_packages "${BUILD_PACKAGES[@]}" "${LINT_PACKAGES[@]}"
  build editor build.ninja  # only configures, with a command for each source
  (($#)) || set -- "^$PWD/(base|protocol|core|engines|config|common|clients|server|tests)/.*"
  run-clang-tidy-22 -quiet -p build/editor "$@" >"$(log_file tidy)" 2>&1 ||
    { grep -E -A 4 '(warning|error):' "$(log_file tidy)"; return 1; }
  echo "tidy: clean"
}

command_lint_new() {
  install_for_group tools
  build release build.ninja  # only configures: clang-tidy needs the compiler's flags
  exec /usr/bin/python3 -m tools.lint_new "$@"
}

command_fmt() {
  install_packages "${LINT_PACKAGES[@]}"
  cpp_files | xargs clang-format-19 -i
}
