package io.vigil.core.node;

import io.vigil.core.base.Address;
import io.vigil.core.forwarding.Forwarding;
import io.vigil.core.relay.Framing;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A self-managed group whose network takes no time, and holds back the bytes that a test chooses.
 * That places a fault between two exact messages.
 */
public final class WiredGroup {
  private static final int FIRST_PORT = 7000;
  private static final int READ_PORT = 7100;
  private static final int STEP_MS = 125;

  private final List<CommandTester> nodes = new ArrayList<>();
  private final List<Wire> wires = new ArrayList<>();
  private final List<TestSocket> sockets = new ArrayList<>();
  private Predicate<Traffic> held = traffic -> false;

  /** One direction of a connection between nodes. */
  public record Traffic(CommandTester from, CommandTester to, boolean isRelayLink) {}

  private record Wire(
      CommandTester from, TestClient dialed, CommandTester to, TestSocket accepted) {}

  /** Each node has a data limit of 16 MiB. */
  public WiredGroup(int size, String... config) {
    String addresses =
        IntStream.range(0, size)
            .mapToObj(i -> " 127.0.0.1:" + (FIRST_PORT + i))
            .collect(Collectors.joining());
    for (int i = 0; i < size; i++) {
      String options =
          String.join(
              "\n",
              "port " + (FIRST_PORT + i),
              "vigil-group" + addresses,
              "vigil-group-read-port " + READ_PORT,
              "databases 2",
              String.join("\n", config));
      nodes.add(
          new CommandTester(
              new ManualEnv(i), options, new MemoryDisk(), 16 << 20, BuiltinTypes.ALL));
    }
    await(
        () ->
            nodes.stream()
                .anyMatch(node -> node.node().replication().consensus().servesWithAllOf(size)));
  }

  public static Forwarding forwarding(CommandTester node) {
    return ((GroupMode) node.node().mode()).forwarding;
  }

  public static boolean serves(CommandTester node) {
    return node.node().replication().consensus().isServing();
  }

  public CommandTester primary() {
    return nodes.stream().filter(WiredGroup::serves).findFirst().orElseThrow();
  }

  public List<CommandTester> replicas() {
    return nodes.stream().filter(node -> !serves(node)).toList();
  }

  public TestSocket connect(CommandTester node) {
    return connect(node, FIRST_PORT + nodes.indexOf(node));
  }

  public TestSocket connectToReadPort(CommandTester node) {
    return connect(node, READ_PORT);
  }

  private TestSocket connect(CommandTester node, int port) {
    TestSocket socket =
        new TestSocket(
            node.node().sessions(),
            "127.0.0.1:" + (40_000 + sockets.size()),
            "127.0.0.1:" + port,
            this::settle);
    sockets.add(socket);
    return socket;
  }

  /** From now on, only this traffic waits. */
  public void hold(Predicate<Traffic> which) {
    held = which;
    settle();
  }

  public void heal() {
    hold(traffic -> false);
  }

  /** Ends a node's connections with the others, and loses what they hold. */
  public void resetLinks(CommandTester node) {
    for (Wire wire : wires) {
      if (wire.from == node || wire.to == node) {
        wire.dialed.hangUp();
        wire.accepted.close("reset");
      }
    }
    wires.removeIf(wire -> wire.from == node || wire.to == node);
  }

  public void advanceMs(long ms) {
    advanceMs(ms, STEP_MS);
  }

  /** Advances in whole seconds, which only a group of one node tolerates. */
  public void skipMs(long ms) {
    advanceMs(ms, 1_000);
  }

  private void advanceMs(long ms, long stepMs) {
    for (long left = ms; left > 0; left -= stepMs) {
      for (CommandTester node : nodes) {
        node.world().passMs(Math.min(left, stepMs));
      }
      settle();
    }
  }

  public void await(BooleanSupplier condition) {
    for (int ms = 0; !condition.getAsBoolean(); ms += STEP_MS) {
      if (ms > 20_000) {
        throw new AssertionError(
            "still waiting: " + nodes.stream().map(node -> node.world().logged()).toList());
      }
      advanceMs(STEP_MS);
    }
  }

  /** Runs the nodes and the network until nothing moves. */
  public void settle() {
    for (int round = 0, quiet = 0; quiet < 2; round++) {
      if (round > 5_000) {
        throw new AssertionError("the traffic does not end");
      }
      nodes.forEach(this::run);
      boolean moved = false;
      for (Wire wire : wires) {
        moved |= carry(wire);
      }
      for (TestSocket each : sockets) {
        moved |= each.transfer();
      }
      quiet = moved ? 0 : quiet + 1;
    }
  }

  private void run(CommandTester node) {
    node.world().runTurns();
    if (node.node().sessions().exclusive().isActive()) {
      node.node().replication().gate.beforeOutput(); // A running script always has another turn.
    }
    while (!node.world().outgoing().isEmpty()) {
      TestClient dialed = node.world().outgoing().removeFirst();
      CommandTester target = nodes.get(Address.parse(dialed.remoteAddress()).port() - FIRST_PORT);
      wires.add(new Wire(node, dialed, target, connect(target)));
      dialed.events().opened();
    }
  }

  private boolean carry(Wire wire) {
    boolean isRelayLink = wire.dialed.events() instanceof Framing.Receiver;
    boolean moved = false;
    if (!held.test(new Traffic(wire.from, wire.to, isRelayLink))) {
      if (wire.dialed.isClosed()) {
        wire.accepted.close("peer");
      } else if (wire.dialed.output().sendableBytes() > 0) {
        wire.accepted.enqueue(wire.dialed.takeText());
        moved = true;
      }
    }
    if (!held.test(new Traffic(wire.to, wire.from, isRelayLink))
        && !wire.dialed.isReadingPaused()) {
      String bytes = wire.accepted.takeBytes();
      if (!bytes.isEmpty()) {
        wire.dialed.arrives(bytes);
        moved = true;
      } else if (wire.accepted.closeReason() != null) {
        wire.dialed.hangUp();
      }
    }
    return moved;
  }
}
