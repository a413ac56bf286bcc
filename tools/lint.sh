# shellcheck shell=bash
# Checks and formats the sources.
source tools/build.sh

readonly MAX_FILE_LINES=400

cpp_files() { git ls-files '*.cpp' '*.hpp'; }

# A rule that can be checked is checked: length and name of each file, and which way includes point.
check_house_rules() {
  local file lines bad=0
  while read -r file; do
    lines=$(wc -l <"$file")
    if ((lines > MAX_FILE_LINES)); then
      echo "$file: $lines lines, more than $MAX_FILE_LINES: split it by its jobs"
      bad=1
    fi
    if [[ ! ${file##*/} =~ ^[a-z0-9_]+\.[a-z]+$ ]]; then
      echo "$file: file names are snake_case"
      bad=1
    fi
  done < <(git ls-files '*.cpp' '*.hpp' '*.py')
  check_includes || bad=1
  return "$bad"
}

# Which directories the files of each directory may include besides their own. So a line of code has one place to be, and what
# it needs lies below it.
readonly MAY_INCLUDE="
core:
core/consensus: core
core/wire: core core/consensus
core/storage: core core/consensus core/wire
core/node: core core/consensus core/wire core/storage
core/coordinator: core core/consensus core/wire core/storage core/node
engines: core core/storage engines/memory engines/postgres engines/sqlite engines/sqlite/connection
engines/common: core core/wire core/storage
engines/memory: core core/storage engines/common
engines/postgres: core core/storage engines/common
engines/sqlite/base: core
engines/sqlite/functions: core engines/sqlite/base
engines/sqlite/connection: core core/storage engines/common engines/sqlite/base engines/sqlite/functions
engines/sqlite/schema: core core/storage engines/common engines/sqlite/base engines/sqlite/connection
engines/sqlite/statement: core core/storage engines/common engines/sqlite/base engines/sqlite/connection engines/sqlite/schema
engines/sqlite/pages: core core/storage engines/common core/wire engines/sqlite/base engines/sqlite/connection engines/sqlite/schema
engines/sqlite/legacy: core core/storage engines/common engines/sqlite/base engines/sqlite/connection engines/sqlite/schema engines/sqlite/pages
engines/sqlite/read: core core/storage engines/common engines/sqlite/base engines/sqlite/connection engines/sqlite/schema engines/sqlite/statement engines/sqlite/pages engines/sqlite/legacy
engines/sqlite/write: core core/storage engines/common engines/sqlite/base engines/sqlite/functions engines/sqlite/connection engines/sqlite/schema engines/sqlite/statement engines/sqlite/pages
engines/sqlite/import: core core/storage engines/common engines/sqlite/base engines/sqlite/connection engines/sqlite/schema engines/sqlite/pages engines/sqlite/legacy
engines/sqlite: core core/storage engines/sqlite/base engines/sqlite/schema engines/sqlite/legacy engines/sqlite/read engines/sqlite/write engines/sqlite/import
config: core core/storage
server/console:
server/json: core
server/http: core config server/json server/tls
server/access: core core/coordinator server/json server/http
server/tls: core
server/peer: core core/consensus core/wire config server/json server/tls
server/cluster: core config core/consensus core/wire core/storage core/node core/coordinator engines engines/sqlite/read server/json server/peer server/tls
server/legacy: core core/consensus core/wire core/storage core/node engines/common engines/sqlite/base engines/sqlite/functions engines/sqlite/connection engines/sqlite/schema engines/sqlite/legacy engines/sqlite/import server/cluster server/peer
server/backup: core engines/common engines/sqlite/import engines/sqlite/pages config core/consensus core/wire core/storage engines server/cluster server/http server/shell
server/api: core core/wire core/storage core/node core/coordinator config server/json server/http server/access server/backup server/cluster server/console server/tls
server/shell: core server server/json server/api
server/rows: core core/coordinator server/json server/http server/api
server/libsql: core core/coordinator core/wire server/json server/http server/api
"

check_includes() {
  local directory allowed file line target bad=0
  while IFS=: read -r directory allowed; do
    [[ -n $directory ]] || continue
    while IFS=: read -r file line; do
      target=${line#*\"}
      target=${target%/*}
      [[ " $directory$allowed " == *" $target "* ]] && continue
      echo "$file: $directory/ must not include $target/"
      bad=1
    done < <(git grep -E '^#include "(core|engines|config|server|tests)/' -- ":(glob)$directory/*.[ch]pp")
  done <<<"$MAY_INCLUDE"
  if git grep -nE '^ *#include [<"]boost/(asio|beast)' -- core engines config; then
    echo "only server/ may include Asio or Beast"
    bad=1
  fi
  return "$bad"
}

command_lint_api() {
  install_for_group openapi
  build/tools/spectral/node_modules/.bin/spectral lint --fail-severity hint --ruleset tests/openapi/spectral.yaml openapi.yaml
}

command_lint() {
  install_packages "${LINT_PACKAGES[@]}"
  local bad=0
  check_house_rules || bad=1
  shellcheck --external-sources dev tools/*.sh .ci/run deploy/debian/p* tests/packages/*.sh || bad=1
  cpp_files | xargs clang-format-19 --dry-run -Werror || bad=1
  ((bad == 0)) && echo "lint: clean"
}

# tidy [FILE...]: of all files, it takes as long as compiling them a few times.
command_tidy() {
  install_packages "${BUILD_PACKAGES[@]}" "${LINT_PACKAGES[@]}"
  build release all
  (($#)) || set -- "^$PWD/(core|engines|config|server|tests)/.*"
  run-clang-tidy-19 -quiet -p build/release "$@" >"$(log_file tidy)" 2>&1 ||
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
