package io.vigil.cli.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PrimaryDiscoveryTest {
  private static final Tcp A = new Tcp("a", 1);
  private static final Tcp B = new Tcp("b", 1);

  private final Map<String, Reply> running = new HashMap<>();
  private Duration waited = Duration.ZERO;
  private boolean strong;

  private Tcp find(String mode, String self, Tcp saved) throws IOException {
    JoinOptions options =
        JoinOptions.parse(
            mode, "--self", self + ":1", "--servers=a:1,b:1,c:1", "--sentinels=x:1,y:1,z:1");
    Peers peers =
        (node, command) ->
            Optional.ofNullable(running.get(node.host()))
                .orElseThrow(() -> new IOException(node + " is down"));
    return new PrimaryDiscovery(options, peers, strong).find(saved, waited);
  }

  private static Reply bulk(String text) {
    return new Reply.Bulk(text.getBytes(StandardCharsets.UTF_8));
  }

  private void sentinel(String host, String primary, int epoch, String flags) {
    running.put(
        host,
        new Reply.Array(
            Stream.of("ip", primary, "port", "1", "config-epoch", "" + epoch, "flags", flags)
                .map(PrimaryDiscoveryTest::bulk)
                .toList()));
  }

  private void replicaOfA(String host, String more) {
    running.put(host, bulk("master_host:a\r\nmaster_port:1\r\n" + more));
  }

  @Test
  void inStrongModeOnlyANewPrimaryWaits() throws IOException {
    strong = true;
    assertThat(find("server", "a", A)).isEqualTo(A);
    assertThat(find("server", "b", A)).isEqualTo(A);
    assertThatThrownBy(() -> find("server", "a", null)).hasMessage("b:1 is down");
  }

  @Test
  void aNewGroupStartsOnceEveryServerIsKnownToBeEmpty() throws IOException {
    assertThat(find("server", "b", null)).isEqualTo(A);
    replicaOfA("b", "");
    assertThatThrownBy(() -> find("server", "a", null)).hasMessage("c:1 is down");
    replicaOfA("c", "");
    assertThat(find("server", "a", null)).isEqualTo(A);
  }

  @Test
  void aPrimaryThatLostItsVolumeWaitsForAFailover() {
    sentinel("x", "a", 0, "master");
    sentinel("y", "a", 0, "master");
    replicaOfA("b", "");
    for (String data : List.of("db3:keys=1", "loading:1", "number_of_functions:1")) {
      replicaOfA("c", data);
      assertThatThrownBy(() -> find("server", "a", null)).hasMessageContaining("c:1 has data");
    }
  }

  @Test
  void aFormerPrimaryDoesNotTrustOneStaleSentinel() throws IOException {
    sentinel("x", "a", 0, "master");
    running.put("b", bulk("role:master"));
    assertThatThrownBy(() -> find("server", "a", A)).hasMessageContaining("does not replicate");
    sentinel("y", "b", 1, "master");
    assertThat(find("server", "a", A)).isEqualTo(B);
  }

  @Test
  void aPrimaryResumesUnlessItIsBeingReplaced() throws IOException {
    sentinel("x", "a", 0, "master");
    sentinel("y", "a", 0, "master");
    assertThat(find("server", "a", A)).isEqualTo(A);
    sentinel("z", "a", 0, "master,failover_in_progress");
    assertThat(find("server", "a", A)).as("with no replica to promote").isEqualTo(A);
    replicaOfA("b", "db0:keys=1");
    assertThatThrownBy(() -> find("server", "a", A)).hasMessageContaining("in progress");
  }

  @Test
  void afterARestartOfEverythingReplicasLetThePrimaryStartFirst() throws IOException {
    replicaOfA("c", ""); // An empty replica changes nothing.
    assertThatThrownBy(() -> find("server", "b", A)).hasMessageContaining("should start first");
    running.put("a", bulk("role:master"));
    sentinel("x", "a", 0, "s_down,master");
    assertThatThrownBy(() -> find("server", "b", A)).hasMessageContaining("should start first");
    sentinel("x", "a", 0, "master");
    assertThat(find("server", "b", A)).isEqualTo(A);
  }

  @Test
  void aPrimaryThatStaysAwayDoesNotBlockItsReplicasForever() throws IOException {
    waited = PrimaryDiscovery.COLD_START_WAIT;
    assertThat(find("server", "b", A)).isEqualTo(A);
  }

  @Test
  void aNewSentinelMonitorsTheRunningPrimary() throws IOException {
    assertThatThrownBy(() -> find("sentinel", "x", null)).hasMessageContaining("no single primary");
    running.put("b", bulk("role:master"));
    assertThat(find("sentinel", "x", null)).isEqualTo(B);
  }

  @Test
  void aNodeMustBeListed() {
    assertThatThrownBy(() -> find("server", "x", null))
        .hasMessage("--self x:1 must be one of --servers");
  }
}
