"""Faults that work on any server's process. Each lasts until `cleanup` closes."""
import ctypes
import os
import signal
import subprocess
from contextlib import ExitStack
from pathlib import Path

from comparison import wait_until
from distance import CLONE_NEWNET

# All nodes share one address, so the firewall tells them apart by group id. This command prefix gives each its own.
OWN_GROUP = """sh -c 'exec setpriv --regid $$ --keep-groups "$@"' sh """
BLACK_HOLE = """add table inet bench
add chain inet bench out {{ type filter hook output priority 0; }}
add chain inet bench in {{ type filter hook input priority 0; }}
add rule inet bench out meta skgid {group} meta length > 1500 meta mark set 1
add rule inet bench in meta mark 1 drop
"""


def kill(_: ExitStack, pid: int) -> None:
    os.kill(pid, signal.SIGKILL)


def freeze(_: ExitStack, pid: int) -> None:
    os.kill(pid, signal.SIGSTOP)


def isolate_network() -> None:
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
        raise SystemExit(f"the black hole needs root, for a network namespace: {os.strerror(ctypes.get_errno())}")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def drop_large_packets(cleanup: ExitStack, pid: int) -> None:
    """For a process that was started with OWN_GROUP, after `isolate_network`."""
    subprocess.run(["nft", "-f", "-"], input=BLACK_HOLE.format(group=os.stat(f"/proc/{pid}").st_gid), text=True, check=True)
    cleanup.callback(subprocess.run, ["nft", "delete table inet bench"], check=True)


def delay_fsyncs(cleanup: ExitStack, pid: int) -> None:
    """With strace, because a Go program bypasses a preloaded library such as slow_fsync.c."""
    calls = "fsync,fdatasync"
    tracer = subprocess.Popen(["strace", "-fqq", "-o", os.devnull, f"--trace={calls}", f"--inject={calls}:delay_enter=2s", "-p", str(pid)])
    cleanup.callback(tracer.wait)
    cleanup.callback(tracer.kill)
    wait_until(lambda: f"TracerPid:\t{tracer.pid}\n" in Path(f"/proc/{pid}/status").read_text() or None, "strace to attach")
