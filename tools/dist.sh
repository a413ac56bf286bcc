# shellcheck shell=bash
# Makes the files of a release. The part NAME is the function release_NAME, which writes into $dist.
#
# To make a release:
# 1. Set the version in CMakeLists.txt, and in the files of check_versions.
# 2. Run .ci/full, `./dev asan` and `./dev tsan`.
# 3. Push the tag vVERSION. .github/workflows/release.yml then builds, tests and publishes the files.
# 4. Add its fixtures, as docs/internals/formats.md says, and make it LAST_RELEASE in test.sh.
#
# Publish the part `sources` wherever you publish the archive, which has LGPL and GPL libraries.
source tools/build.sh

readonly USUAL_PARTS=(archive debian12 debian13 image clients)
# Debian keeps only the source of its current packages, so `sources` requires a machine that is up to date.
readonly RELEASE_PARTS=("${USUAL_PARTS[@]}" sources)
declare -rA CODENAMES=([12]=bookworm [13]=trixie)

project_version() { sed -n 's/^project(quorate VERSION \([0-9.]*\) .*/\1/p' CMakeLists.txt; }

# check_version FILE PATTERN: the pattern's group is the version that the file states.
check_version() {
  local stated
  stated=$(sed -nE "s/$2/\\1/p" "$1")
  [[ $stated == "$version" ]] || die "$1 has the version $stated, but CMakeLists.txt has $version"
}

check_versions() {
  check_version openapi.yaml '^  version: (.*)'
  check_version clients/python/pyproject.toml '^version = "(.*)"'
  check_version clients/typescript/package.json '^  "version": "(.*)",'
}

# add_components FILE: lists the lines of the standard input as the components of this file of the release.
add_components() {
  { printf 'quorate\t%s\tApache-2.0\tQuorate\n' "$version"; cat; } | sed "s/^/${1##*/}\t/" >>"$dist/COMPONENTS.tsv"
}

archive_name() { echo "quorate-$version-linux-$(uname -m)"; }

fill_archive() {
  [[ ! -d $work/$(archive_name) ]] || return 0
  build release package_files archive_launcher archive_isolation
  tools/archive.sh build/release "$version" "$work/$(archive_name)"
}

release_archive() {
  local name
  name=$(archive_name)
  fill_archive
  tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mode=go=rX -czf "$dist/$name.tar.gz" "$name"
  add_components "$name.tar.gz" <"$work/$name/share/doc/quorate/components.tsv"
}

# Debian's source packages of the archive's libraries whose licences require them. Apt gets private lists.
release_sources() {
  local name wanted apt=(
    -qq -o "Dir::Etc::SourceList=$work/sources.list" -o "Dir::Etc::SourceParts=$work/none"
    -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache" -o "APT::Sandbox::User=$(id -un)"
  )
  name=$(archive_name)
  fill_archive
  mapfile -t wanted < <(awk -F '\t' '$3 ~ /^L?GPL/ { print $1 "=" $2 }' "$work/$name/share/doc/quorate/components.tsv")
  mkdir -p "$work"/{none,lists/partial,cache,"$name-sources"}
  apt_get update
  # shellcheck disable=SC2016  # the $(...) are apt's own placeholders
  apt-get indextargets --format 'deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(SITE) $(RELEASE) main' \
    "Created-By: Packages" "Component: main" "Origin: Debian" | sort -u >"$work/sources.list"
  apt-get "${apt[@]}" --error-on=any update
  (cd "$work/$name-sources" && apt-get "${apt[@]}" source --download-only --only-source "${wanted[@]}" >/dev/null) ||
    die "cannot fetch the source of a library. If Debian has replaced its version, run apt-get upgrade first."
  tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -cf "$dist/$name-sources.tar" "$name-sources"
}

# in_image IMAGE COMMAND...
in_image() {
  local container status=0
  container=$(buildah from --pull=never "localhost/$1")
  buildah run "$container" -- "${@:2}" || status=$?
  buildah rm "$container" >/dev/null
  return "$status"
}

# release_debian NUMBER: this machine builds the package for its own release, and the Dockerfile the other.
release_debian() {
  local built=$work/debian$1 package name
  mkdir "$built"
  if [[ $1 == "$(debian_version)" ]]; then
    build_package "$built"
  else
    build_image "${CODENAMES[$1]}"
    in_image "quorate-build:${CODENAMES[$1]}" tar -C build/packages -c . | tar -C "$built" -x
  fi
  package=$(echo "$built"/*.deb)
  # Download sites rename files that have a tilde, and the checksums would no longer name them.
  name=$(basename "$package" | tr '~' .)
  cp "$package" "$dist/$name"
  dpkg-deb --fsys-tarfile "$package" | tar -xO ./usr/share/doc/quorate/components.tsv | add_components "$name"
}

release_debian12() { release_debian 12; }
release_debian13() { release_debian 13; }

release_image() {
  local name image=quorate:${CODENAMES[13]}
  name=$(archive_name).oci.tar
  build_image "${CODENAMES[13]}"
  buildah push --quiet "localhost/$image" "oci-archive:$dist/$name:quorate:$version"
  {
    in_image "${image/:/-build:}" sh -c 'dpkg-deb --fsys-tarfile build/packages/*.deb' |
      tar -xO ./usr/share/doc/quorate/components.tsv
    # shellcheck disable=SC2016  # dpkg's own placeholders
    in_image "$image" dpkg-query -W -f '${Package}\t${Version}\tsee /usr/share/doc/${Package}/copyright\tDebian\n' |
      grep -v '^quorate\s'
  } | add_components "$name"
}

# Each is built from a copy, so that it has no file of an earlier build.
release_clients() {
  local file
  install_packaging_tools
  tar -c --exclude={node_modules,dist,__pycache__} clients | tar -x -C "$work"
  (
    hatchling=$PWD/build/tools/hatchling/bin/hatchling
    cd "$work/clients/python" && "$hatchling" build --directory "$dist" && cd ../typescript &&
      npm install --no-audit --no-fund --prefer-offline --ignore-scripts && npm pack --pack-destination "$dist"
  ) >"$(log_file clients)" 2>&1 || { tail -n 40 "$(log_file clients)" >&2; die "cannot build the clients' packages"; }
  for file in "quorate-$version"{-py3-none-any.whl,.tar.gz,.tgz}; do
    [[ -f $dist/$file ]] || die "building the clients has not made $file"
    add_components "$file" </dev/null
  done
}

# release [--tag TAG] [--out DIRECTORY] [PART...]
command_release() {
  local out=build/dist parts=() part
  version=$(project_version)
  while (($#)); do
    case $1 in
      --tag) [[ ${2:-} == "v$version" ]] || die "the tag is '${2:-}', but must be v$version, as in CMakeLists.txt" ;;
      --out)
        out=${2:?--out needs a directory}
        [[ ! -e $out || -z $(ls -A "$out") ]] || die "$out is not empty"
        ;;
      *)
        [[ " ${RELEASE_PARTS[*]} " == *" $1 "* ]] || die "a release has no part '$1'; there are: ${RELEASE_PARTS[*]}"
        [[ " ${parts[*]} " == *" $1 "* ]] || parts+=("$1")
        ;;
    esac
    [[ $1 != --* ]] || shift
    shift
  done
  ((${#parts[@]})) || parts=("${USUAL_PARTS[@]}")
  check_versions

  # A release that fails leaves the former one as it is.
  umask 022
  mkdir -p build "$(dirname "$out")"
  work=$(mktemp -d "$PWD/build/dist-XXXXXX")
  trap 'rm -rf "$work"' EXIT
  dist=$work/dist
  mkdir "$dist"
  printf 'file\tcomponent\tversion\tlicence\torigin\n' >"$dist/COMPONENTS.tsv"
  for part in "${parts[@]}"; do "release_$part"; done
  (cd "$dist" && sha256sum -- * >../SHA256SUMS && mv ../SHA256SUMS .)
  [[ $out != build/dist ]] || rm -rf build/dist
  mv -T "$dist" "$out"
  du -h --apparent-size "$out"/*
}
