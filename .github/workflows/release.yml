# Publishes a release for x86-64 and arm64 when a tag such as v1.2.3 is pushed. tools/dist.sh has the steps.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        include:
          - runner: ubuntu-24.04
            parts: archive sources debian12 debian13 image clients
          - runner: ubuntu-24.04-arm
            parts: archive sources debian12 debian13 image
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 180
    container:
      image: debian:12
      # Buildah and the tests make namespaces and mounts. Buildah's layers need a file system that is not an overlay.
      options: --privileged
      volumes:
        - /mnt/cache:/cache
    env:
      XDG_CACHE_HOME: /cache
    defaults:
      run:
        shell: bash
    steps:
      - name: Update the libraries that the archive will contain
        run: apt-get update && apt-get upgrade -y && apt-get install -y --no-install-recommends ca-certificates curl git
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Fetch SQLite from elsewhere than npm
        if: vars.SQLITE_SOURCE_URL != ''
        env:
          URL: ${{ vars.SQLITE_SOURCE_URL }}
        run: |
          curl --fail --location --max-time 600 --output /cache/sqlite-source "$URL"
          echo QUORATE_SQLITE_SOURCE=/cache/sqlite-source >>"$GITHUB_ENV"
      - name: Build
        env:
          PARTS: ${{ matrix.parts }}
        run: |
          read -ra parts <<<"$PARTS"
          ./dev release --tag "$GITHUB_REF_NAME" "${parts[@]}"
      - name: Test on this architecture
        run: ./dev test unit contract mount packages && ./dev image
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.runner }}
          path: build/dist
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/download-artifact@v4
        with:
          path: built
      - name: Join the files of both architectures
        run: |
          mkdir dist
          for directory in built/*; do
            (cd "$directory" && sha256sum --check --quiet SHA256SUMS)
            cp "$directory"/quorate* dist/
          done
          awk 'NR == 1 || FNR > 1' built/*/COMPONENTS.tsv >dist/COMPONENTS.tsv
          (cd dist && sha256sum -- *) >SHA256SUMS
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Quorate ${GITHUB_REF_NAME#v}" \
            --notes "CHANGELOG.md lists the changes, and docs/start/install.md explains the files." dist/* SHA256SUMS
