#!/usr/bin/env python3
"""Runs a command with the system call filter and the environment of a systemd unit, without systemd.

Usage: as_unit.py UNIT-FILE COMMAND... The command keeps this process id. Needs systemd-analyze and libseccomp.
"""
import ctypes
import errno
import os
import subprocess
import sys
from pathlib import Path

ALLOW, RETURN_ERROR = 0x7FFF0000, 0x50000


def values(unit: Path, key: str) -> list[str]:
    lines = (line.partition("=") for line in unit.read_text().splitlines())
    return [word for name, _, value in lines if name == key for word in value.split()]


def system_calls(names: list[str]) -> set[str]:
    """Expands systemd's sets, such as @system-service."""
    calls = {name for name in names if not name.startswith("@")}
    if sets := [name for name in names if name.startswith("@")]:
        listing = subprocess.run(["systemd-analyze", "syscall-filter", *sets], stdout=subprocess.PIPE, text=True, check=True).stdout
        calls |= system_calls([line.strip() for line in listing.splitlines() if line.startswith(" ") and "#" not in line])
    return calls


def install(allowed: set[str], error: int) -> None:
    library = ctypes.CDLL("libseccomp.so.2")
    library.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(library.seccomp_init(RETURN_ERROR | error))
    for name in allowed:
        number = library.seccomp_syscall_resolve_name(name.encode())
        # The calls of other architectures have negative numbers.
        if number >= 0 and library.seccomp_rule_add(rules, ALLOW, number, 0) != 0:
            raise SystemExit(f"cannot allow {name}")
    if library.seccomp_load(rules) != 0:
        raise SystemExit("cannot install the seccomp filter")


def main() -> None:
    if len(sys.argv) < 3:
        raise SystemExit(__doc__)
    unit = Path(sys.argv[1])
    for assignment in values(unit, "Environment"):
        name, _, value = assignment.partition("=")
        os.environ[name] = value
    install(system_calls(["@default", *values(unit, "SystemCallFilter")]), getattr(errno, values(unit, "SystemCallErrorNumber")[-1]))
    os.execvp(sys.argv[2], sys.argv[2:])


if __name__ == "__main__":
    main()
