package io.vigil.core.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.FrameLog;
import io.vigil.core.resp.ByteQueue;
import java.util.List;
import org.junit.jupiter.api.Test;

/** CLIENT LIST and CLIENT KILL wait for the relays' reports, but not for long. */
class RollCallTest extends PrimaryFixture {
  private void report(PlayedRelay.Client client, String lastCommand) {
    ByteQueue fields = FrameLog.numbers(0, /* age */ 77_000, 0, 0).text(lastCommand);
    client.opening().encode(fields);
    relay.write(FrameLog.encode(Frame.CLIENT, fields, ""));
  }

  private long warnings() {
    return node.world().logged().stream().filter(line -> line.endsWith("may miss some")).count();
  }

  @Test
  void aProxyAddsItsOwnClientsOnceAndIsNotBelievedAboutTheirState() {
    var open = relay.open();
    var unopened = relay.unopened();
    unopened.state = FrameLog.state(ConnectionState.RESP3);
    PlayedRelay gone = new PlayedRelay(group, "gone");
    var foreign = gone.unopened();
    gone.link.hangUp();
    var unasked = relay.unopened();
    own.send("CLIENT LIST");
    advanceMs(500);
    report(unasked, "");
    assertThat(relay.frames.take(Frame.ROLL_CALL))
        .as("relays have a second to find a new primary")
        .isEmpty();
    advanceMs(500);
    relay.frames.takeOnly(Frame.ROLL_CALL);
    relay.send(Frame.CLIENT, open.number, 55_000, 44_000, /* READONLY */ 1);
    relay.send(Frame.CLIENT, 99, 0, 0, 0);
    relay.send(Frame.DENIAL);
    List.of(open, unopened, foreign).forEach(each -> report(each, ""));
    assertThat(own.read()).isEmpty();
    relay.send(Frame.REPORTED);
    assertThat(own.read())
        .contains("age=55 idle=44 flags=r", "id=" + unopened.clientId)
        .containsOnlyOnce("age=77")
        .doesNotContain("resp=3");
    own.send("CLIENT KILL ID " + unopened.clientId);
    report(unopened, "");
    relay.send(Frame.REPORTED);
    assertThat(own.read()).isEqualTo(":1");
    assertThat(relay.frames.takeOnly(Frame.KILL).number(0)).isEqualTo(unopened.clientId);
    own.send("ACL LOG RESET", "CLIENT LIST");
    relay.send(Frame.REPORTED);
    relay.send(Frame.REPORTED);
    assertThat(own.read()).contains("id=").doesNotContain("age=77");
    assertThat(relay.frames.take(Frame.RESET_ACL_LOG)).isEmpty();
    assertThat(warnings()).isZero();
  }

  @Test
  void aLaterCallerGetsARollCallOfItsOwnFromAllRelays() {
    PlayedRelay second = new PlayedRelay(group, "second");
    advanceMs(1_000);
    own.send("CLIENT LIST");
    advanceMs(500);
    var later = relay.open().send("CLIENT LIST");
    relay.send(Frame.REPORTED);
    assertThat(own.read()).isEmpty();
    second.send(Frame.REPORTED);
    assertThat(own.read()).isNotEmpty();
    assertThat(relay.receive().take(Frame.ROLL_CALL)).hasSize(2);
    relay.send(Frame.REPORTED);
    advanceMs(500);
    assertThat(later.read()).isEmpty();
    second.link.hangUp();
    assertThat(later.read()).isNotEmpty();
  }

  @Test
  void aRelayThatDoesNotReportDelaysOnlyOneCommand() {
    advanceMs(1_000);
    own.send("CLIENT LIST");
    advanceMs(999);
    assertThat(own.read()).isEmpty();
    advanceMs(1);
    assertThat(own.read()).isNotEmpty();
    assertThat(own.call("CLIENT LIST")).isNotEmpty();
    assertThat(warnings()).isOne();
    relay.link.hangUp();
    own.send("CLIENT LIST");
    group.advanceMs(199);
    assertThat(own.read()).as("it may reconnect").isEmpty();
    group.advanceMs(1);
    assertThat(own.read()).isNotEmpty();
    assertThat(forwarding.rollCall.postpones(own.session(), Arguments.of("CLIENT", "LIST")))
        .isFalse();
  }

  @Test
  void reportsBeyondTheMemoryAreLeftOutWithAWarning() {
    advanceMs(1_000);
    causePressure();
    own.send("CLIENT LIST");
    report(relay.unopened(), "x".repeat(1_400 * KIB));
    relay.send(Frame.REPORTED);
    assertThat(own.read()).doesNotContain("age=77");
    assertThat(warnings()).isOne();
  }
}
