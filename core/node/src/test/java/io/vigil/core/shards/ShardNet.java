package io.vigil.core.shards;

import io.vigil.core.base.Address;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Connects whole nodes with each other and with scripted shards, in memory and without delay. */
public final class ShardNet {
  private static final int STEP_MS = 10;

  final Map<Address, ShardNode> nodes = new LinkedHashMap<>();
  final Map<Address, PlayedShard> played = new LinkedHashMap<>();
  long nowMs;

  private final List<Wire> wires = new ArrayList<>();
  private int started;

  private record Wire(ShardNode from, TestClient dialed, ShardNode to, TestClient accepted) {}

  static Address address(String host) {
    return new Address(host, 6379);
  }

  /** A group of one node, unless the options say otherwise. The first group is on "a". */
  public ShardNode start(String host, String... options) {
    return start(host, new MemoryDisk(), options);
  }

  ShardNode start(String host, MemoryDisk disk, String... options) {
    ManualEnv world = new ManualEnv(++started);
    world.passMs(nowMs);
    ShardNode node = new ShardNode(this, host, world, disk, String.join("\n", options));
    nodes.put(node.address, node);
    return node;
  }

  /** A scripted primary that owns these slots. Its id is derived from its host. */
  public PlayedShard play(String host, String slots) {
    PlayedShard shard = new PlayedShard(this, host, slots);
    played.put(shard.address, shard);
    return shard;
  }

  /** A group of two whose primary is on that host, because its address sorts first. */
  List<ShardNode> startPair(String host, String firstOptions, String secondOptions) {
    String line = "vigil-group " + address(host) + " " + address(host + "z");
    ShardNode one = start(host, line, firstOptions);
    ShardNode other = start(host + "z", line, secondOptions);
    await(() -> one.consensus().isViewFinal() && one.consensus().view().members().size() == 2);
    return List.of(one, other);
  }

  /** Returns its files. */
  MemoryDisk kill(ShardNode node) {
    nodes.remove(node.address);
    wires.stream().filter(wire -> wire.from == node).forEach(wire -> wire.accepted.hangUp());
    wires.stream().filter(wire -> wire.to == node).forEach(wire -> wire.dialed.hangUp());
    wires.removeIf(wire -> wire.from == node || wire.to == node);
    return node.tester.disk().copy();
  }

  public void run(long ms) {
    played.values().forEach(PlayedShard::announce);
    deliver(2);
    for (long left = ms; left > 0; left -= STEP_MS) {
      long stepMs = Math.min(left, STEP_MS);
      nowMs += stepMs;
      nodes.values().forEach(node -> node.tester.world().advanceMs(stepMs));
      deliver(1);
    }
  }

  public void await(BooleanSupplier condition) {
    run(0);
    for (long untilMs = nowMs + 10_000; !condition.getAsBoolean(); run(STEP_MS)) {
      if (nowMs > untilMs) {
        throw new AssertionError(
            "timed out: " + nodes.values().stream().map(ShardNode::logged).toList());
      }
    }
  }

  /** Runs at least so many rounds, and two more after any traffic. */
  private void deliver(int rounds) {
    // The end of a turn may start an fsync, which releases output in the next.
    for (int round = 0, left = rounds; left > 0; round++) {
      if (round > 500) {
        throw new AssertionError("the nodes exchange messages without a pause");
      }
      boolean busy = false;
      for (ShardNode node : nodes.values()) {
        node.tester.world().runTurns();
        while (!node.tester.world().outgoing().isEmpty()) {
          connect(node, node.tester.world().outgoing().removeFirst());
        }
      }
      for (Wire wire : wires) {
        if (!wire.from.cutOff && !wire.to.cutOff) {
          busy |= carry(wire.dialed, wire.accepted);
          busy |= carry(wire.accepted, wire.dialed);
        }
      }
      wires.removeIf(wire -> wire.dialed.isClosed() && wire.accepted.isClosed());
      for (PlayedShard shard : played.values()) {
        busy |= shard.serve();
      }
      left = busy ? 2 : left - 1;
    }
  }

  private void connect(ShardNode from, TestClient dialed) {
    Address address = Address.parse(dialed.remoteAddress());
    ShardNode to = nodes.get(address);
    if (to != null) {
      wires.add(new Wire(from, dialed, to, to.tester.connect()));
      dialed.accept();
    } else if (played.containsKey(address)) {
      played.get(address).accept(dialed);
    } else {
      dialed.hangUp();
    }
  }

  private static boolean carry(TestClient from, TestClient to) {
    String bytes = from.takeText();
    if (!bytes.isEmpty()) {
      to.sendRaw(bytes);
    } else if (from.isClosed()) {
      to.hangUp();
    }
    return !bytes.isEmpty();
  }
}
