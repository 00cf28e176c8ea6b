package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.FailoverDrill.Mode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** During a planned failover, clients are sent only to a node that serves. */
final class FailoverRedirectTest {
  private static final String JOBS = "{" + ClusterDeployment.TAG + "}jobs";

  private FailoverDrill drill;
  private SimMachine primary;

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"GROUP", "SHARDS"})
  void aRedirectedClientCanWriteAtOnce(Mode mode) {
    start(mode);
    SimClient worker = redirectable().send("BLPOP", JOBS, "0");
    drill.order();
    String reply = SimClient.text(worker.read());
    assertThat(reply).matches("(REDIRECT|MOVED) .*:6379");
    String host = reply.substring(reply.lastIndexOf(' ') + 1, reply.lastIndexOf(':'));
    assertThat(drill.scenario.machineAt(host).call("RPUSH", JOBS, "job")).isEqualTo("1");
  }

  @Test
  void aGroupNeedsNoRedirect() {
    start(Mode.GROUP);
    SimClient worker = redirectable().send("BLPOP", JOBS, "0");
    drill.rehearse();
    primary.call("RPUSH", JOBS, "job");
    assertThat(SimClient.text(worker.read())).isEqualTo("[" + JOBS + ", job]");
  }

  @Test
  void aReadOnlyClientKeepsReadingButCannotPop() {
    start(Mode.FAILOVER_UNMANAGED);
    SimClient reader = redirectable();
    SimClient worker = redirectable();
    assertThat(reader.call("READONLY") + worker.call("READONLY")).isEqualTo("OKOK");
    reader.send("XREAD", "BLOCK", "0", "STREAMS", "events", "0");
    worker.send("BLPOP", JOBS, "0");
    drill.scenario.run(10);
    drill.rehearse();
    replica().call("XADD", "events", "1-1", "a", "1");
    assertThat(SimClient.text(reader.read())).isEqualTo("[[events, [[1-1, [a, 1]]]]]");
    assertThat(SimClient.text(worker.read())).isEqualTo("REDIRECT 10.0.0.2:6379");
  }

  @ParameterizedTest
  @CsvSource({
    "FAILOVER_UNMANAGED, false",
    "FAILOVER_UNMANAGED, true",
    "FAILOVER_UNDER_SENTINEL, true"
  })
  void aBlockedClientStaysIfTheFailoverIsUndone(Mode mode, boolean successorDies) {
    start(mode);
    SimClient worker = redirectable().send("BLPOP", JOBS, "0");
    SimClient writer = redirectable();
    drill.order();
    drill.scenario.await("the demotion", 2_000, () -> !primary.isPrimary());
    writer.send("RPUSH", JOBS, "job");
    drill.scenario.run(2);
    if (successorDies) {
      replica().kill();
    } else {
      primary.require("FAILOVER", "ABORT");
    }
    assertThat(SimClient.text(writer.read())).isEqualTo("1");
    assertThat(SimClient.text(worker.read())).isEqualTo("[" + JOBS + ", job]");
  }

  private void start(Mode mode) {
    drill = new FailoverDrill(mode, 1_000);
    primary = drill.primary();
  }

  private SimMachine replica() {
    return drill.scenario.machineAt("10.0.0.2");
  }

  private SimClient redirectable() {
    SimClient client = primary.connect();
    assertThat(client.call("CLIENT", "CAPA", "redirect")).isEqualTo("OK");
    return client;
  }
}
