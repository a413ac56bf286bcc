#!/usr/bin/env bash
# usage: tools/components.sh BUILD_DIRECTORY [PACKAGE...]
#
# Prints what is built into the server, and these Debian packages besides. A line has a name, a version, a licence and
# an origin, with tabs between them. For Debian, name and version are those of the source package.
set -euo pipefail

# Their code is in headers or static libraries. The patterns are dpkg's.
readonly BUILT_IN=('libboost1.*-dev' libcli11-dev libsqlitecpp-dev libtomlplusplus-dev nlohmann-json3-dev)
LICENCES=$(dirname "${BASH_SOURCE[0]}")/../deploy/licences.tsv

from_debian() {
  local status name version licence
  dpkg-query -W -f '${db:Status-Status} ${source:Package} ${source:Version}\n' "$@" | sort -u |
    while read -r status name version; do
      [[ $status == installed ]] || continue
      # gcc-12 and boost1.83 stand there without their numbers.
      licence=$(awk -F '\t' -v name="$name" '!/^#/ && name ~ "^" $1 "(-[0-9]+|[0-9]+\\.[0-9]+)?$" { print $2 }' "$LICENCES")
      [[ -n $licence ]] || { echo "components: deploy/licences.tsv lacks the licence of $name" >&2; exit 1; }
      printf '%s\t%s\t%s\tDebian\n' "$name" "$version" "$licence"
    done
}

from_npm() {
  # shellcheck disable=SC2016  # JavaScript
  node -e 'for (const path of process.argv.slice(1)) {
    const { name, version, license } = JSON.parse(fs.readFileSync(path));
    console.log(`${name}\t${version}\t${license}\tnpm`);
  }' "$@"
}

build=${1:?usage: tools/components.sh BUILD_DIRECTORY [PACKAGE...]}
shift
printf 'sqlite\t%s\tblessing\tsqlite.org\n' "$(sed -n 's/^#define SQLITE_VERSION  *"\(.*\)"/\1/p' "$build/sqlite/sqlite3.h")"
from_debian "${BUILT_IN[@]}" "$@"
from_npm "$build"/redoc/package/package.json "$build"/server/console/*/package/package.json
