# shellcheck shell=bash
# Installs Debian's packages, unless they are there. The Dockerfile runs `./dev setup build` with no
# other file of tools/.

# CMake accepts Boost 1.83 or later. The packages of two versions conflict, so one that is installed stays.
boost_version() {
  {
    echo 1.83
    dpkg-query -W -f='${db:Status-Status} ${Package}\n' 'libboost1.*-dev' 2>/dev/null |
      sed -n 's/^installed libboost\([0-9.]*\)-dev$/\1/p' || true
  } | sort -V | tail -n 1
}
BOOST=$(boost_version)

# What it takes to build and run. CMake configures the tests too, hence doctest.
readonly BUILD_PACKAGES=(
  clang-19 lld-19 ccache ninja-build cmake pkg-config make patch curl
  "libboost$BOOST-dev" "libboost-url$BOOST-dev" libsqlitecpp-dev libsqlite3-dev nlohmann-json3-dev libspdlog-dev libfmt-dev
  libcli11-dev libtomlplusplus-dev libxxhash-dev libzstd-dev libgoogle-perftools-dev libcurl4-gnutls-dev libsodium-dev
  libcjose-dev libjansson-dev zlib1g-dev libssl-dev libedit-dev libpq-dev libre2-dev libexpat1-dev libfuse3-dev doctest-dev
  libmnl-dev ca-certificates
)
# What the tests need on top of that.
readonly TEST_PACKAGES=(
  python3 python3-jsonschema python3-prometheus-client python3-pytest python3-pytest-timeout python3-pytest-xdist
  python3-requests python3-yaml python3-cryptography sqlite3 curl git openssl ca-certificates unicode-data iso-codes fuse3
  xz-utils
)

as_root() {
  if ((EUID == 0)); then
    "$@"
  else
    command -v sudo >/dev/null || die "run this as root, or install sudo"
    sudo "$@"
  fi
}

apt_get() { as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=600 "$@"; }

print_missing() {
  local installed package
  installed=" $(dpkg-query -W -f='${db:Status-Status}=${Package} ' "$@" 2>/dev/null || true)"
  for package in "$@"; do
    [[ $installed == *" installed=$package "* ]] || echo "$package"
  done
}

# Debian 12 has Boost 1.83 in backports only. The suite lies on the same mirror, under the same key, as the release.
enable_backports() {
  local uri entry key
  # shellcheck disable=SC2016  # the $(...) are apt's own placeholders
  read -r uri entry < <(apt-get indextargets --format '$(SITE) $(SOURCESENTRY)' "Created-By: Packages" \
    "Origin: Debian" "Release: bookworm" "Component: main") || die "no source of Debian bookworm main in /etc/apt"
  key=$(sed -nE 's/.*signed-by[=:] *([^] ]+).*/\1/Ip' "${entry%:*}" | head -n 1)
  {
    printf 'Types: deb\nURIs: %s\nSuites: bookworm-backports\nComponents: main\n' "$uri"
    [[ -z $key ]] || printf 'Signed-By: %s\n' "$key"
  } | as_root tee /etc/apt/sources.list.d/quorate-backports.sources >/dev/null
  apt_get update
}

install_packages() {
  local missing
  mapfile -t missing < <(print_missing "$@")
  ((${#missing[@]})) || return 0
  command -v apt-get >/dev/null || die "this is not Debian; install by hand: ${missing[*]}"
  echo "dev: installing ${missing[*]}"
  apt_get update
  if [[ " ${missing[*]} " == *" libboost1.83-dev "* ]] && ! apt-cache show libboost1.83-dev >/dev/null 2>&1; then
    enable_backports
  fi
  apt_get install -y --no-install-recommends "${missing[@]}" >/dev/null
}

# install_commands COMMAND=PACKAGE...: a command that is there already is good enough, wherever it came from.
install_commands() {
  local pair packages=()
  for pair in "$@"; do
    command -v "${pair%%=*}" >/dev/null || packages+=("${pair#*=}")
  done
  ((${#packages[@]} == 0)) || install_packages "${packages[@]}"
}

# install_for_build [PACKAGE...]: with npm, which fetches the libraries of the web pages. Debian's npm
# conflicts with other builds of Node.js, so any npm command will do.
install_for_build() {
  local npm=()
  command -v npm >/dev/null || npm=(npm)
  install_packages "${BUILD_PACKAGES[@]}" "${npm[@]}" "$@"
}

# setup [build]
setup() {
  if [[ ${1:-} == build ]]; then
    install_for_build
  else
    install_for_build "${TEST_PACKAGES[@]}"
  fi
}

command_setup() { setup "$@"; }
