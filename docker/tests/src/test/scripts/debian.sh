#!/usr/bin/env bash
# Installs $PACKAGE, runs its unit's commands, and purges it. The system's directories are overlaid, so the machine stays as it is.
: "${PACKAGE:?}"
mkdir layers
mount -t tmpfs tmpfs layers
for directory in etc usr var; do
  mkdir layers/{,work-}$directory
  mount -t overlay overlay -o "lowerdir=/$directory,upperdir=$PWD/layers/$directory,workdir=$PWD/layers/work-$directory" /$directory
done
# Hides the machine's own systemd from the package's scripts.
mount -t tmpfs tmpfs /run

dpkg -i "$PACKAGE"
test -s /usr/share/moldau/lib/moldau.aot
[[ $(stat -c '%U %a' /var/lib/moldau) == "moldau 750" ]]
[[ $(stat -c '%U:%G %a' /etc/moldau/server.properties) == "root:moldau 640" ]]

unit=/usr/lib/systemd/system/moldau.service
if command -v systemd-analyze >/dev/null; then
  systemd-analyze verify --man=no "$unit"
fi
setting() { sed -n "s/^$1=//p" "$unit"; }
install -d -o moldau "/run/$(setting RuntimeDirectory)"
# Becomes the unit's command $1.
unit_command() {
  local words
  read -ra words <<<"$(setting "$1")"
  cd "$(setting WorkingDirectory)" && umask "$(setting UMask)" &&
    exec setpriv --reuid "$(setting User)" --regid "$(setting Group)" --clear-groups --no-new-privs \
      env -i PATH=/usr/bin:/bin "JAVA_HOME=$JAVA_HOME" "$(setting Environment)" "MAINPID=${node:-}" "${words[@]}"
}
# Starts as systemd does, with the setting $1 added, and succeeds if 'systemctl start' would.
cp /etc/moldau/server.properties sample
start() {
  (cat sample && echo "$1") >/etc/moldau/server.properties
  (unit_command ExecStartPre) || return
  (unit_command ExecStart) >node.log 2>&1 &
  node=$!
  (unit_command ExecStartPost) >start.log 2>&1
}

start log.retention.hours=7d && false
grep -q 'exited before it was ready' start.log
grep -q log.retention.hours node.log

# The host that is started first, whether or not it is the one that founds the cluster.
for controllers in localhost:9093,localhost:9095 localhost:9095,localhost:9093; do
  start "controller.quorum.bootstrap.servers=$controllers"$'\nlog.dirs=/var/lib/moldau/first'
  grep -q 'waits for the metadata quorum' start.log
  stop_cleanly "$node"
  rm -rf /var/lib/moldau/first
done

start ''
/usr/share/moldau/bin/probe /ready
grep -q moldau.aot "/proc/$node/cmdline"
round_trip moldau
# A single node never gets a permission, and does not wait for one.
(unit_command ExecStop) >stop.log 2>&1
grep -q 'without the controller' stop.log && false
stop_cleanly "$node"

dpkg --purge moldau
test ! -e /usr/share/moldau
test ! -e /etc/moldau/server.properties
test -s /var/lib/moldau/check-0/00000000000000000000.log
echo "the data is kept"
