#!/bin/sh
# Starts a server or Sentinel as the user redis where that is possible, and any other command as it is.
# SKIP_FIX_PERMS, SKIP_DROP_PRIVS and VALKEY_EXTRA_FLAGS mean what they do in the official images.
set -euf

as_redis="setpriv --reuid redis --regid redis --clear-groups --no-new-privs"

# can_use PATH r|rw: whether the user redis has that access.
can_use() {
  $as_redis test -r "$1" && { [ "$2" = r ] || $as_redis test -w "$1"; }
}

# grant PATH r|rw: changes the owner only if necessary, since the path may be mounted from the host.
grant() {
  if can_use "$1" "$2" || [ -L "$1" ]; then return; fi
  # Without CAP_FOWNER, root can change the mode only before it gives the file away.
  chmod -f "u+$2X" -- "$1" || true
  chown redis -- "$1" || echo "vigil: $1 keeps its owner" >&2
}

# A volume that the engine created belongs to root. Another working directory is taken over only if it holds just data.
grant_data() {
  if [ -d /data ]; then give_tree /data; fi
  if [ "$PWD" != /data ] && [ -z "$(find . -mindepth 1 -maxdepth 1 ! -name '*.rdb' ! -name '*.rdb.*' \
    ! -name appendonlydir ! -name '*.aof.lock' ! -name 'nodes.conf*' ! -name lost+found)" ]; then
    give_tree "$PWD"
  fi
}

give_tree() {
  find "$1" ! -user redis -exec chown -h redis {} + || echo "vigil: some files in $1 keep their owner" >&2
}

# grant_configuration FILE r|rw: with its directory, if that holds nothing else.
grant_configuration() {
  directory=$(dirname -- "$1")
  if [ "$(ls -A -- "$directory")" = "${1##*/}" ]; then grant "$directory" "$2"; fi
  grant "$1" "$2"
}

# An umask other than the default is the operator's choice.
if [ "$(umask)" = 0022 ]; then umask 0077; fi

case ${1:--} in -* | *.conf) set -- redis-server "$@" ;; esac
case ${1##*/} in
  redis-server | valkey-server | vigil-server) access=r ;;
  redis-sentinel | valkey-sentinel | vigil-sentinel) access=rw ;; # a Sentinel keeps its state in its file
  vigil) access= ;;
  *) exec "$@" ;;
esac
configuration=
if [ -n "$access" ]; then
  # shellcheck disable=SC2086 # a list of options
  set -- "$@" ${VALKEY_EXTRA_FLAGS:-}
  previous=$1
  for argument in "$@"; do
    if [ "$argument" = --sentinel ]; then access=rw; fi
    if [ "$previous" = --sentinel ] && [ -f "$argument" ]; then configuration=$argument; fi
    previous=$argument
  done
  if [ -f "${2:-}" ]; then configuration=$2; fi
fi

if [ "$(id -u)" != 0 ] || [ -n "${SKIP_DROP_PRIVS:-}" ]; then exec "$@"; fi
if ! $as_redis true 2> /dev/null; then
  echo "vigil: running as root, because this container may not change its user; set 'user: \"999\"' to avoid that" >&2
  exec "$@"
fi
if [ -z "${SKIP_FIX_PERMS:-}" ]; then
  grant_data
  if [ -n "$configuration" ]; then grant_configuration "$configuration" "$access"; fi
fi
# The images of Redis 7 and Valkey run a Sentinel as root, so its file may be out of every other user's reach.
if [ "$access" = rw ] && [ -w "$configuration" ] && ! can_use "$configuration" rw; then
  echo "vigil: running as root, because the user redis cannot write $configuration" >&2
  exec "$@"
fi
exec $as_redis "$@"
