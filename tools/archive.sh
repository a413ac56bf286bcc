#!/usr/bin/env bash
# usage: tools/archive.sh BUILD_DIRECTORY VERSION DIRECTORY
#
# Fills DIRECTORY with the server and all the libraries that it loads on this machine, so that it runs on any Linux of
# this architecture. deploy/archive/launcher.c explains how it starts.
set -euo pipefail
shopt -s inherit_errexit

readonly BUILD=$1 TOP=$3
readonly LIBRARIES=$TOP/lib/quorate-$2 DOCUMENTS=$TOP/share/doc/quorate

copy_programs() {
  DESTDIR=$TOP/installed cmake --install "$BUILD" --prefix /usr --strip >/dev/null
  mv "$TOP/installed/usr/share" "$TOP/"
  mv "$TOP/installed/usr/bin/quorate" "$LIBRARIES/"
  rm -r "$TOP/installed" "$TOP/share/quorate" "$DOCUMENTS/changelog.Debian.gz"
  install -D "$BUILD/deploy/archive/archive_launcher" "$TOP/bin/quorate"
  cp "$BUILD/deploy/archive/libisolation.so" "$LIBRARIES/"
}

# Prints the real path of each library that it copies.
copy_libraries() {
  local found name arrow path
  found=$(env -u LD_LIBRARY_PATH -u LD_PRELOAD ldd "$LIBRARIES/quorate")
  while read -r name arrow path _; do
    if [[ $arrow == "=>" ]]; then
      cp -L "$path" "$LIBRARIES/$name"
      realpath "$path"
    elif [[ $name == /* ]]; then
      cp -L "$name" "$LIBRARIES/ld.so"
    fi
    # Its converters between encodings are modules.
    if [[ $name == libc.so.* ]]; then cp -r "${path%/*}/gconv" "$LIBRARIES/"; fi
  done <<<"$found"
  rm -f "$LIBRARIES/gconv/gconv-modules.cache"
  install -D -m 644 /usr/lib/locale/C.utf8/LC_CTYPE "$LIBRARIES/locale/C.utf8/LC_CTYPE"
}

# packages_of PATH...: Debian 12 records some files of /usr/lib as being in /lib.
packages_of() {
  local owners
  owners=$(dpkg-query --search "${@/#\/usr/*}") || return
  cut -d : -f 1 <<<"$owners" | sort -u
}

# copy_documents PACKAGE...
copy_documents() {
  local package
  tar -c --exclude=node_modules README.md LICENSE docs | tar -x -C "$DOCUMENTS"
  install -D -m 644 -t "$DOCUMENTS/deploy" deploy/*.{yaml,cfg,conf,py}
  tools/components.sh "$BUILD" "$@" >"$DOCUMENTS/components.tsv"
  install -D -m 644 deploy/archive/NOTICE "$DOCUMENTS/licences/NOTICE"
  mv "$DOCUMENTS/copyright" "$DOCUMENTS/licences/quorate"
  for package in "$@"; do cp -L "/usr/share/doc/$package/copyright" "$DOCUMENTS/licences/$package"; done
  cp -r /usr/share/common-licenses "$DOCUMENTS/licences/"
}

mkdir -p "$LIBRARIES"
copy_programs
paths=$(copy_libraries)
mapfile -t paths <<<"$paths"
packages=$(packages_of "${paths[@]}")
mapfile -t packages <<<"$packages"
copy_documents "${packages[@]}"
