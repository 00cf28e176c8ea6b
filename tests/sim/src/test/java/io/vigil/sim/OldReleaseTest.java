package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.Status;
import io.vigil.core.replication.SyncOffer;
import org.junit.jupiter.api.Test;

/** A member of a group returns with a release before 0.9.0, whose status lacks a flag. */
class OldReleaseTest {
  private static final String STEP = "Upgrade to 0.9.0 first";

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = OneLineGroup.start(scenario, 3);
  private final SimMachine primary = group.primary();
  private final SimMachine member = group.others(primary).getFirst();

  private Status killMember() {
    Status status = Status.parse(OneLineGroup.consensus(member).handshakes().claim());
    member.kill();
    scenario.run(1_000);
    return status;
  }

  private String synchronize(Status status) {
    try (SimClient link = primary.connect()) {
      link.call("REPLCONF", "listening-port", Integer.toString(member.port()));
      link.call("REPLCONF", "capa", SyncOffer.VOTER_CAPABILITY + status.encode());
      return link.call("PSYNC", "?", "-1");
    }
  }

  @Test
  void itMayNotReplicateAndTheLogSaysWhyOnce() {
    Status old = killMember().without('m');

    for (int attempt = 0; attempt < 2; attempt++) {
      primary.call("REPLCONF", "VOTER", old.encode());
      assertThat(synchronize(old)).contains(STEP);
    }

    assertThat(primary.log())
        .filteredOn(line -> line.contains(STEP))
        .singleElement()
        .asString()
        .contains("Refused the node " + old.nodeId(), "before 0.9.0");
    assertThat(primary.call("SET", "k", "v")).isEqualTo("OK");
  }

  @Test
  void itGetsNoVoteAndNoOtherService() {
    Status current = killMember();
    String id = Status.parse(OneLineGroup.consensus(primary).handshakes().offer()).id();

    assertThat(echo(current, id)).isEqualTo("hello");
    assertThat(echo(current.without('m'), id)).isNotEqualTo("hello");
  }

  /** An echo passes the same check as a request for a vote. */
  private String echo(Status sender, String id) {
    return primary.call("REPLCONF", "VOTER", sender.encode(), "ECHO", id, "TEXT", "hello");
  }
}
