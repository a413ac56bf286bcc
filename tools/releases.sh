# shellcheck shell=bash
# Builds the servers of earlier releases from git history, for the tests of upgrades.

# kept_release REF: prints where that commit's server is, once it is built.
kept_release() {
  echo "${XDG_CACHE_HOME:-$HOME/.cache}/quorate/releases/$(git rev-parse "$1^{commit}")-debian$(debian_version)/quorate"
}

# release_binary REF: prints the path of that commit's server. It is built once, without optimisation, which takes a
# third of the time, and kept in ~/.cache/quorate/releases.
release_binary() {
  local commit kept source=build/former
  commit=$(git rev-parse --verify --quiet "$1^{commit}") || die "this clone does not have $1; run git fetch --unshallow"
  kept=$(kept_release "$commit")
  if [[ ! -x $kept ]]; then
    echo "dev: building the release $1" >&2
    rm -rf "$source"
    mkdir -p "$source" "${kept%/*}"
    git archive "$commit" | tar -x -C "$source"
    (cd "$source" && cmake --preset release -DCMAKE_CXX_FLAGS_RELEASE=-O0 &&
      cmake --build --preset release -j "$(nproc)" --target quorate) >"$(log_file former)" 2>&1 ||
      { tail -n 40 "$(log_file former)" >&2; die "cannot build the release $1"; }
    cp "$source/build/release/quorate" "$kept.new" && mv "$kept.new" "$kept"
    rm -rf "$source"
  fi
  echo "$kept"
}
