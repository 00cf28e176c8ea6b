#!/bin/sh
# drain.sh COUNT NEXT-SHARD-HOST VIGIL-CLI-OPTION...: removes the shards numbered COUNT and above, and waits until they have left.
set -eu
count=$1 next=$2
shift 2
while :; do
  status=$(vigil-cli "$@" shards status 2>&1) || true
  case $status in
    state:*)
      surplus=$(echo "$status" | sed -n 's/^shard[0-9]*:.*nodes=\([^ ,.]*-shard-\([0-9]*\)-[0-9]*\.[^ ,]*\).*/\2 \1/p' |
        while read -r number node; do [ "$number" -lt "$count" ] || echo "$node"; done)
      [ -n "$surplus" ] || exit 0
      for node in $surplus; do vigil-cli "$@" shards remove "$node" || true; done
      echo "$status" | grep -E '^(waiting_for|slots_to_move):'
      ;;
    *)
      # Without a surplus pod, an upgrade must not depend on a deployment that it may be meant to repair.
      getent hosts "$next" > /dev/null || exit 0
      echo "$status"
      ;;
  esac
  sleep 2
done
