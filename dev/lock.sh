# shellcheck shell=bash
# File locks that end with their holder; to be sourced by bash.

# try_lock [-n]: locks the file on standard input. macOS has no flock(1), but it has Perl.
try_lock() {
  if command -v perl > /dev/null; then
    LC_ALL=C perl -e 'use Fcntl ":flock"; exit !flock(STDIN, LOCK_EX | (@ARGV ? LOCK_NB : 0))' -- "$@"
  elif command -v flock > /dev/null; then
    flock "$@" 0
  else
    echo "vigil: this machine has neither perl nor flock, so do not start a second build beside this one" >&2
  fi
}

# lock DESCRIPTOR REASON-TO-WAIT
lock() {
  if try_lock -n <&"$1"; then return 0; fi
  echo "vigil: $2, waiting for it" >&2
  try_lock <&"$1"
}
