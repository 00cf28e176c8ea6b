package io.vigil.core.forwarding;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.WiredGroup;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Three nodes, of which only {@link #successor} can replace the primary. */
abstract class FailoverFixture {
  final WiredGroup group = new WiredGroup(3);
  final CommandTester primary = group.primary();
  final CommandTester successor = group.replicas().getFirst();
  final CommandTester replica = group.replicas().getLast();
  final List<CommandTester> nodes = List.of(primary, successor, replica);

  @BeforeEach
  void chooseSuccessor() {
    replica.configure("replica-priority", "0");
    group.advanceMs(250);
    group.await(() -> forwards(successor) && forwards(replica));
  }

  static boolean forwards(CommandTester node) {
    return WiredGroup.forwarding(node).relay.welcome() != null;
  }

  String call(CommandTester node, String... commands) {
    return group.connect(node).call(commands);
  }

  /** From now on writes reach the replicas, but the primary cannot answer them. */
  void holdAcknowledgements() {
    group.hold(traffic -> traffic.to() == primary && !traffic.isRelayLink());
  }

  void isolatePrimary() {
    group.hold(traffic -> traffic.to() == primary || traffic.from() == primary);
  }

  void awaitSuccessor() {
    isolatePrimary();
    group.await(() -> WiredGroup.serves(successor));
  }

  /** What has been held back is lost, and the deposed primary returns. */
  void failOver() {
    awaitSuccessor();
    group.resetLinks(primary);
    group.heal();
    group.await(() -> forwards(primary) && forwards(replica));
    group.advanceMs(250);
  }
}
