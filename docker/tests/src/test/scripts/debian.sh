#!/usr/bin/env bash
# Installs $PACKAGE, runs its unit's command, and purges it. The system's directories are overlaid, so the machine stays as it is.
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
read -ra start <<<"$(setting ExecStart)"
(cd "$(setting WorkingDirectory)" && umask "$(setting UMask)" &&
  exec setpriv --reuid "$(setting User)" --regid "$(setting Group)" --clear-groups --no-new-privs \
    env -i PATH=/usr/bin:/bin "JAVA_HOME=$JAVA_HOME" "${start[@]}") >node.log 2>&1 &
node=$!
await grep 'is ready: node' node.log
grep -q moldau.aot "/proc/$node/cmdline"
round_trip moldau
stop_cleanly "$node"

dpkg --purge moldau
test ! -e /usr/share/moldau
test ! -e /etc/moldau/server.properties
test -s /var/lib/moldau/check-0/00000000000000000000.log
echo "the data is kept"
