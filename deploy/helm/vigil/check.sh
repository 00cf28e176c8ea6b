#!/bin/sh
# check.sh [NAME VALUE REMEDY]...: refuses a change of a fixed value, where the chart could not look it up while rendering.
# LIVE has the recorded layout, and `server`, the configuration of the running revision. An empty REMEDY marks a count,
# which only drain.sh can lower, so only while the release runs.
set -eu

recorded() {
  if [ -e "$LIVE/$1" ]; then
    cat "$LIVE/$1"
  elif [ "$1" != mode ] || [ ! -e "$LIVE/server" ]; then
    return 1
  # While the volumes are expanded, only the configuration is left.
  elif grep -q '^vigil-group-timeout ' "$LIVE/server"; then
    echo group
  elif grep -q '^cluster-node-timeout ' "$LIVE/server"; then
    echo cluster
  else
    echo sentinel
  fi
}

refuse() {
  echo "$* $FRESH_START"
  exit 1
}

while [ $# -gt 0 ]; do
  if was=$(recorded "$1"); then
    if [ -n "$3" ]; then
      [ "$was" = "$2" ] || refuse "$1 cannot change from \"$was\" to \"$2\". $3"
    elif [ ! -e "$LIVE/server" ] && [ "$was" -gt "$2" ]; then
      refuse "The volumes were written with $1=$was. Install with that, and then lower it."
    fi
  fi
  shift 3
done
