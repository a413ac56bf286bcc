#!/usr/bin/env bash
# usage: tools/npm_package.sh NAME@VERSION SHA256 ARCHIVE
#
# Fetches an npm package as the file ARCHIVE, unless that file already has this checksum. The user's
# npm configuration chooses the registry, the proxy and the credentials. A failure leaves ARCHIVE
# unchanged. Packages are kept for all build directories, because npm takes a second for each.
set -euo pipefail

readonly FETCH_TIMEOUT_S=300
readonly CACHE=${XDG_CACHE_HOME:-${HOME:-$PWD/build}/.cache}/quorate/npm

die() {
  echo "npm_package: $*" >&2
  exit 1
}

checksum() { sha256sum <"$1" | cut -d ' ' -f 1; }

main() {
  (($# == 3)) || die "usage: tools/npm_package.sh NAME@VERSION SHA256 ARCHIVE"
  local package=$1 expected=$2 archive=$3 work found
  [[ ! -f $archive || $(checksum "$archive") != "$expected" ]] || return 0
  mkdir -p "$(dirname "$archive")" "$CACHE"
  if [[ -f $CACHE/$expected && $(checksum "$CACHE/$expected") == "$expected" ]]; then
    cp "$CACHE/$expected" "$archive"
    return
  fi
  command -v npm >/dev/null || die "fetching $package needs npm; run ./dev setup build"
  echo "npm_package: fetching $package" >&2
  work=$(mktemp -d "$archive.XXXXXX")
  # shellcheck disable=SC2064  # the variable is gone when the trap runs
  trap "rm -rf ${work@Q}" EXIT
  timeout --foreground "$FETCH_TIMEOUT_S" npm pack --loglevel=error --no-update-notifier --ignore-scripts \
    --prefer-offline --pack-destination "$work" "$package" >/dev/null ||
    die "cannot fetch $package. Check the network and \`npm config get registry\`, or save the package as $archive."
  found=$(checksum "$work"/*.tgz)
  [[ $found == "$expected" ]] || die "$package has the SHA-256 $found, but should have $expected"
  cp "$work"/*.tgz "$CACHE/$expected.$$" && mv "$CACHE/$expected.$$" "$CACHE/$expected"
  mv "$work"/*.tgz "$archive"
}

main "$@"; exit  # at once: the rest of a file that has been changed meanwhile is not read
