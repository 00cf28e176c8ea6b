package io.vigil.core.reply;

import static io.vigil.core.reply.Dependency.EARLIER_WRITES;
import static io.vigil.core.reply.Dependency.NONE;
import static io.vigil.core.reply.Dependency.READ;
import static io.vigil.core.reply.Dependency.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.TestClient;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Dialog;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The gate alone (ADR 7), under a rule and a policy that the test plays. A write adds 10 bytes. */
class HeldRepliesTest {
  private final ManualEnv world = new ManualEnv();
  private final Sessions sessions = new Sessions(new Settings(world), world, world, world);
  private final ReplicationStream stream = new ReplicationStream("a".repeat(40), 16_384);
  private final Propagation propagation = new Propagation(stream);
  private final PlayedRole role = new PlayedRole(world, stream);
  private final ReplyGate gate =
      new ReplyGate(world.env(null), propagation, stream, role, world::monotonicNanos);
  private final Session client = connect();
  private final Session other = connect();

  @BeforeEach
  void activateStream() {
    stream.activate();
  }

  @AfterEach
  void nothingStaysHeldOnceAllIsCommitted() {
    role.fsynced = Long.MAX_VALUE;
    commit(Long.MAX_VALUE);
    assertThat(gate.heldCount()).isEqualTo(0);
    world.advanceMs(1_000);
    assertThat(world.pendingTimers()).isEqualTo(0);
  }

  private Session connect() {
    return world.newSession(sessions, null);
  }

  private static TestClient socket(Session session) {
    return (TestClient) session.connection();
  }

  private static void print(Session session, String text) {
    session.connection().output().write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private void execute(Dependency dependency) {
    role.next = dependency;
    if (dependency == WRITE) {
      stream.append(new byte[10], 0, 10);
    }
    gate.executed(null);
  }

  private void command(Session session, Dependency dependency, String reply) {
    gate.begin(session);
    execute(dependency);
    print(session, reply);
    gate.end();
  }

  private void publish(Session receiver) {
    gate.beforeMessage(receiver);
    print(receiver, "message");
  }

  private void commit(long offset) {
    role.committed = offset;
    gate.beforeOutput();
  }

  private String received(Session session) {
    gate.beforeOutput();
    return socket(session).takeText();
  }

  @Test
  void eachBatchLeavesWithItsLastWriteAndInOrder() {
    command(client, READ, "0");
    command(client, WRITE, "1");
    command(other, WRITE, "2");
    command(client, WRITE, "3");
    assertThat(gate.heldCount()).isEqualTo(2);
    assertThat(received(client)).isEqualTo("0");
    command(client, WRITE, "4");
    command(client, WRITE, "5");
    command(client, NONE, "6");
    assertThat(role.awaited).isEqualTo(50);
    commit(29);
    assertThat(received(client)).isEmpty();
    assertThat(world.pendingTimers()).isEqualTo(1);
    commit(49);
    assertThat(socket(client).takeFlushes()).isEqualTo(1);
    assertThat(received(client)).isEqualTo("13");
    assertThat(received(other)).isEqualTo("2");
    commit(50);
    assertThat(received(client)).isEqualTo("456");
  }

  @Test
  void aReadWaitsForItsFsyncButNotForAnotherClientsCommit() {
    role.fsyncs = true;
    command(client, WRITE, "1");
    command(other, READ, "r");
    assertThat(received(other)).isEmpty();
    command(client, READ, "2");
    gate.beforeOutput();
    command(client, WRITE, "3");
    gate.beforeOutput();
    command(client, READ, "4");
    role.fsynced = 20;
    assertThat(received(other)).isEqualTo("r");
    assertThat(received(client)).isEmpty();
    commit(10);
    assertThat(received(client)).isEqualTo("12");
    commit(20);
    assertThat(received(client)).isEqualTo("34");
  }

  @Test
  void aCommandThatReadsNoDataWaitsForNoFsync() {
    role.fsyncs = true;
    command(client, WRITE, "1");
    command(client, READ, "2");
    command(other, NONE, "pong");
    assertThat(received(other)).isEqualTo("pong");
  }

  @Test
  void aTransactionWaitsForItsStrongestCommand() {
    gate.begin(client);
    print(client, "[");
    command(client, WRITE, "1");
    command(client, NONE, "2");
    command(client, WRITE, "3");
    command(client, READ, "4");
    command(client, NONE, "]");
    gate.end();
    commit(19);
    assertThat(received(client)).isEmpty();
    commit(20);
    assertThat(received(client)).isEqualTo("[1234]");
  }

  @Test
  void nothingIsHeldWithoutARuleOrForALink() {
    role.holdsOutput = false;
    command(client, WRITE, "1");
    gate.confirm();
    assertThat(received(client)).isEqualTo("1");
    role.holdsOutput = true;
    other.becomeFile(() -> {});
    command(other, WRITE, "2");
    command(client, NONE, "3");
    assertThat(gate.heldCount()).isEqualTo(0);
  }

  @Test
  void aWriteOutsideAHandlerIsHeldToo() {
    stream.append(new byte[10], 0, 10);
    gate.begin(client);
    gate.wrote();
    print(client, "1");
    gate.end();
    assertThat(received(client)).isEmpty();
    assertThat(role.events).contains("unknown keys");
  }

  @Test
  void aClientIsClosedWhenItsWaitEnds() {
    command(other, WRITE, "1");
    command(client, WRITE, "2");
    other.close("left");
    gate.beforeOutput();
    world.advanceMs(999);
    assertThat(client.isClosing()).isFalse();
    world.advanceMs(1);
    assertThat(client.isClosing()).isTrue();
    assertThat(gate.timeouts()).isEqualTo(1);
    assertThat(received(client)).startsWith("-INDOUBT");
  }

  @Test
  void anExpiredLeaseClosesOnlyWriters() {
    role.fsyncs = true;
    command(client, WRITE, "1");
    command(other, EARLIER_WRITES, "2");
    role.lease = false;
    gate.beforeOutput();
    gate.beforeOutput();
    assertThat(client.isClosing()).isTrue();
    assertThat(other.isClosing()).isFalse();
    assertThat(gate.expiredLeases()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"NONE, false", "READ, false", "EARLIER_WRITES, true", "WRITE, true"})
  void aChangeOfRoleClosesTheClientsThatWaitForACommit(Dependency dependency, boolean closed) {
    role.fsyncs = true;
    execute(WRITE);
    command(client, dependency, "1");
    gate.abandon("demoted");
    assertThat(client.isClosing()).isEqualTo(closed);
    assertThat(role.events).contains("abandoned");
    command(other, WRITE, "2");
    assertThat(other.isClosing()).isFalse();
    assertThat(role.abandoned).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"EARLIER_WRITES", "WRITE"})
  void theRuleDecidesAboutTheCommandThatChangesTheRole(Dependency dependency) {
    execute(WRITE);
    gate.begin(client);
    execute(dependency);
    gate.abandon("demoted");
    gate.end();
    assertThat(role.abandoned).isTrue();
    assertThat(client.isClosing()).isEqualTo(dependency == WRITE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLongScriptIsHeldUntilItsEffectsHaveAnOffset(boolean ruleEnds) {
    Session subscriber = connect();
    propagation.beginUnit();
    command(client, WRITE, "1");
    gate.begin(client);
    execute(READ);
    publish(subscriber);
    gate.end();
    command(other, NONE, "busy");
    commit(10);
    assertThat(received(client)).isEmpty();
    assertThat(received(other)).isEqualTo("busy");
    print(other, "unsent");
    gate.holdUnsent(other);
    assertThat(received(subscriber)).isEmpty();
    role.holdsOutput = !ruleEnds;
    stream.append(new byte[10], 0, 10);
    propagation.endUnit();
    command(client, NONE, "2");
    assertThat(received(client)).isEmpty();
    commit(20);
    assertThat(received(client)).isEqualTo("12");
    assertThat(received(subscriber)).isEqualTo("message");
    execute(WRITE);
    command(client, NONE, "3");
    assertThat(received(client)).isEqualTo("3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScriptThatHasNotWrittenYetIsHeldUnlessItIsDebugged(boolean debugged) {
    client.block(BlockedReason.RUNNING, 0, null);
    if (debugged) {
      client
          .input()
          .dialog(
              new Dialog() {
                @Override
                public void said(Arguments words) {}

                @Override
                public void left() {}
              });
    }
    propagation.beginUnit();
    command(client, NONE, "1");
    assertThat(received(client)).isEqualTo(debugged ? "1" : "");
    gate.abandon("demoted");
    assertThat(client.isClosing()).isEqualTo(!debugged);
    propagation.endUnit();
    command(client, NONE, "");
    assertThat(role.abandoned).isEqualTo(!debugged);
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, '', 0",
    "true, false, reply, 1",
    "true, true, '', 1",
    "false, false, '', 1"
  })
  void aBlockedClientWithoutAReplyIsHeldOnlyIfTheRuleSaysSo(
      boolean blocked, boolean holdsBlocked, String reply, int held) {
    role.holdsBlocked = holdsBlocked;
    if (blocked) {
      client.block(BlockedReason.KEYS, 0, null);
    }
    command(client, WRITE, reply);
    assertThat(gate.heldCount()).isEqualTo(held);
    assertThat(role.awaited).isEqualTo(10L * held);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMessageWaitsOnlyForItsPublishersWrites(boolean wrote) {
    command(wrote ? client : connect(), WRITE, "1");
    gate.begin(client);
    publish(other);
    gate.end();
    assertThat(received(other)).isEqualTo(wrote ? "" : "message");
    commit(10);
    received(other);
    publish(other);
    command(client, WRITE, "2");
    assertThat(received(other)).isEqualTo("message");
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void anExpiryNotificationWaitsIfTheRuleCoversRemovals(boolean covers, boolean inCommand) {
    role.coversRemovals = covers;
    gate.observer(role);
    if (inCommand) {
      gate.begin(client);
    }
    gate.beginRemoval(new byte[1], 0, 1);
    stream.append(new byte[10], 0, 10);
    publish(other);
    gate.end();
    if (inCommand) {
      print(client, "nil");
      assertThat(gate.heldCount()).isEqualTo(0);
      gate.end();
    }
    assertThat(received(other)).isEqualTo(covers ? "" : "message");
    assertThat(role.events.contains("key removed")).isEqualTo(covers);
  }

  @Test
  void aReplayedMessageWaitsForAllEarlierWrites() {
    execute(WRITE);
    gate.beginReplay();
    publish(other);
    gate.end();
    assertThat(received(other)).isEmpty();
    commit(10);
    assertThat(received(other)).isEqualTo("message");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unsentOutputNeedsTheLease(boolean lease) {
    gate.holdUnsent(client);
    print(other, "1");
    other.close("left");
    gate.holdUnsent(other);
    assertThat(gate.heldCount()).isEqualTo(0);
    print(client, "2");
    gate.holdUnsent(client);
    assertThat(socket(client).takeText()).isEmpty();
    role.lease = lease;
    assertThat(received(client)).matches(lease ? "2" : "-INDOUBT .*\r\n");
  }

  @Test
  void forgottenOutputIsNeitherReleasedNorClosed() {
    command(client, WRITE, "1");
    gate.beforeOutput();
    gate.holdUnsent(client);
    assertThat(gate.heldCount()).isEqualTo(1);
    gate.forget(client::equals);
    gate.abandon("demoted");
    commit(10);
    assertThat(received(client)).isEmpty();
    assertThat(client.isClosing()).isFalse();
  }

  @Test
  void theObserverSeesRelayedCommandsAndEachFlush() {
    gate.observer(role);
    Session relayed = world.newSession(sessions, other.connection());
    command(client, WRITE, "1");
    assertThat(client.effectOffset()).isEqualTo(10);
    command(client, READ, "2");
    assertThat(client.effectOffset()).isEqualTo(0);
    assertThat(role.events).isEmpty();
    command(relayed, WRITE, "3");
    command(relayed, READ, "4");
    publish(other);
    gate.beforeOutput();
    gate.abandon("demoted");
    assertThat(role.events)
        .containsExactly(
            "begin",
            "end: effect true, write true",
            "begin",
            "end: effect false, write false",
            "message",
            "before flush",
            "flush",
            "advance",
            "after release",
            "abandons",
            "abandoned");
  }

  @ParameterizedTest
  @CsvSource({
    "5, 4, 1, false, true",
    "6, 4, 1, false, false",
    "5, 3, 1, false, false",
    "5, 4, 100000, false, false",
    "5, 4, 1, true, false"
  })
  void onABusyNodeWithQuickCommitsShortRepliesWaitBrieflyForTheRest(
      long commitMs, int writers, int bytes, boolean relayed, boolean delayed) {
    gate.observer(role);
    command(other, WRITE, "1");
    world.passMs(commitMs);
    commit(10);
    for (int i = 0; i < writers; i++) {
      command(connect(), WRITE, "2");
    }
    List<Session> pipelines =
        Stream.generate(() -> world.newSession(sessions, relayed ? other.connection() : null))
            .limit(delayed ? 2 : 1)
            .toList();
    for (Session each : pipelines) {
      command(each, READ, "r".repeat(bytes));
      command(each, WRITE, "3");
      each.flush();
      assertThat(socket(each).takeFlushes()).isEqualTo(delayed ? 0 : 1);
      world.advanceMs(1);
    }
    assertThat(world.pendingTimers()).isEqualTo(delayed ? 1 : 0);
    world.advanceMs(3);
    for (Session each : pipelines) {
      assertThat(socket(each).takeFlushes()).isEqualTo(delayed ? 1 : 0);
      assertThat(socket(pipelines.getLast()).takeFlushes()).isEqualTo(0);
      world.advanceMs(5);
    }
  }

  @Test
  void aFlushInsideACommandDoesNotLetItsReplyEscape() {
    command(client, WRITE, "1");
    gate.begin(client);
    execute(WRITE);
    gate.beforeOutput();
    print(client, "2");
    gate.end();
    commit(10);
    assertThat(received(client)).isEqualTo("1");
  }
}
