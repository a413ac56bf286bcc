# shellcheck shell=bash
# Builds the server, and what is made from it: the package, the image and the reference pages.
source tools/test_tools.sh

readonly PACKAGE_PACKAGES=(dpkg-dev file)

# build PRESET TARGET...
build() {
  local preset=$1
  shift
  install_for_build
  tools/sqlite_source.sh "build/$preset/sqlite"
  # Ninja configures again by itself when a CMakeLists.txt changes, but does not know of the presets.
  if [[ ! build/$preset/build.ninja -nt CMakePresets.json ]]; then
    echo "dev: configuring build/$preset; the first build then takes some minutes"
    cmake --preset "$preset" >"$(log_file configure)" || { tail -n 40 "$(log_file configure)" >&2; die "cmake failed"; }
  fi
  # Two ninjas in one directory would damage its records.
  flock "build/$preset" cmake --build --preset "$preset" -j "$(nproc)" --target "$@"
}

command_build() {
  (($# == 0)) || die "usage: ./dev build. For another preset, use ./dev prepare or cmake --preset"
  build release quorate
}

command_run() {
  build release quorate
  exec build/release/quorate serve "$@"
}

command_demo() {
  install_packages python3 fuse3
  build release quorate
  /usr/bin/python3 tools/volume_demo.py build/release/quorate
  exec build/release/quorate demo "$@"
}

# build_package DIRECTORY: its path must be absolute.
build_package() {
  install_packages "${PACKAGE_PACKAGES[@]}"
  build release package_files
  (cd build/release && cpack -B "$1") >"$(log_file package)" 2>&1 || { tail -n 40 "$(log_file package)" >&2; die "cpack failed"; }
  rm -r "$1/_CPack_Packages"
}

# build_image CODENAME [COMMAND...]: afterwards, buildah finds it as localhost/quorate:CODENAME. See image.sh.
build_image() {
  local storage=${XDG_CACHE_HOME:-$HOME/.cache}/quorate/image driver=vfs
  install_for_build buildah debootstrap
  # The kernel cannot put one overlay on another.
  mkdir -p "$storage/tmp"
  if grep -qw overlay /proc/filesystems && [[ $(stat -f -c %T "$storage") != overlayfs ]]; then driver=overlay; fi
  printf '[storage]\ndriver = "%s"\ngraphroot = "%s"\nrunroot = "%s"\n' "$driver" "$storage/$driver" "$storage/run" \
    >"$storage/storage.conf"
  export CONTAINERS_STORAGE_CONF=$storage/storage.conf BUILDAH_ISOLATION=chroot
  log_file image >/dev/null
  TMPDIR=$storage/tmp flock "$storage" tools/image.sh "$@"
}

# gcc [--test]
command_gcc() {
  [[ $* == "" || $* == --test ]] || die "usage: ./dev gcc [--test]"
  if (($(debian_version) < 13)); then
    build_image trixie tools/plain_build.sh "$@"
  else
    install_for_build g++
    tools/plain_build.sh "$@"
  fi
}

# Leaves one package in build/packages.
command_package() {
  (($# == 0)) || die "usage: ./dev package. To test the package, run ./dev test machines"
  rm -rf build/packages
  build_package "$PWD/build/packages"
  ls build/packages/*.deb
}

command_docs() {
  install_packages "${TEST_PACKAGES[@]}"
  build release quorate
  exec /usr/bin/python3 -m tools.references build/release/quorate
}
