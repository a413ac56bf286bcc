#!/usr/bin/env bash
# usage: system.sh DIRECTORY DEPENDENCIES
#
# Makes the system that all machines start from: this computer's release of Debian, with systemd and Docker. Machines
# reach no mirror, so it also gets the dependencies of the package under test, as `dpkg-deb --field` prints them.
set -euo pipefail

readonly SYSTEM=$1
packages=(systemd-sysv systemd-container dbus sudo iproute2 iptables iputils-arping ca-certificates curl python3 sqlite3
  busybox-static docker.io docker-registry e2fsprogs procps nftables rsync)
# shellcheck disable=SC1091  # the system's own
release=$(. /etc/os-release && echo "$VERSION_CODENAME")
[[ $release == bookworm ]] || packages+=(docker-cli)

apt_get() { DEBIAN_FRONTEND=noninteractive LC_ALL=C chroot "$SYSTEM" apt-get -qq -y --no-install-recommends "$@"; }

debootstrap --variant=minbase "$release" "$SYSTEM"
# Behind a proxy or a frozen mirror, apt needs the same settings as on this computer.
apt-config dump | grep -E '^Acquire::(Check-|https?::Proxy)' >"$SYSTEM/etc/apt/apt.conf.d/90builder" || true
echo force-unsafe-io >"$SYSTEM/etc/dpkg/dpkg.cfg.d/unsafe-io"
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$SYSTEM/usr/sbin/policy-rc.d"
mount -t proc -o ro proc "$SYSTEM/proc"
apt_get install "${packages[@]}"
apt_get satisfy "$2"
apt_get clean
umount "$SYSTEM/proc"

cd "$SYSTEM"
rm -r usr/sbin/policy-rc.d etc/apt/apt.conf.d/90builder var/lib/apt/lists/* etc/systemd/system/timers.target.wants
rm -f var/lib/dbus/machine-id etc/systemd/system/multi-user.target.wants/docker-registry.service
truncate --size 0 etc/machine-id etc/resolv.conf
echo 'c /dev/fuse 0666 root root - 10:229' >etc/tmpfiles.d/fuse.conf
# Docker's overlays cannot lie on the machine's own overlay.
mkdir -p etc/docker
echo '{"data-root": "/disk/docker"}' >etc/docker/daemon.json
