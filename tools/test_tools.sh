# shellcheck shell=bash
# Installs the servers and programs that tests, linters and benchmarks use.
source tools/packages.sh

readonly CHAOS_PACKAGES=(python3 iproute2 iptables)
readonly PATRONI_PACKAGES=(patroni python3-etcd python3-psycopg2)
readonly LINT_PACKAGES=(clang-format-19 clang-tidy-22 python3 git shellcheck)

# What does not come from Debian, each in one version.
readonly GENERATOR=7.14.0
readonly GENERATOR_SHA256=e03186835022ca02da4aa95e3967b6a3b6d44c2e5f7606e6d5c22466f519c757
readonly MAVEN_COPY=org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy
readonly SPECTRAL=6.15.0
readonly SCHEMATHESIS=4.32.5
readonly KUBERNETES_VALIDATE=1.37.0
readonly PYTHON_LINTERS=(ruff==0.17.5 mypy==2.4.1)
readonly SCRIPT_LINTERS=(@biomejs/biome@2.6.9 typescript@5.8.3 @types/node@18.19.130)
readonly SEAWEEDFS=4.18 VERSITYGW=1.8.0 GO_TOOLCHAIN=1.25.5
readonly WRANGLER=3.114.14 ATLAS=1.1.0  # wrangler 4 needs a later Node.js than Debian 12 has
readonly APSW=3.55.0.0 BETTER_SQLITE3=13.2.0 NODE_FOR_BETTER_SQLITE3=22
readonly DJANGO=5.2.20 CHROMA=1.5.9 GITEA=1.25.5 POCKETBASE=0.36.8
readonly TRAC=(trac==1.6 jinja2==3.1.6 setuptools==80.9.0 legacy-cgi==2.6.3)  # it needs the modules pkg_resources and cgi
readonly SQLCIPHER3=0.6.4 APSW_SQLITE3MC=3.54.0.0
readonly NEWEST_COMPOSE=5.5.1 NTFY=2.21.0
readonly HATCHLING=1.27.0 ACTIONLINT=1.7.12
readonly MATPLOTLIB=3.10.3  # Debian 12's own needs a Boost that conflicts with 1.83

readonly TOOL_CACHE=${XDG_CACHE_HOME:-~/.cache}/quorate/tools
readonly UNUSED_TOOL_DAYS=14

# fill_tool NAME VERSION FUNCTION FOLDER: also removes the tool's versions that no checkout has used for long.
fill_tool() {
  echo "dev: installing $1 $2"
  find "$TOOL_CACHE/$1" -mindepth 1 -maxdepth 1 -mtime "+$UNUSED_TOOL_DAYS" -exec rm -rf {} +
  rm -rf "$4"
  mkdir "$4"
  "$3" "$4" >"$(log_file "$1")" 2>&1 || { tail -n 40 "$(log_file "$1")" >&2; die "cannot install $1 $2"; }
  echo "$2" >"$4/VERSION"
}

# install_tool NAME VERSION FUNCTION: links build/tools/NAME to this version in the cache of all checkouts. If the cache
# lacks it, the function gets an absolute path to fill.
install_tool() {
  local link=build/tools/$1 folder
  folder=$TOOL_CACHE/$1/$(sha256sum <<<"$2 $(debian_version) $HOSTTYPE" | cut -c 1-12)
  mkdir -p build/tools "$TOOL_CACHE/$1"
  {
    flock 9
    if [[ $(cat "$link/VERSION" 2>/dev/null) != "$2" ]]; then
      [[ -f $folder/VERSION ]] || fill_tool "$@" "$folder" 9>&-
      rm -rf "$link"
      ln -s "$folder" "$link"
    fi
    touch "$link"
  } 9<"$TOOL_CACHE/$1"
}

get_generator() {
  mvn --quiet --batch-mode "$MAVEN_COPY" -Dartifact="org.openapitools:openapi-generator-cli:$GENERATOR" \
    -Dmdep.stripVersion=true -DoutputDirectory="$1" &&
    sha256sum --check <<<"$GENERATOR_SHA256  $1/openapi-generator-cli.jar"
}

get_spectral() {
  npm install --no-audit --no-fund --prefix "$1" "@stoplight/spectral-cli@$SPECTRAL"
}

get_schemathesis() {
  /usr/bin/python3 -m venv "$1" && "$1/bin/pip" install --disable-pip-version-check "schemathesis==$SCHEMATHESIS"
}

get_kubernetes_schemas() {
  /usr/bin/python3 -m venv "$1" && "$1/bin/pip" install --disable-pip-version-check "kubernetes-validate==$KUBERNETES_VALIDATE"
}

get_matplotlib() {
  /usr/bin/python3 -m venv "$1" && "$1/bin/pip" install --disable-pip-version-check "matplotlib==$MATPLOTLIB"
}

get_python_linters() { /usr/bin/python3 -m venv "$1" && "$1/bin/pip" install --disable-pip-version-check "${PYTHON_LINTERS[@]}"; }
get_script_linters() { npm install --no-audit --no-fund --prefix "$1" "${SCRIPT_LINTERS[@]}"; }

debian_version() { sed -n 's/^VERSION_ID="\(.*\)"/\1/p' /etc/os-release; }

# unpack FOLDER PACKAGE...: the programs alone, which the packages would start as services.
unpack() {
  local package
  apt_get update
  (cd "$1" && apt-get download "${@:2}" && for package in *.deb; do dpkg-deb -x "$package" . && rm "$package"; done)
}

get_proxies() { unpack "$1" nginx caddy; }
get_haproxy() { unpack "$1" haproxy && apt-cache depends haproxy | sed -n 's/^ *Depends: \(lib.*\)/\1/p' >"$1/LIBRARIES"; }
get_pgbouncer() { unpack "$1" pgbouncer; }
get_etcd() { unpack "$1" etcd-server; }
# Debian 13 has promtool in a package of its own.
get_prometheus() {
  if (($(debian_version) > 12)); then unpack "$1" prometheus promtool; else unpack "$1" prometheus; fi
}

get_seaweedfs() { micromamba create --yes --prefix "$1/root" --channel conda-forge "seaweedfs=$SEAWEEDFS" && ln -s root/bin "$1/bin"; }
# go_install FOLDER PACKAGE: Debian's Go is too old, but fetches a later one.
go_install() { GOTOOLCHAIN=go$GO_TOOLCHAIN GOBIN=$1/bin CGO_ENABLED=0 "/usr/lib/go-$(debian_go)/bin/go" install "$2"; }
get_versitygw() { go_install "$1" "github.com/versity/versitygw/cmd/versitygw@v$VERSITYGW"; }
debian_go() { if (($(debian_version) > 12)); then echo 1.24; else echo 1.23; fi; }

# An S3 server that checks signatures. Debian has none, and building one takes minutes.
install_s3_server() {
  if command -v micromamba >/dev/null; then
    install_tool s3 "seaweedfs-$SEAWEEDFS" get_seaweedfs
  else
    install_packages "golang-$(debian_go)-go"  # Debian 12 has it in backports, like Boost
    install_tool s3 "versitygw-$VERSITYGW" get_versitygw
  fi
}

get_wrangler() { npm install --no-audit --no-fund --prefix "$1" "wrangler@$WRANGLER"; }
get_atlas() { micromamba create --yes --prefix "$1/root" --channel conda-forge "atlasgo=$ATLAS"; }

# Tools whose histories `quorate migrate` adopts. Only conda-forge has Atlas.
install_migration_tools() {
  install_commands node=nodejs npm=npm ip=iproute2
  install_packages sql-migrate
  install_tool wrangler "$WRANGLER" get_wrangler
  if command -v micromamba >/dev/null; then install_tool atlas "$ATLAS" get_atlas; fi
}

get_hatchling() { /usr/bin/python3 -m venv "$1" && "$1/bin/pip" install --disable-pip-version-check "hatchling==$HATCHLING"; }

install_packaging_tools() {
  install_commands node=nodejs npm=npm
  install_packages python3-venv
  install_tool hatchling "$HATCHLING" get_hatchling
}

get_actionlint() {
  if command -v micromamba >/dev/null; then
    micromamba create --yes --prefix "$1/root" --channel conda-forge "actionlint=$ACTIONLINT" && ln -s root/bin "$1/bin"
  else
    install_packages "golang-$(debian_go)-go" && go_install "$1" "github.com/rhysd/actionlint/cmd/actionlint@v$ACTIONLINT"
  fi
}

# Unless told otherwise, Debian's package starts a server.
install_postgres() {
  local settings=/etc/postgresql-common/createcluster.conf
  [[ -z $(print_missing postgresql) ]] && return
  install_packages postgresql-common
  as_root sed -i 's/^#* *create_main_cluster.*/create_main_cluster = false/' "$settings"
  install_packages postgresql
}

# Debian's package would start a service, so only its libraries are installed.
install_pgbouncer() {
  local libraries=(libcares2 libevent-2.1-7t64)
  (($(debian_version) > 12)) || libraries=(libc-ares2 libevent-2.1-7)
  install_packages "${libraries[@]}"
  install_tool pgbouncer "$(debian_version)" get_pgbouncer
}

install_proxies() {
  local libraries
  install_tool proxies "$(debian_version)" get_proxies
  install_tool haproxy "$(debian_version)" get_haproxy
  mapfile -t libraries <build/tools/haproxy/LIBRARIES
  install_packages "${libraries[@]}"
}

install_patroni() {
  install_postgres
  install_packages "${PATRONI_PACKAGES[@]}"
  install_tool etcd "$(debian_version)" get_etcd
  export QUORATE_ETCD="$PWD/build/tools/etcd/usr/bin/etcd"
}

# pip_into DIRECTORY REQUIREMENT...
pip_into() { /usr/bin/python3 -m pip install --disable-pip-version-check --only-binary :all: --target "$@"; }
get_apsw() { pip_into "$1" "apsw==$APSW"; }
get_newest_apsw() { pip_into "$1" apsw; }
get_sqlite_ciphers() { pip_into "$1" "sqlcipher3==$SQLCIPHER3" "apsw-sqlite3mc==$APSW_SQLITE3MC"; }

install_sqlite_ciphers() {
  install_packages python3-pip
  install_tool sqlite_ciphers "$SQLCIPHER3 $APSW_SQLITE3MC" get_sqlite_ciphers
}

# The newest APSW is looked up once a day.
install_newest_apsw() {
  install_packages python3-pip
  install_tool apsw_newest "$(date +%F)" get_newest_apsw
}

# It needs a later Node.js than Debian has.
get_better_sqlite3() {
  if command -v micromamba >/dev/null; then
    micromamba create --yes --prefix "$1/root" --channel conda-forge "nodejs=$NODE_FOR_BETTER_SQLITE3" &&
      ln -s root/bin/node "$1/node"
  else
    npm install --no-audit --no-fund --prefix "$1/root" "node@$NODE_FOR_BETTER_SQLITE3" &&
      ln -s root/node_modules/.bin/node "$1/node"
  fi && npm install --no-audit --no-fund --ignore-scripts --prefix "$1" "better-sqlite3@$BETTER_SQLITE3"
}

# From 1.21 on, Go fetches the toolchain that go.mod names.
recent_go() {
  local go=go
  if [[ -z $(go env GOTOOLCHAIN 2>/dev/null) ]]; then
    install_packages "golang-$(debian_go)-go"
    go=/usr/lib/go-$(debian_go)/bin/go
  fi
  GOTOOLCHAIN=auto CGO_ENABLED=0 "$go" "$@"
}

get_go_sqlite() {
  recent_go build -C tests/mount/builds -buildvcs=false -o "$1/connection" && recent_go vet -C tests/mount/builds
}

# The builds of SQLite that tests/mount/sqlite_builds.py names.
install_sqlite_builds() {
  install_commands node=nodejs npm=npm
  install_packages python3-pip
  install_tool apsw "$APSW" get_apsw
  install_newest_apsw
  install_tool better_sqlite3 "$BETTER_SQLITE3" get_better_sqlite3
  install_tool go_sqlite "$(cat tests/mount/builds/{go.mod,connection.go} | sha256sum | cut -c 1-16)" get_go_sqlite
}

get_django() { pip_into "$1" "django==$DJANGO"; }
get_trac() { pip_into "$1" "${TRAC[@]}"; }
# The server is one native module. The dependencies are those of the Python client.
get_chroma() { pip_into "$1" --no-deps --no-compile "chromadb==$CHROMA"; }
get_gitea() { micromamba create --yes --no-deps --prefix "$1/root" --channel conda-forge "gitea=$GITEA"; }
get_pocketbase() {
  GOBIN=$1 recent_go install -gcflags='github.com/...=-N -l' -gcflags='modernc.org/...=-N -l' -ldflags=-w \
    "github.com/pocketbase/pocketbase/examples/base@v$POCKETBASE" && mv "$1/base" "$1/pocketbase"
}

# Those of tests/volume/applications. Only conda-forge has Gitea.
install_applications() {
  install_packages python3-pip
  install_tool django "$DJANGO" get_django
  install_tool trac "${TRAC[*]}" get_trac
  [[ -n ${QUORATE_TEST_ALL_APPLICATIONS:-} ]] || return 0
  install_tool chroma "$CHROMA" get_chroma
  install_tool gitea "$GITEA" get_gitea
  install_tool pocketbase "$POCKETBASE" get_pocketbase
}

# The namespaces leave no mount or process behind, however the script ends.
get_machine() { unshare --mount --pid --fork --kill-child tests/harness/machines/system.sh "$1/system" "$dependencies"; }

# install_machine_system PACKAGE: what the machines of tests/harness/machines boot, before they install this package.
install_machine_system() {
  local dependencies
  dependencies=$(dpkg-deb --field "$1" Depends)
  install_tool machine "$(cat tests/harness/machines/system.sh - <<<"$dependencies" | sha256sum | cut -c 1-16)" get_machine
}

# unpack_trixie DIRECTORY PACKAGE...: fills DIRECTORY/root. These programs of Debian 13 run on Debian 12 too.
unpack_trixie() {
  local package options=(-o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$1/lists" -o "Dir::Cache=$1/lists" -o APT::Sandbox::User=root)
  mkdir -p "$1/lists/partial"
  echo "deb http://deb.debian.org/debian trixie main" >"$1/sources.list"
  apt-get "${options[@]}" update || return
  for package in "${@:2}"; do
    (cd "$1/lists" && apt-get "${options[@]}" download "$package/trixie") &&
      dpkg-deb --extract "$1/lists/$package"_*.deb "$1/root" || return
  done
  rm -r "$1/lists"
}

# Debian 12 has only Compose 1.
get_oldest_compose() {
  unpack_trixie "$1" docker-compose && mv "$1/root/usr/libexec/docker/cli-plugins/docker-compose" "$1"
}

# Its runc needs a newer C library.
get_newer_docker() {
  unpack_trixie "$1" docker.io docker-cli containerd && tar -C "$1/root" -cf "$1/programs.tar" usr/bin usr/sbin &&
    rm -r "$1/root"
}

get_newest_compose() {
  micromamba create --yes --no-deps --prefix "$1/root" --channel conda-forge "docker-compose=$NEWEST_COMPOSE" &&
    cp "$(find "$1/root" -name docker-compose -type f -size +1M -print -quit)" "$1" && rm -r "$1/root"
}

# What any test on machines needs.
install_for_machines() {
  ((EUID == 0)) || die "the group 'machines' needs root"
  install_packages debootstrap iproute2 procps
  install_tool oldest_compose trixie get_oldest_compose
}

install_docker_programs() {
  install_tool newer_docker trixie get_newer_docker
  if command -v micromamba >/dev/null; then install_tool newest_compose "$NEWEST_COMPOSE" get_newest_compose; fi
}

# With the libraries that this computer lacks.
get_stack_programs() {
  local packages=(caddy nginx redis-tools dnsmasq-base mosquitto) missing
  apt_get update
  mapfile -t missing < <(apt-get --simulate --no-install-recommends install "${packages[@]}" | awk '/^Inst lib/ { print $2 }')
  unpack "$1" "${packages[@]}" "${missing[@]}"
}

get_ntfy() { micromamba create --yes --no-deps --prefix "$1/root" --channel conda-forge "ntfy=$NTFY"; }

# Those of the images for a server of projects. Only conda-forge has Gitea and ntfy.
install_stack_programs() {
  install_postgres
  install_tool stack_programs "$(debian_version)" get_stack_programs
  command -v micromamba >/dev/null || return 0
  install_tool gitea "$GITEA" get_gitea
  install_tool ntfy "$NTFY" get_ntfy
}

install_prometheus() {
  install_tool prometheus "$(debian_version)" get_prometheus
}

# What a test group needs besides the packages of all.
install_for_group() {
  case $1 in
    bench)
      install_postgres
      install_packages rsync
      ;;
    contract) install_postgres ;;
    chaos) install_patroni ;;
    cluster) install_packages "${CHAOS_PACKAGES[@]}" ;;
    mount)
      install_postgres
      install_packages "${CHAOS_PACKAGES[@]}" rsync
      install_sqlite_builds
      ;;
    volume)
      install_proxies
      install_packages "${CHAOS_PACKAGES[@]}" chromium
      install_sqlite_builds
      install_applications
      install_prometheus
      install_sqlite_ciphers
      ;;
    machines)
      install_for_machines
      install_packages python3-venv
      install_docker_programs
      install_stack_programs
      install_tool matplotlib "$MATPLOTLIB" get_matplotlib
      ;;
    image)
      install_packages buildah debootstrap
      install_s3_server
      ;;
    packages)
      install_packages "${CHAOS_PACKAGES[@]}" systemd python3-venv dpkg-dev file
      install_tool kubernetes_schemas "$KUBERNETES_VALIDATE" get_kubernetes_schemas
      install_s3_server
      install_packaging_tools
      install_tool actionlint "$ACTIONLINT" get_actionlint
      ;;
    api)
      install_postgres
      install_packages chromium chromium-headless-shell e2fsprogs
      install_migration_tools
      install_pgbouncer
      install_proxies
      install_prometheus
      install_s3_server
      ;;
    openapi)
      install_commands node=nodejs npm=npm
      install_packages python3-venv
      install_tool spectral "$SPECTRAL" get_spectral
      install_tool schemathesis "$SCHEMATHESIS" get_schemathesis
      ;;
    sdk)
      install_commands javac=default-jdk-headless mvn=maven go=golang-go node=nodejs npm=npm
      install_packages "${CHAOS_PACKAGES[@]}" python3-venv
      install_tool generator "$GENERATOR" get_generator
      install_proxies
      ;;
    tools)
      install_commands node=nodejs npm=npm
      install_packages "${LINT_PACKAGES[@]}" python3-venv
      install_tool python_linters "${PYTHON_LINTERS[*]}" get_python_linters
      install_tool script_linters "${SCRIPT_LINTERS[*]}" get_script_linters
      ;;
  esac
}
