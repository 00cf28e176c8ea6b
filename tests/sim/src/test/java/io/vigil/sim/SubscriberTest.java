package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A connection that waits for what comes next has missed nothing for as long as it is open. */
@Tag("extended")
class SubscriberTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group;
  private final SimMachine primary;
  private final List<SimMachine> replicas;
  private final SimMachine proxy;

  enum Fault {
    KILL,
    FREEZE,
    PARTITION,
    HAND_OVER
  }

  SubscriberTest() {
    scenario.dataLimitBytes = 32 << 20;
    group = startGroup(scenario, "databases 1", "notify-keyspace-events E$x");
    primary = group.primary();
    replicas = group.others(primary);
    proxy =
        scenario.proxy(
            "10.0.1.1",
            group.nodes().stream().map(node -> new Address(node.address(), node.port())).toList());
  }

  private void inject(Fault fault) {
    switch (fault) {
      case KILL -> primary.kill();
      case FREEZE -> primary.pause(2_500);
      case PARTITION -> scenario.partition(List.of(primary), replicas, 2_500);
      case HAND_OVER -> primary.connect().send("FAILOVER");
    }
  }

  /** A client on each endpoint that survives. */
  private List<RawClient> clients(Fault fault, String... commands) {
    List<SimMachine> endpoints = new ArrayList<>(fault == Fault.KILL ? replicas : group.nodes());
    endpoints.add(proxy);
    List<RawClient> clients = endpoints.stream().map(at -> new RawClient(scenario, at)).toList();
    clients.forEach(client -> client.call(commands));
    return clients;
  }

  private static String repeat(int count, IntFunction<String> each) {
    return IntStream.range(100, 100 + count).mapToObj(each).collect(Collectors.joining(" "));
  }

  /** Stops the primary's bytes to this endpoint, while its writes still commit. */
  private void deafen(SimMachine endpoint, long durationMs) {
    scenario.network.cut(
        SimNetwork.ways(primary.id(), List.of(endpoint.id()), true, false), durationMs);
  }

  @ParameterizedTest
  @EnumSource
  void everyMessageAndEventArrivesOnceAndInOrder(Fault fault) {
    List<RawClient> subscribers =
        clients(fault, "SUBSCRIBE c", "SSUBSCRIBE s", "PSUBSCRIBE __keyevent@0__:s*");
    RawClient publisher =
        clients(fault, "PING").get(fault == Fault.KILL ? 0 : group.nodes().indexOf(primary));
    for (int n = 100; n < 160; n++) {
      publisher.send("PUBLISH c " + n, "SPUBLISH s " + n, "SET " + n + " v", "PUBLISH other x");
      scenario.run(1);
      if (n == 130) {
        inject(fault);
      }
    }
    scenario.run(5_000);
    assertThat(group.primary()).isNotSameAs(primary);
    String each =
        "*3 $7 message $1 c $3 N *3 $8 smessage $1 s $3 N"
            + " *4 $8 pmessage $17 __keyevent@0__:s* $18 __keyevent@0__:set $3 N";
    assertThat(subscribers.stream().map(client -> client.read(0)))
        .containsOnly(repeat(60, n -> each.replace("N", "" + n)));
  }

  @ParameterizedTest
  @EnumSource
  void everyExpiryIsReportedOnce(Fault fault) {
    List<RawClient> subscribers = clients(fault, "SUBSCRIBE __keyevent@0__:expired");
    for (int n = 100; n < 160; n++) {
      primary.require("SET", "key" + n, "v", "PX", "" + 40 * (n - 95));
    }
    scenario.run(500);
    inject(fault);
    scenario.run(6_000);
    for (RawClient subscriber : subscribers) {
      assertThat(subscriber.read(0).split(" "))
          .filteredOn(word -> word.startsWith("key"))
          .containsExactlyInAnyOrder(repeat(60, n -> "key" + n).split(" "));
    }
  }

  @Test
  void messagesAreNotRepeatedWithRecordedReplies() {
    RawClient client = new RawClient(scenario, proxy);
    client.call("HELLO 3", "SUBSCRIBE c");
    deafen(proxy, 60_000);
    primary.call("PUBLISH", "c", "1");
    client.send("DEL a", "LPUSH a x").read(50);
    primary.call("PUBLISH", "c", "2");
    primary.kill();
    assertThat(client.read(3_000))
        .isEqualTo(
            this instanceof Routed
                ? ":0 :1 >3 $7 message $1 c $1 1 >3 $7 message $1 c $1 2"
                : ">3 $7 message $1 c $1 1 :0 :1 >3 $7 message $1 c $1 2");
  }

  @Test
  void anIdleSubscriberSurvivesARollingRestart() {
    RawClient subscriber = new RawClient(scenario, proxy);
    subscriber.call("SUBSCRIBE c");
    for (SimMachine node : List.of(replicas.getFirst(), replicas.getLast(), primary)) {
      group.primary().call("PUBLISH", "other", "x");
      node.terminate();
      scenario.await("the shutdown", 5_000, () -> !node.isAlive());
      node.start();
      group.awaitWhole();
      scenario.run(1_100);
    }
    group.primary().call("PUBLISH", "c", "m");
    assertThat(subscriber.read(100)).isEqualTo("*3 $7 message $1 c $1 m");
    scenario.run(12_000);
    assertThat(group.nodes()).allMatch(node -> node.info("vigil_message_log_bytes").equals("0"));
  }

  @Test
  void aMessageTooLargeForTheLogClosesOnlyItsOwnSubscribers() {
    RawClient other = new RawClient(scenario, proxy);
    RawClient byName = new RawClient(scenario, proxy);
    RawClient byPattern = new RawClient(scenario, proxy);
    other.call("SUBSCRIBE c");
    byName.call("SUBSCRIBE large");
    byPattern.call("PSUBSCRIBE l*");
    deafen(proxy, 60_000);
    primary.call("PUBLISH", "c", "m");
    primary.call("PUBLISH", "large", "x".repeat(2_000_000));
    primary.kill();
    assertThat(other.read(3_000)).isEqualTo("*3 $7 message $1 c $1 m");
    assertThat(List.of(byName, byPattern)).allMatch(RawClient::isClosed);
  }

  @Test
  void aSubscriberIsClosedIfTheLogHasMovedOn() {
    RawClient subscriber = new RawClient(scenario, proxy);
    subscriber.call("SUBSCRIBE c");
    deafen(proxy, 60_000);
    primary.call("PUBLISH", "c", "m");
    for (int i = 0; i < 40; i++) {
      primary.call("PUBLISH", "other", "x".repeat(100_000));
    }
    primary.kill();
    assertThat(subscriber.read(3_000)).isEmpty();
    assertThat(subscriber.isClosed()).isTrue();
  }

  @Test
  void aSubscriberIsClosedIfTheNextPrimaryHasRestartedSince() {
    RawClient subscriber = new RawClient(scenario, proxy);
    subscriber.call("SUBSCRIBE c");
    deafen(proxy, 60_000);
    primary.call("PUBLISH", "c", "m");
    primary.call("LPUSH", "a", "x");
    scenario.run(50);
    primary.kill();
    replicas.forEach(node -> node.kill().start());
    group.awaitSuccessor(primary, 4_000);
    assertThat(subscriber.read(500)).isEmpty();
    assertThat(subscriber.isClosed()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void xreadContinuesWhereItBegan(Fault fault) {
    primary.call("XADD", "s", "1-1", "f", "v");
    List<RawClient> readers = clients(fault, "XREAD BLOCK 0 STREAMS s $");
    RawClient writer = new RawClient(scenario, replicas.getFirst());
    inject(fault);
    writer.send("XADD s 2-1 f v").read(5_000);
    assertThat(readers.stream().map(client -> client.read(0)))
        .containsOnly("*1 *2 $1 s *1 *2 $3 2-1 *2 $1 f $1 v");
  }

  @Test
  void xreadWaitsThroughSeveralFailovers() {
    List<RawClient> readers = clients(Fault.HAND_OVER, "XREAD BLOCK 0 STREAMS s $");
    for (int i = 0; i < 5; i++) {
      SimMachine former = group.primary();
      former.connect().send("FAILOVER");
      group.awaitSuccessor(former, 5_000);
      group.awaitWhole();
      scenario.run(100);
    }
    group.primary().call("XADD", "s", "1-1", "f", "v");
    assertThat(readers).allSatisfy(client -> assertThat(client.read(50)).contains("1-1"));
  }

  @Test
  void monitorIsClosed() {
    List<RawClient> monitors = clients(Fault.HAND_OVER, "MONITOR");
    inject(Fault.HAND_OVER);
    scenario.run(1_000);
    assertThat(monitors).allMatch(RawClient::isClosed);
  }

  @Test
  void aSubscriberThatStaysOnItsNodeIsClosedUnlessItHearsOnlySentinelEvents() {
    List<RawClient> mixed = clients(Fault.KILL, "SUBSCRIBE +switch-master c").subList(0, 2);
    List<RawClient> pure = clients(Fault.KILL, "SUBSCRIBE +switch-master +odown").subList(0, 2);
    inject(Fault.KILL);
    scenario.run(2_000);
    assertThat(mixed).allMatch(RawClient::isClosed);
    assertThat(pure).noneMatch(RawClient::isClosed);
  }
}
