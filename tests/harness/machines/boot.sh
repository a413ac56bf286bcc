#!/usr/bin/env bash
# Boots a machine, and ends when that halts. It must start in the machine's directory and cgroup, and in a new network
# namespace. machine.py sets the variables NAME, ADDRESS, GATEWAY, NUMBER, SYSTEM and SWITCH, which is a process id.
set -euo pipefail

if (($# == 0)); then
  ip link add eth0 address "$(printf '02:00:00:00:00:%02x' "$NUMBER")" type veth peer name "$NAME" netns "$SWITCH"
  nsenter --target "$SWITCH" --net ip link set "$NAME" master bridge up
  ip address add "$ADDRESS/24" dev eth0
  ip link set eth0 up
  ip route add default via "$GATEWAY"
  exec unshare --mount --cgroup --pid --fork --kill-child --mount-proc "$0" unshared
fi

mkdir -p changes work root disk ../shared
# systemd-nspawn must see the machine's cgroup as the root, and no hierarchy of version 1.
mount -t cgroup2 none root
umount --recursive /sys/fs/cgroup
mount --move root /sys/fs/cgroup
mount -t overlay overlay -o "lowerdir=$SYSTEM,upperdir=changes,workdir=work,index=off" root
mount -t tmpfs tmpfs /run
echo "$NAME" >root/etc/hostname
printf '127.0.0.1 localhost\n%s %s\n' "$ADDRESS" "$NAME" >root/etc/hosts

# The system's own systemd-nspawn, so that this computer needs no systemd. It keeps the kernel's settings read-only.
libraries=$SYSTEM/usr/lib/$(uname -m)-linux-gnu
export SYSTEMD_NSPAWN_API_VFS_WRITABLE=network SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1
exec "$libraries"/ld-linux-*.so.? --library-path "$libraries:$libraries/systemd" "$SYSTEM/usr/bin/systemd-nspawn" \
  --boot --directory=root --machine="$NAME" --uuid="$(printf '%032x' "$NUMBER")" --register=no --keep-unit \
  --link-journal=no --resolv-conf=off --timezone=off --console=read-only --network-namespace-path=/proc/self/ns/net \
  --capability=CAP_NET_ADMIN --system-call-filter='@keyring bpf' --bind="$PWD/disk:/disk" \
  --bind="${PWD%/*}/shared:/shared"
