"""A private network in which one address is far away. It needs root, and /dev/net/tun in place of netem."""
import ctypes
import fcntl
import os
import select
import struct
import subprocess
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event
from typing import TypeVar

FAR = "127.0.0.2"
CLONE_NEWNET = 0x40000000
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
ROUTES = f"""link set lo up
link set far up mtu 32000 txqueuelen 5000
route add {FAR} dev far src {FAR} table 100
rule add pref 20 lookup local
rule del pref 0
rule add pref 10 to {FAR} iif lo lookup 100
"""

Result = TypeVar("Result")


def delay_packets(device: int, seconds: float, distant: Event, done: Event) -> None:
    packets: deque[tuple[float, bytes]] = deque()
    while not done.is_set():
        if select.select([device], [], [], max(0, packets[0][0] - time.monotonic()) if packets else 0.1)[0]:
            packets.append((time.monotonic() + (seconds if distant.is_set() else 0), os.read(device, 65536)))
        while packets and packets[0][0] <= time.monotonic():
            os.write(device, packets.popleft()[1])


def with_round_trip(seconds: float, work: Callable[[Event], Result]) -> Result:
    """Runs `work` in a thread with its own network namespace, where connections to FAR have that round trip once it sets the event."""
    def isolated() -> Result:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            raise SystemExit(f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}")
        with open("/dev/net/tun", "r+b", buffering=0) as device:
            fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"far", IFF_TUN | IFF_NO_PI))
            for name, value in {"far/route_localnet": 1, "far/accept_local": 1, "far/rp_filter": 0, "all/rp_filter": 0}.items():
                Path("/proc/sys/net/ipv4/conf", name).write_text(str(value))
            subprocess.run(["ip", "-batch", "-"], input=f"address add {FAR}/32 dev far\n{ROUTES}", text=True, check=True)
            distant, done = Event(), Event()
            link = pool.submit(delay_packets, device.fileno(), seconds / 2, distant, done)
            try:
                return work(distant)
            finally:
                done.set()
                link.result()

    with ThreadPoolExecutor(2) as pool:
        return pool.submit(isolated).result()
