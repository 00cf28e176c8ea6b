#!/bin/sh
# drain.sh VIGIL-CLI-OPTION...: waits until the pods that this revision lacks hold no slots, votes or primary.
#
# MODE, SHARDS and PODS (per StatefulSet) describe this revision, and SHARDED is "yes" if it has the vigil-shards line.
# The StatefulSet of a component is $NAME-COMPONENT, with a Service of that name in $DOMAIN.
# LIVE has each running component's configuration, and server-addresses. The kubelet mounts them from the ConfigMaps, so they
# can show that nothing is removed even if no node answers. Otherwise only a node's reply is proof: silence never is.
# The kubelet also removes them when the release is uninstalled, which ends a hook that has outlived Helm.
set -u
options=$*

cli() {
  host=$1
  shift
  # shellcheck disable=SC2086 # a list of options
  timeout 20 vigil-cli $options -h "$host" "$@" 2>&1 | tr -d '\r'
}

pod() { echo "$NAME-$1-$2.$NAME-$1.$DOMAIN"; }
has() { echo "$1" | grep -q "$2"; }

# Prints the reason to wait, and fails.
hold() {
  echo "waiting: $*"
  return 1
}

# Only a directory that is mounted proves that a ConfigMap is absent.
absent() { [ -d "$LIVE" ] && [ ! -e "$LIVE/$1" ]; }

# nodes STATUS FIRST LAST: one node of each listed shard whose number is in that range.
# A group that waits to join is not listed, although waiting_for names it.
nodes() {
  for number in $(seq "$2" "$3"); do
    echo "$1" | grep '^shard[0-9]' | grep -o "[= ]$NAME-shard-$number-[0-9]*\.[^ ,]*" | cut -c 2- | head -n 1
  done
}

# Sets `status` to the list of shards, and `first` to the pod that gave it. The list is empty if most pods have no such command.
list_shards() {
  plain=0
  for number in $(seq 0 $((PODS - 1))); do
    first=$(pod server "$number")
    status=$(cli "$first" shards status)
    if has "$status" '^shard0:'; then return; fi
    if has "$status" '^ERR unknown command'; then plain=$((plain + 1)); fi
  done
  [ "$plain" -gt $((PODS / 2)) ] || hold "the first group does not list its shards: $status" || return
  status=
}

# An earlier revision may have begun to drain a shard that this one keeps. While it is down, its state does not show that.
cancel_drains() {
  list_shards || return
  for node in $(nodes "$(echo "$status" | grep -v state=serving)" 1 $((SHARDS - 1))); do
    echo "keeping $node: $(cli "$first" shards keep "$node")"
  done
}

may_drop_line() {
  if [ "$SHARDED" = yes ] || { [ -d "$LIVE" ] && ! grep -qs '^vigil-shards ' "$LIVE/server"; }; then return; fi
  list_shards || return
  if has "$status" '^spread:1'; then
    echo "group.shards cannot return to 0 while keys are spread; upgrade with group.shards=1 instead"
    exit 1
  fi
}

drain_shards() {
  absent "shard-$SHARDS" && return
  list_shards || return
  surplus=$(nodes "$status" "$SHARDS" 15)
  for node in $surplus; do echo "removing $node: $(cli "$first" shards remove "$node")"; done
  [ -z "$surplus" ] || hold "$(echo "$status" | grep -E '^(waiting_for|slots_to_move):' | tr '\n' ' ')" || return
  # A first group that has lost its files lists no other shard.
  for number in $(seq "$SHARDS" 15); do
    [ -e "$LIVE/shard-$number" ] || continue
    for ordinal in $(seq 0 $((PODS - 1))); do
      if has "$(cli "$(pod "shard-$number" "$ordinal")" info replication)" '^vigil_shard_slots:[1-9]'; then
        hold "shard-$number has slots, although the first group does not list it" || return
      fi
    done
  done
}

# Sets `primary` and `info` if a pod that stays is the component's primary. Otherwise asks the primary to hand over to one.
find_primary() {
  successor=
  for number in $(seq 0 $((PODS - 1))); do
    primary=$(pod "$1" "$number")
    info=$(cli "$primary" info replication)
    if has "$info" '^role:master' && has "$info" '^slave0:' && has "$info" '^vigil_voters_online:\|^vigil_voters:0'; then return; fi
    if has "$info" '^master_link_status:up'; then successor=$primary source=$(echo "$info" | sed -n 's/^master_host://p'); fi
  done
  if [ -n "$successor" ] && leaves "$1" "$source"; then cli "$source" failover to "$successor" 6379 timeout 5000; fi
  hold "none of the first $PODS pods of $NAME-$1 answers as the primary. The last said: $(echo "$info" | head -n 2)"
}

# leaves COMPONENT ADDRESS: whether this revision lacks that pod.
leaves() {
  ordinal=$(echo "$2" | sed -n "s/^$NAME-$1-\([0-9]*\)\..*/\1/p")
  [ "${ordinal:-0}" -ge "$PODS" ]
}

shrink() {
  find_primary "$1" || return
  voters=$(echo "$info" | sed -n 's/^vigil_voter[0-9]*:.*name=\([^,]*\).*/\1/p' |
    while read -r voter; do if leaves "$1" "$voter"; then echo "$voter"; fi; done)
  [ -n "$voters" ] || return 0
  if [ "$MODE" = group ]; then
    # shellcheck disable=SC2086 # a list of addresses
    cli "$primary" consistency remove $voters
  else
    # The first command removes a running voter, and the second a dead one.
    for voter in $voters; do
      cli "${voter%:*}" config set vigil-consistency async
      cli "$primary" consistency remove "$voter"
    done
  fi
  hold "$NAME-$1 still counts the votes of $voters"
}

# Slots are the operator's to move in this mode.
cluster_has_moved() {
  table=$(cli "$(pod server 0)" cluster nodes)
  has "$table" myself || hold "the cluster does not list its nodes: $table" || return
  kept=0
  for range in $(echo "$table" | grep -E ",$NAME-server-($(seq -s '|' 0 $((PODS - 1))))\." | cut -d ' ' -f 9- | sed 's/\[.*//'); do
    kept=$((kept + ${range#*-} - ${range%-*} + 1))
  done
  [ "$kept" = 16384 ] ||
    hold "the first $PODS pods have $kept of 16384 slots. Move the others there with vigil-cli --cluster rebalance" || return
  # Only the two nodes of an unfinished migration show it.
  for number in $(seq 0 $((PODS - 1))); do
    has "$(cli "$(pod server "$number")" cluster nodes)" 'myself[^[]*$' ||
      hold "$NAME-server-$number does not answer, or is migrating a slot; see vigil-cli --cluster check" || return
  done
}

drain_pods() {
  absent server && return
  if [ -e "$LIVE/server-addresses" ] && [ "$(tr , ' ' < "$LIVE/server-addresses" | wc -w)" -le "$PODS" ]; then return; fi
  if [ "$MODE" = cluster ]; then
    cluster_has_moved
  else
    for component in server $(seq -f shard-%g 1 $((SHARDS - 1))); do
      absent "$component" || shrink "$component" || return
    done
  fi
}

# An upgrade that removes nothing may be meant to repair the deployment, so it goes on if this fails.
if [ "$SHARDS" -gt 1 ] && ! absent shard-1; then cancel_drains; fi
until { [ "$MODE" != group ] || { may_drop_line && drain_shards; }; } && drain_pods; do sleep 2; done
