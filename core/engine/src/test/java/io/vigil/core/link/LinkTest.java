package io.vigil.core.link;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Env;
import io.vigil.core.env.Network;
import io.vigil.core.env.Network.ConnectTarget;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LinkTest implements RespLink.Events {
  private static final Address PEER = new Address("10.0.0.2", 6379);
  private static final LinkPolicy POLICY = LinkPolicy.timeout(1_000);

  private final ManualEnv env = new ManualEnv();
  private final Dialer dialer = new Dialer(env.env(null), null, false);
  private final List<String> events = new ArrayList<>();

  private final class RawLink extends Link {
    RawLink() {
      super(env);
    }

    @Override
    protected void onOpened() {
      events.add("opened");
    }

    @Override
    protected void onReceived(byte[] buffer, int offset, int length) {
      events.add(new String(buffer, offset, length, ISO_8859_1));
    }

    @Override
    protected void onClosed(String reason) {
      events.add("closed: " + reason);
    }
  }

  @Override
  public void opened() {
    events.add("opened");
  }

  @Override
  public void message(String channel, String payload) {
    events.add(channel + "=" + payload);
  }

  @Override
  public void closed(String reason) {
    events.add("closed: " + reason);
  }

  private RespLink open(Credentials credentials) {
    RespLink link = RespLink.connect(dialer, PEER, POLICY, () -> credentials, this);
    link.opened();
    return link;
  }

  private RespLink.ReplyHandler noted(String request) {
    return reply -> events.add(request + " -> " + ((Reply.Bulk) reply).text());
  }

  private static void receive(Link link, String text) {
    link.received(text.getBytes(ISO_8859_1), 0, text.length());
  }

  private TestClient peer() {
    return env.outgoing().getLast();
  }

  @Test
  void dialsWithTheSourceAddressTlsAndConnectTimeout() {
    List<ConnectTarget> targets = new ArrayList<>();
    Network network =
        new Network() {
          @Override
          public Connection connect(ConnectTarget target, ConnectionEvents handler) {
            targets.add(target);
            return env.connect(target, handler);
          }

          @Override
          public Listener listen(ListenAddress address, Acceptor acceptor) {
            throw new UnsupportedOperationException();
          }

          @Override
          public void beforeOutput(Runnable gate) {}
        };
    Env recording = new Env(env, env, null, network, null, null, env, null, env, env);
    Link link = new RawLink();
    link.dial(new Dialer(recording, "10.0.0.1", true), PEER, LinkPolicy.replication(60_000, true));
    assertThat(targets)
        .containsExactly(new ConnectTarget("10.0.0.2", 6379, "10.0.0.1", 4_000, true));
    assertThat(link.isOpen()).isFalse();
    assertThat(events).isEmpty();
  }

  private RespLink awaitingReply() {
    LinkPolicy policy = LinkPolicy.replication(60_000, false);
    RespLink link = RespLink.connect(dialer, PEER, policy, this);
    link.opened();
    link.send(noted("PING"), "PING");
    return link;
  }

  @Test
  void aSilentLinkEndsOnceAProbeGetsThroughAfterALostOne() {
    awaitingReply();
    env.advanceMs(5_000);
    assertThat(events).containsExactly("opened");

    env.probes().getLast().accept();
    env.advanceMs(100);

    assertThat(events).containsExactly("opened", "closed: " + Link.AFTER_OUTAGE);
  }

  @Test
  void aLinkToASlowPeerIsKeptAndProbedEverLessOften() {
    RespLink link = awaitingReply();
    int accepted = 0;
    for (int i = 0; i < 600; i++) {
      env.advanceMs(100);
      while (accepted < env.probes().size()) {
        env.probes().get(accepted++).accept();
      }
    }
    assertThat(link.isOpen()).isTrue();
    assertThat(accepted).isBetween(5, 15);
  }

  @Test
  void aDialThatAProbeOvertakesEnds() {
    RespLink.connect(dialer, PEER, LinkPolicy.replication(60_000, false), this);
    env.advanceMs(250);
    env.probes().getLast().accept();
    env.advanceMs(100);
    assertThat(events).containsExactly("closed: " + Link.AFTER_OUTAGE);
  }

  @Test
  void rawLinkGetsBytesUnparsedAndClosesOnce() {
    Link link = new RawLink();
    link.dial(dialer, PEER, POLICY);
    link.opened();
    receive(link, "no RESP\0");
    link.closed("reset");
    link.closed("again");
    receive(link, "late");
    assertThat(events).containsExactly("opened", "no RESP\0", "closed: reset");
    assertThat(link.isOpen()).isFalse();
    assertThat(link.wasOpened()).isTrue();
  }

  @Test
  void authenticatesFirstAndKeepsRepliesInOrder() {
    RespLink link = open(new Credentials("repl", "p\u00ff"));
    link.send(noted("a"), "GET", "a");
    link.send(noted("b"), "GET", "b");
    peer().pump();
    assertThat(peer().takeText())
        .isEqualTo(
            TestClient.encode("AUTH", "repl", "p\u00ff")
                + TestClient.encode("GET", "a")
                + TestClient.encode("GET", "b"));
    receive(link, "-WRONGPASS no\r\n$1\r\n1\r\n" + TestClient.encode("message", "c", "m") + "$1\r");
    assertThat(link.pendingReplies()).isEqualTo(1);
    receive(link, "\n2\r\n");
    assertThat(events).containsExactly("opened", "a -> 1", "c=m", "b -> 2");
  }

  @Test
  void sendsAuthOnlyWithAPassword() {
    RespLink link = open(new Credentials("repl", null));
    assertThat(link.pendingReplies()).isZero();
    link.sendAuth(new Credentials("repl", null).orPassword("own"));
    link.sendAuth(new Credentials("LOGIN", null, "set").orPassword("own"));
    peer().pump();
    assertThat(peer().takeText())
        .isEqualTo(TestClient.encode("AUTH", "own") + TestClient.encode("LOGIN", "set"));
    assertThat(new Credentials("repl", "secret").toString()).doesNotContain("secret");
  }

  @Test
  void closingFromAHandlerDropsLaterRepliesCommandsAndEvents() {
    RespLink link = open(Credentials.NONE);
    link.send(reply -> link.close(), "PING");
    link.send(noted("second"), "GET", "a");
    receive(link, "+PONG\r\n$1\r\n1\r\n");
    long pending = link.pendingBytes();
    link.send(noted("third"), "GET", "a");
    assertThat(link.pendingBytes()).isEqualTo(pending);
    link.closed("closed by this side");
    assertThat(events).containsExactly("opened");
    assertThat(link.pendingReplies()).isZero();
  }

  @Test
  void unexpectedReplyClosesTheLink() {
    receive(open(Credentials.NONE), "+OK\r\n+OK\r\n");
    assertThat(events).containsExactly("opened", "closed: Protocol error: unexpected reply");
    assertThat(peer().isClosed()).isTrue();
  }

  @Test
  void malformedReplyClosesTheLink() {
    receive(open(Credentials.NONE), "$x\r\n");
    assertThat(events).hasSize(2).last().asString().startsWith("closed: Protocol error: ");
    assertThat(peer().isClosed()).isTrue();
  }

  @Test
  void isStaleAfterSilenceUntilAnyByteArrives() {
    RespLink link = open(Credentials.NONE);
    env.advanceMs(1_000);
    assertThat(link.isStale(POLICY)).isFalse();
    env.advanceMs(1);
    assertThat(link.isStale(POLICY)).isTrue();
    receive(link, "$");
    assertThat(link.isStale(POLICY)).isFalse();
  }

  @Test
  void isNotStaleWithinItsGracePeriod() {
    LinkPolicy policy = LinkPolicy.clusterBus(2_000, 3);
    RespLink link = open(Credentials.NONE);
    env.advanceMs(2_000);
    assertThat(link.isStale(policy, 60_000)).isFalse();
    env.advanceMs(1);
    assertThat(link.isStale(policy, 1_001)).isTrue();
    assertThat(link.isStale(policy, 1_000)).isFalse();
  }

  @Test
  void backoffDoublesToAMinuteAndForgetsOldFailures() {
    Backoff backoff = new Backoff();
    for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 60, 60}) {
      assertThat(backoff.failed(0)).isEqualTo(seconds * 1_000);
    }
    assertThat(backoff.mayTry(59_999)).isFalse();
    assertThat(backoff.mayTry(60_000)).isTrue();
    assertThat(backoff.failed(300_000)).isEqualTo(1_000);
    backoff.clear();
    assertThat(backoff.mayTry(300_000)).isTrue();
  }
}
