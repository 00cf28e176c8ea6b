"""Fills a cache whose memory a cgroup limits."""

import time

from support import connect, eventually, run

MIB = 1 << 20


def write(count, value_bytes):
    options = f"-t set -n {count} -d {value_bytes} -r 1000000000 -c 20 -P 16 --csv"
    run("redis-benchmark", *options.split())


def overfill(test, cgroup, limit_mib, seconds):
    """Writes values of mixed sizes for that long, and until keys are evicted. Nothing may be killed."""
    test.assertEqual(int((cgroup / "memory.max").read_text()), limit_mib * MIB)
    client = connect(6379)
    process = client.info("server")["run_id"]
    start, written = time.monotonic(), 0
    while time.monotonic() < start + seconds or not client.info("stats")["evicted_keys"]:
        for count, value_bytes in (20_000, 100), (8_000, 4_000), (640, 100_000):
            write(count, value_bytes)
            written += count * value_bytes
    info = client.info()
    test.assertEqual(info["total_system_memory"], limit_mib * MIB)
    test.assertEqual(info["run_id"], process)
    test.assertIn("oom_kill 0\n", (cgroup / "memory.events").read_text())
    print(
        f"wrote {written // MIB} MiB in {time.monotonic() - start:.0f} s, with {info['aof_rewrites']} AOF rewrites and"
        f" {info['rdb_saves']} snapshots; {info['used_memory_rss'] // MIB} MiB resident",
        flush=True,
    )


def await_saves(client):
    busy = "rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled"
    eventually("saves to end", lambda: not any(map(client.info("persistence").get, busy)))
