package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import io.vigil.core.node.TestSocket;
import io.vigil.core.node.WiredGroup;
import org.junit.jupiter.api.AfterEach;

/** A group of one node, with a client of its own and a played relay. */
abstract class PrimaryFixture {
  static final int KIB = 1024;

  /** Increments {@code n} before and after a loop, and publishes to {@code a} at its start. */
  static final String SLOW_SCRIPT =
      "EVAL redis.call('incr','n')redis.call('publish','a','s')for\ti=1,60000\tdo\tend"
          + "\treturn(redis.call('incr','n')) 0";

  final WiredGroup group = new WiredGroup(1);
  final CommandTester node = group.primary();
  final Forwarding forwarding = WiredGroup.forwarding(node);
  final TestSocket own = group.connect(node);
  final PlayedRelay relay = new PlayedRelay(group, "secret");

  @AfterEach
  void aClosedLinkLeavesNoSession() {
    relay.link.hangUp();
    forwarding.sessions.forEach(
        each ->
            assertThat(
                    each.attachment() instanceof RelayedConnection relayed
                        && relayed.relayId().equals(relay.id))
                .isFalse());
  }

  /** The relay keeps its lease meanwhile. */
  void advanceMs(long ms) {
    for (long left = ms; left > 0; left -= 500) {
      group.advanceMs(Math.min(left, 500));
      relay.ping();
    }
  }

  /** Nothing commits while the node cannot sync its AOF. */
  void commits(boolean value) {
    node.world().holdJobs(!value);
    relay.receive();
  }

  /**
   * A {@link #SLOW_SCRIPT} that {@code send} starts stays in its loop until {@link #finishScript}.
   */
  void startScript(Runnable send) {
    node.world().mostTurns(0);
    node.world().eachLookTakes(1_000_000);
    send.run();
    node.world().eachLookTakes(0);
    assertThat(forwarding.sessions.exclusive().isActive()).isTrue();
  }

  void finishScript() {
    node.world().mostTurns(Integer.MAX_VALUE);
    relay.receive();
  }

  /** Sends commands whose replies are lost with the link, and resumes the client on a new one. */
  String resumeAfter(PlayedRelay.Client client, String... commands) {
    relay.deaf = true;
    client.send(commands);
    return resume(client);
  }

  String resume(PlayedRelay.Client client) {
    relay.connect();
    return client.open().read();
  }

  ReplyTable.Entry entry(PlayedRelay.Client client) {
    return forwarding.table.entry(relay.id, client.number);
  }

  /** Stores a value under {@code big}, and returns it as a reply. */
  String storeBig(int bytes) {
    own.call("SET big " + "x".repeat(bytes));
    return "$" + bytes + " " + "x".repeat(bytes);
  }

  long info(String field) {
    return Long.parseLong(own.call("INFO clients stats").split(field + ":", 2)[1].split(" ", 2)[0]);
  }

  void causePressure() {
    forwarding.sessions.budget().charge(forwarding.sessions.budget().slackBytes() + 512 * KIB);
  }
}
