#!/bin/sh
# Starts a server with VIGIL_PASSWORD as requirepass and masterauth. As an option, it would show in the process list.
set -eu
quoted=$(printf %s "$VIGIL_PASSWORD" | sed 's/[\\"]/\\&/g')
exec docker-entrypoint.sh vigil-server "$@" - << END
requirepass "$quoted"
masterauth "$quoted"
END
