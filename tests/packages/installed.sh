#!/usr/bin/env bash
# usage: installed.sh PACKAGE: installs the package in an empty Debian, boots that with its own systemd, network and
# processes, and uses the service there. Needs root. `./dev package --test` runs it.
set -euo pipefail

# Runs in new namespaces, and becomes the init of the system in $1.
boot() {
  cd "$1"
  mount --make-rprivate /
  mount --bind . . && cd "$1"
  mount -t proc proc proc
  mount -t sysfs sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount -t tmpfs tmpfs run
  mount -t tmpfs tmpfs dev
  local device
  for device in null zero full random urandom tty fuse; do
    touch "dev/$device"
    mount --bind "/dev/$device" "dev/$device"
  done
  mkdir dev/shm dev/pts run/host
  mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
  ln -s pts/ptmx dev/ptmx
  ip link set lo up
  pivot_root . run/host
  umount -l /run/host
  exec env -i container=test PATH="$PATH" /lib/systemd/systemd --unit=multi-user.target
}

if [[ $1 == boot ]]; then boot "$2"; fi

package=$1
system=$(mktemp -d /var/tmp/quorate-installed-XXXXXX)
chmod 755 "$system"
init=
clean_up() {
  [[ -z $init ]] || kill -9 "$(pgrep -P "$init")" || true  # and with it, all that runs there
  wait
  rm -rf --one-file-system "$system"
}
trap clean_up EXIT
trap 'echo "failed: line $LINENO: $BASH_COMMAND" >&2' ERR

# shellcheck disable=SC1091  # the system's own
debootstrap --variant=minbase "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$system" >"$system.log" ||
  { tail "$system.log"; exit 1; }
rm "$system.log"
cp "$package" "$system/quorate.deb"
chroot "$system" apt-get -qq update
DEBIAN_FRONTEND=noninteractive chroot "$system" \
  apt-get -qq install -y --no-install-recommends systemd-sysv sqlite3 /quorate.deb >/dev/null 2>&1

unshare --mount --pid --fork --uts --ipc --net --kill-child "$0" boot "$system" 2>/dev/null &
init=$!
inside() { nsenter --target "$(pgrep -P "$init")" --mount --pid --uts --ipc --net env -i PATH="$PATH" "$@"; }
# within SECONDS COMMAND...
within() {
  local end=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { echo "not in time: $*" >&2; inside journalctl --no-pager -n 50; return 1; }
    sleep 0.2
  done
}

guides=$(dirname "$0")/../../docs/operating
# block GUIDE WORDS: prints the guide's block that has these words.
block() { awk -v words="$2" -v RS='```' 'NR % 2 == 0 && index($0, words) { sub(/^[a-z]*\n/, ""); print }' "$guides/$1"; }
shows() { inside systemctl show -p StatusText --value "$1" | grep "$2"; }

within 30 inside systemctl is-active multi-user.target
echo "- installed, and not started"
[[ $(inside systemctl is-enabled quorate) == disabled && $(inside systemctl is-active quorate) == inactive ]]

echo "- started, it keeps what is written"
inside bash -ec "$(block deployments.md 'enable --now')" >/dev/null
shows quorate '^Serving' >/dev/null
inside quorate sql "CREATE TABLE t (id INTEGER PRIMARY KEY)" >/dev/null
inside quorate sql "INSERT INTO t VALUES (4711)" >/dev/null
inside quorate sql "SELECT id FROM t" | grep -q 4711

echo "- it reloads its configuration"
inside sed -i 's/^# log-requests = "false"/log-requests = "true"/' /etc/quorate/quorate.toml
inside systemctl reload quorate
within 5 inside bash -c "journalctl -u quorate | grep 'log-requests was changed'"

echo "- killed, it comes back"
killed=$(inside systemctl show -p MainPID --value quorate)
inside bash -c "kill -9 $killed"
within 15 inside bash -c "systemctl show -p MainPID --value quorate | grep -vx '0\|$killed' && quorate health"
inside quorate sql "SELECT id FROM t" | grep -q 4711

echo "- hanging, it is killed and comes back"
mkdir "$system/etc/systemd/system/quorate.service.d"
printf '[Service]\nWatchdogSec=5\n' >"$system/etc/systemd/system/quorate.service.d/watchdog.conf"
inside bash -ec 'systemctl daemon-reload; systemctl restart quorate'
hung=$(inside systemctl show -p MainPID --value quorate)
sleep 8
inside bash -c "kill -STOP $hung"
within 30 inside bash -c "systemctl show -p MainPID --value quorate | grep -vx '0\|$hung' && quorate health"
rm "$system/etc/systemd/system/quorate.service.d/watchdog.conf"

echo "- it writes a backup that restores, and writes elsewhere only if allowed"
inside install -d -o quorate /disk1
block deployments.md ReadWritePaths >"$system/etc/systemd/system/quorate.service.d/override.conf"
inside systemctl daemon-reload
inside bash -ec "$(block deployments.md backup-to)"
within 60 inside bash -c 'quorate status | grep "Backup: up to date"'
inside quorate restore --from /mnt/backups --db /root/restored.db >/dev/null
[[ $(inside sqlite3 /root/restored.db 'SELECT id FROM t') == 4711 ]]
sandbox=$(inside systemctl show -p MainPID --value quorate)
inside nsenter --target "$sandbox" --mount test -w /disk1 -a ! -w /mnt

echo "- an application starts after its mount, and restarts with it"
cat >"$system/etc/systemd/system/app.service" <<'UNIT'
[Service]
User=www-data
ExecStartPre=/usr/bin/sqlite3 /mnt/app/app.db "CREATE TABLE IF NOT EXISTS starts (n); INSERT INTO starts VALUES (1)"
ExecStart=/bin/sleep infinity
UNIT
# As the guide ties it to the mount.
block mount-deploy.md BindsTo >>"$system/etc/systemd/system/app.service"
echo 'MOUNT_OPTIONS=--database app.db --allow-user www-data' >"$system/etc/quorate/mount-app.env"
has_starts() { inside quorate sql --database app.db "SELECT 'starts=' || count(*) FROM starts" | grep "starts=$1"; }
inside systemctl enable --quiet app
inside systemctl enable --quiet --now quorate-mount@app
within 10 has_starts 1
inside systemctl kill --signal KILL quorate-mount@app
within 20 has_starts 2
inside systemctl stop quorate-mount@app
[[ $(inside systemctl is-active app) == inactive && $(inside systemctl is-active quorate-mount@app) == inactive ]]
if inside findmnt /mnt/app; then exit 1; fi

echo "- a mount that cannot start is tried again"
echo 'QUORATE_URL=http://127.0.0.1:1' >"$system/etc/quorate/mount-lost.env"
inside systemctl start --no-block quorate-mount@lost
within 90 inside bash -c 'systemctl show -p NRestarts --value quorate-mount@lost | grep -vx 0'
inside systemctl stop quorate-mount@lost

echo "- a standby with a command is active, and mounts once the owner is stopped"
for name in owner standby; do
  echo 'MOUNT_OPTIONS=--exclusive --database app.db --allow-user www-data -- runuser -u www-data -- sleep infinity' \
    >"$system/etc/quorate/mount-$name.env"
done
inside systemctl start quorate-mount@owner
inside systemctl start quorate-mount@standby
shows quorate-mount@standby '^Standing by' >/dev/null
inside systemctl stop quorate-mount@owner
[[ $(inside systemctl is-active quorate-mount@owner) == inactive ]]
within 10 shows quorate-mount@standby '^Mounted'

echo "- a standby without a command is not active until then"
echo 'MOUNT_OPTIONS=--exclusive --database app.db' >"$system/etc/quorate/mount-plain.env"
inside systemctl start --no-block quorate-mount@plain
within 10 shows quorate-mount@plain '^Standing by'
[[ $(inside systemctl is-active quorate-mount@plain) == activating ]]
inside systemctl stop quorate-mount@standby
within 10 inside systemctl is-active quorate-mount@plain
inside systemctl stop quorate-mount@plain

echo "- an application on a volume keeps its files when its host is killed"
echo 'RUN_COMMAND=sh -c "echo started >>/var/lib/wiki/starts; exec sleep infinity"' >"$system/etc/quorate/run-wiki.env"
has_lines() { inside grep -c started /var/lib/wiki/starts | grep -x "$1"; }
inside systemctl start quorate-run@wiki
within 30 inside bash -c 'quorate volume ls wiki | grep " 8 .* starts"'
inside systemctl kill --signal KILL quorate-run@wiki
within 60 has_lines 2
inside systemctl stop quorate-run@wiki
[[ $(inside systemctl is-active quorate-run@wiki) == inactive ]]

echo "- a mistake in the configuration stops it for good"
inside bash -c 'echo "nothing = 1" >> /etc/quorate/quorate.toml'
if inside systemctl restart quorate 2>/dev/null; then exit 1; fi
within 5 inside systemctl is-failed quorate
inside journalctl -u quorate | grep -q 'nothing is no setting'
inside sed -i '/^nothing/d' /etc/quorate/quorate.toml

echo "- a witness needs a configuration, and starts without its cluster"
if inside systemctl start quorate-witness 2>/dev/null; then exit 1; fi
inside bash -c 'printf "peer-listen = \"127.0.0.1:7100\"\njoin = [\"127.0.0.1:7101\"]\n" > /etc/quorate/witness.toml'
inside systemctl start quorate-witness
inside quorate health
shows quorate-witness '^Cannot read' >/dev/null
inside systemctl stop quorate-witness

echo "- cluster init and join start services, as the user quorate"
inside bash -ec 'systemctl stop quorate; mkdir /root/former; cp -a /etc/quorate /root/former/etc
  mv /var/lib/quorate /root/former/data; rm -r /etc/quorate/witness.toml /var/lib/quorate-witness
  sed -i "/^backup-to/d" /etc/quorate/quorate.toml'
printed=$(inside quorate cluster init --service --address 127.0.0.1)
login=$(grep '^  export' <<<"$printed")
inside bash -ec "$(grep -m 1 '^  quorate cluster join' <<<"$printed") --witness --listen 127.0.0.1:8081 --peer-listen 127.0.0.1:7102" >/dev/null
inside bash -ec "$login; quorate node wait --count 2; systemctl restart quorate; quorate node wait; quorate sql 'SELECT 1'" >/dev/null
[[ $(inside systemctl is-enabled quorate-witness) == enabled && $(inside stat -c %U /var/lib/quorate/node.key) == quorate ]]
inside bash -ec 'systemctl disable --quiet --now quorate-witness; systemctl stop quorate; rm -r /etc/quorate /var/lib/quorate
  mv /root/former/etc /etc/quorate; mv /root/former/data /var/lib/quorate'

echo "- removed, it leaves the data"
inside systemctl start quorate
inside systemctl start quorate-mount@app
inside apt-get -qq purge -y quorate >/dev/null 2>&1
[[ $(inside systemctl is-active quorate) == inactive && -f $system/var/lib/quorate/n1/data.db ]]
[[ ! -e $system/etc/quorate/quorate.toml && ! -L $system/etc/systemd/system/multi-user.target.wants/quorate.service ]]
[[ $(inside systemctl is-active quorate-mount@app) == inactive && ! -e $system/var/cache/quorate ]]
echo "the package works"
