#!/bin/sh
set -eu
case ${1:--} in -* | *.conf) set -- redis-server "$@" ;; esac

# Take over a data directory that the engine created for root, then drop privileges.
case $(id -u):$1 in
  0:redis-server | 0:redis-sentinel | 0:vigil-server | 0:vigil-sentinel | 0:vigil)
    chown -R -h redis /data || echo "vigil: some files in /data keep their owner" >&2
    exec setpriv --reuid redis --regid redis --clear-groups "$@" ;;
esac
exec "$@"
