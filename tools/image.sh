#!/usr/bin/env bash
# usage: tools/image.sh CODENAME [COMMAND...]
#
# Builds the Dockerfile from the checkout as localhost/quorate:CODENAME, for that release of Debian, with buildah and no
# container engine. Needs root. `./dev image` chooses the storage, which keeps the base image and the layers.
#
# With a command, it only builds the stage `toolchain`, adds g++, and runs the command there on the checkout.
set -euo pipefail

readonly RELEASE=$1
shift
readonly BASE=docker.io/library/debian:$RELEASE-slim
readonly BASE_DAYS=7
readonly LOG=$PWD/build/logs/image.log

# From Debian's packages, so that no registry is needed.
make_base() {
  local root container
  root=$(mktemp -d)
  debootstrap --variant=minbase "$RELEASE" "$root"
  rm "$root"/var/cache/apt/archives/*.deb
  # Where a company checks what is downloaded, the image needs the same authorities as this machine.
  cp -r /usr/local/share/ca-certificates "$root/usr/local/share/" 2>/dev/null || true
  container=$(buildah from scratch)
  buildah copy --quiet "$container" "$root" /
  buildah commit --quiet --rm "$container" "$BASE"
  rm -rf --one-file-system "$root"
}

has_recent_base() {
  local created
  created=$(buildah inspect --type image --format '{{.OCIv1.Created.Unix}}' "$BASE" 2>/dev/null) &&
    ((EPOCHSECONDS - created < BASE_DAYS * 24 * 3600))
}

run_with_gcc() {
  local container status=0
  {
    "${build[@]}" --target toolchain --tag "quorate-toolchain:$RELEASE" .
    printf 'FROM localhost/quorate-toolchain:%s\nRUN apt-get update && apt-get install -y --no-install-recommends g++\n' \
      "$RELEASE" | "${build[@]}" --tag "quorate-gcc:$RELEASE" --file - tools
  } >>"$LOG" 2>&1
  container=$(buildah from --pull-never "localhost/quorate-gcc:$RELEASE")
  trap - EXIT
  buildah run "${volumes[@]}" --volume "$PWD:/src" "$container" -- "$@" || status=$?
  buildah rm "$container" >/dev/null
  return "$status"
}

trap '(($? == 0)) || tail -n 40 "$LOG" >&3' EXIT
exec 3>&2
: >"$LOG"
has_recent_base || make_base >>"$LOG" 2>&1
compiled=$(ccache --get-config cache_dir)
mkdir -p "$compiled"
# This saves the image's build a download. It still checks the files.
tools/sqlite_source.sh --plain "$TMPDIR/sqlite/$(tools/sqlite_source.sh --version)-plain"
# Behind a proxy or a frozen mirror, apt needs the same settings as on this machine.
apt-config dump | grep -E '^Acquire::(Check-|https?::Proxy)' >"$TMPDIR/apt.conf" || true
volumes=(--volume "$compiled:/root/.cache/ccache" --volume "$TMPDIR/sqlite:/root/.cache/quorate/sqlite"
  --volume "$TMPDIR/apt.conf:/etc/apt/apt.conf.d/90builder:ro")
build=(buildah build --pull=never --layers --build-arg "DEBIAN=$RELEASE" "${volumes[@]}")
if (($#)); then
  run_with_gcc "$@"
  exit
fi
# With a name, the stage's layers outlast the pruning of those that earlier builds have left.
{
  "${build[@]}" --target build --tag "quorate-build:$RELEASE" .
  "${build[@]}" --tag "quorate:$RELEASE" .
  # An interrupted build leaves containers behind.
  buildah rm --all
  buildah rmi --prune
} >>"$LOG" 2>&1
echo "the image for Debian $RELEASE has $(buildah images --format '{{.Size}}' "localhost/quorate:$RELEASE")"
