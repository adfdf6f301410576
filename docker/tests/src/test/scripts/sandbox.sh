#!/usr/bin/env bash
# The beginning of every script that Sandbox runs.
set -Eeuo pipefail
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND"; tail -n 20 ./*.log 2>/dev/null' ERR
ip link set lo up

# Repeats a command until it succeeds, for up to two minutes.
await() {
  local deadline=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || { "$@"; return; }
    sleep 0.2
  done
}

# Writes a record with the launcher $1 and reads it back from localhost:9092.
round_trip() {
  "$1" topics create check
  echo "a record" | "$1" produce check
  [[ $("$1" consume check --from-beginning -e) == "a record" ]]
}

# Stops the node with the process id $1 by SIGTERM, and requires a clean shutdown.
stop_cleanly() {
  local status=0
  kill "$1"
  wait "$1" || status=$?
  ((status == 143))
}
