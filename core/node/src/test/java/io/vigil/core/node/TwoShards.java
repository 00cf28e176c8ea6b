package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Ascii;
import io.vigil.core.cluster.Heard;
import java.util.function.BiFunction;

/** Two primaries without a bus, between which the slot of the hash tag {@code {b}} migrates. */
final class TwoShards {
  private static final String FROM = "a".repeat(40);
  private static final String TO = "b".repeat(40);
  private static final String MAP =
      FROM
          + " 10.0.0.1:6379@16379 %smaster - 0 0 1 connected 0-9999\n"
          + TO
          + " 10.0.0.2:6379@16379 %smaster - 0 0 2 connected 10000-16383\n"
          + "vars currentEpoch 2 lastVoteEpoch 0\n";

  final CommandTester source;
  final CommandTester target;
  private TestClient link;
  private TestClient accepted;

  /** Starts a node with options and a disk. */
  interface Starter extends BiFunction<String, MemoryDisk, CommandTester> {}

  TwoShards(Starter forSource, Starter forTarget) {
    source = start(forSource, MAP.formatted("myself,", ""), TO);
    target = start(forTarget, MAP.formatted("", "myself,"), FROM);
  }

  private static CommandTester start(Starter starter, String map, String peer) {
    MemoryDisk disk = new MemoryDisk();
    disk.put("nodes.conf", Ascii.bytes(map));
    CommandTester node = starter.apply("enable-debug-command yes\n" + Heard.WITHOUT_BUS, disk);
    Heard.from(node.node().cluster(), peer);
    node.world().advanceMs(3000);
    return node;
  }

  /** Returns the source's end of the link, with the snapshot open and nothing copied yet. */
  TestClient startMigration() {
    assertThat(source.text("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", TO))
        .isEqualTo("+OK\r\n");
    link = source.world().outgoing().getLast();
    link.accept();
    accepted = target.connect();
    accepted.sendRaw(link.takeText());
    target.world().advanceMs(10);
    link.arrives(accepted.takeText());
    return link;
  }

  /** Carries the bytes that wait on the link, and lets a little time pass. */
  void relay() {
    accepted.sendRaw(link.takeText());
    link.sendRaw(accepted.takeText());
    source.world().advanceMs(10);
    target.world().advanceMs(10);
  }

  /** Relays until the target has the slot or either side gives up; returns both sides' reports. */
  String finishMigration() {
    String reports = "";
    for (int i = 0; i < 1000 && !reports.contains("success") && !reports.contains("failed"); i++) {
      relay();
      reports =
          source.text("CLUSTER", "GETSLOTMIGRATIONS") + target.text("CLUSTER", "GETSLOTMIGRATIONS");
    }
    return reports;
  }
}
