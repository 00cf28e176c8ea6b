package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Quote;
import io.vigil.core.cluster.BusTarget;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.node.FuzzNode;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import java.util.ArrayList;
import java.util.List;

/**
 * Server, Sentinel, ACL and cluster configuration files. A node either rejects them with a {@link
 * ConfigError}, or starts and can restart from the files as it rewrote them.
 */
final class ConfigTarget implements FuzzTarget {
  static final int SERVER = 0;
  static final int SENTINEL = 1;
  static final int ACL = 2;
  static final int NODES = 3;

  private static final String USERS =
      "user a on >secret ~k* %R~r* &c* +@read -get +config|get +select|1 (+set ~s*)\n";

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    new ConfigRegistry(new Settings(new ManualEnv()))
        .get(List.of("*"))
        .forEach(
            (name, value) -> seeds.add(Samples.input(SERVER, name + " " + Quote.ifNeeded(value))));
    seeds.add(Samples.input(SERVER, "# c\ninclude conf.d/[a-z]*.conf\nrename-command GET 'g'\n"));
    seeds.add(Samples.input(SERVER, "replicaof primary 6379\nmaxmemory 1gb\n" + USERS));
    seeds.add(Samples.input(ACL, USERS + "user b off #" + "0".repeat(64) + " allkeys\n"));
    seeds.add(Samples.input(NODES, BusTarget.nodesFile(0)));
    seeds.add(Samples.input(NODES, BusTarget.nodesFile(3)));
    MemoryDisk sentinel =
        files(SENTINEL, "sentinel monitor m 127.0.0.1 6379 2".getBytes(ISO_8859_1));
    startAndRestart(sentinel, SENTINEL);
    seeds.add(Samples.input(SENTINEL, sentinel.bytes(FuzzNode.CONFIG_FILE)));
    String options =
        "down-after-milliseconds m 100;failover-timeout m 100;parallel-syncs m 1;auth-pass m p;"
            + "auth-user m u;config-epoch m 1;leader-epoch m 1;current-epoch 1;announce-ip h;"
            + "announce-port 1;known-replica m 127.0.0.2 1;rename-command m CONFIG c;"
            + "resolve-hostnames yes;sentinel-user u;sentinel-pass p;myid ID;"
            + "known-sentinel m 127.0.0.3 1 ID";
    for (String option : options.replace("ID", "a".repeat(40)).split(";")) {
      seeds.add(Samples.input(SENTINEL, "sentinel monitor m 127.0.0.1 6379 2\nsentinel " + option));
    }
    return seeds;
  }

  @Override
  public void run(byte[] input) {
    if (input.length == 0) {
      return;
    }
    int kind = input[0] & 3;
    startAndRestart(files(kind, Samples.content(input)), kind);
  }

  private static void startAndRestart(MemoryDisk disk, int kind) {
    FuzzNode node;
    try {
      node = new FuzzNode(disk, kind == SENTINEL);
    } catch (ConfigError rejected) {
      assertThat(rejected.getMessage()).isNotBlank();
      return;
    }
    if (!node.isRunning()) {
      return;
    }
    node.world().advanceMs(100);
    node.connect().send("INFO").send("CONFIG", "REWRITE").send("ACL", "SAVE");
    node.assertNoUnexpectedFailure();
    try {
      new FuzzNode(disk.copy(), kind == SENTINEL).assertNoUnexpectedFailure();
    } catch (ConfigError e) {
      throw new AssertionError("Cannot restart from the rewritten files", e);
    }
  }

  private static MemoryDisk files(int kind, byte[] content) {
    MemoryDisk disk = new MemoryDisk();
    disk.put("conf.d/a.conf", "timeout 5\n".getBytes(ISO_8859_1));
    switch (kind) {
      case ACL -> {
        disk.put(FuzzNode.CONFIG_FILE, "aclfile users.acl".getBytes(ISO_8859_1));
        disk.put("users.acl", content);
      }
      case NODES -> {
        disk.put(FuzzNode.CONFIG_FILE, "cluster-enabled yes".getBytes(ISO_8859_1));
        disk.put("nodes.conf", content);
      }
      default -> disk.put(FuzzNode.CONFIG_FILE, content);
    }
    return disk;
  }
}
