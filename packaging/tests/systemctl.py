#!/usr/bin/python3
"""Stands in for systemd on ./machines: systemctl start|stop|restart|enable|disable|is-active|status [--now] [--no-block] UNIT...

It follows a unit's command, environment, user, umask, directories, ProtectHome, ProtectSystem and readiness notification.
It has no restarts, dependencies, cgroups or system call filter. A unit's output goes to /var/log/UNIT.journal.
"""

import os
import select
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

DIRECTORIES = {"StateDirectory": "/var/lib", "CacheDirectory": "/var/cache", "LogsDirectory": "/var/log"}


def assignments(path: str) -> dict[str, str]:
    pairs = (line.split("=", 1) for line in Path(path).read_text().splitlines() if "=" in line and line[0] != "#")
    return {name: value.strip('"') for name, value in pairs}


def running(name: str) -> int | None:
    try:
        pid = int(Path(f"/run/{name}.pid").read_text())
    except FileNotFoundError:
        return None
    return pid if Path(f"/proc/{pid}").exists() else None


def script(unit: dict[str, str]) -> str:
    user = unit["User"]
    lines = [
        f"install -d -o {user} -g {user} -m {unit.get(key + 'Mode', '755')} {parent}/{unit[key]}"
        for key, parent in DIRECTORIES.items()
        if key in unit
    ]
    if "ProtectHome" in unit:
        lines.append("mount -t tmpfs -o mode=0 none /home")
    if "ProtectSystem" in unit:
        lines += [f"mount --bind {path.lstrip('-')} {path.lstrip('-')}" for path in unit.get("ReadWritePaths", "").split()]
        lines += [f"mount --rbind {path} {path}; mount -o remount,bind,ro {path}" for path in ("/usr", "/etc")]
    lines += [f"cd {unit.get('WorkingDirectory', '/')}", f"umask {unit.get('UMask', '022')}"]
    lines.append(f"exec setpriv --reuid={user} --regid={user} --init-groups --no-new-privs {unit['ExecStart']}")
    return "\n".join(lines)


def start(name: str, waits: bool) -> None:
    unit = assignments(f"/lib/systemd/system/{name}.service")
    env = {"PATH": "/usr/sbin:/usr/bin", "VIGIL_HEAP": "240"}  # the machines share one memory
    if "EnvironmentFile" in unit:
        env |= assignments(unit["EnvironmentFile"].lstrip("-"))
    notifies = unit.get("Type") == "notify"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifications, open(f"/var/log/{name}.journal", "a") as log:
        if notifies:
            notifications.bind("\0" + name)
            env["NOTIFY_SOCKET"] = "@" + name
        command = ["unshare", "--mount", "sh", "-fec", script(unit)]
        process = subprocess.Popen(command, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        Path(f"/run/{name}.pid").write_text(str(process.pid))
        while notifies and waits:
            if process.poll() is not None:
                sys.exit(f"{name} has failed:\n{Path(log.name).read_text()}")
            waits = not (select.select([notifications], [], [], 0.2)[0] and b"READY=1" in notifications.recv(4096))


def main() -> None:
    verb, *names = (word.removesuffix(".service") for word in sys.argv[1:] if not word.startswith("-"))
    if "--now" in sys.argv:
        verb = {"enable": "start", "disable": "stop"}[verb]
    if verb in ("is-active", "status"):
        print("\n".join("active" if running(name) else "inactive" for name in names))
        sys.exit(0 if all(map(running, names)) else 3)
    if verb not in ("start", "stop", "restart", "enable", "disable", "daemon-reload"):
        sys.exit(__doc__)
    for name in names:
        if verb in ("stop", "restart") and (pid := running(name)):
            os.kill(pid, signal.SIGTERM)
            while running(name):
                time.sleep(0.1)
        if verb in ("start", "restart") and not running(name):
            start(name, "--no-block" not in sys.argv)


if __name__ == "__main__":
    main()
