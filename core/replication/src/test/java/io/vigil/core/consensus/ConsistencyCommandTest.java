package io.vigil.core.consensus;

import static io.vigil.core.consensus.Status.REPLACEMENT;
import static io.vigil.core.consensus.Status.WITHHOLDS;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.GROUP;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.twoSites;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.MemoryDisk;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsistencyCommandTest {
  private Trace a = new Trace();

  private String consistency(String arguments) {
    return new Caller(a).call("CONSISTENCY " + arguments);
  }

  @Test
  void noLossIsAcceptedWhileThereIsAPrimary() {
    a.lead();
    assertThat(consistency("ACCEPT-LOSS")).contains("has a majority");
    a = new Trace().follow();
    assertThat(consistency("ACCEPT-LOSS")).contains("connected to its primary");
    a.log.sourceSilent = true;
    assertThat(consistency("ACCEPT-LOSS")).isEqualTo("OK");
    a = new Trace().start("b");
    a.handshake(a.b.status());
    assertThat(consistency("ACCEPT-LOSS")).isEqualTo("OK");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acceptingALossContinuesTheGroupUnderANewVoterId(boolean group) {
    a.manager.selfManaged = group;
    a.manager.initialSlots = "claimed";
    a.win(VIEW.withSlots("owned"));
    assertThat(consistency("ACCEPT-LOSS")).isEqualTo("OK");
    assertThat(a.manager.events).contains("take over");
    View view = a.node.view();
    a.expectLocally(
        "abandon output", "begin epoch " + view.epoch(), "append view 3 [a]", "finish promotion");
    assertThat(view.group()).isEqualTo(GROUP);
    assertThat(view.overrules(VIEW)).isTrue();
    assertThat(view.contains(id("a"))).isFalse();
    assertThat(a.reports(REPLACEMENT)).isFalse();
    assertThat(view.slots()).isEqualTo(group ? "owned" : "claimed");
    assertThat(view.loss().epoch()).isEqualTo(group ? view.epoch() : 0);
    assertThat(a.timesLogged("becomes the only voter")).isEqualTo(1);
  }

  @Test
  void aRepeatedCommandDoesNotRestartANewEpoch() {
    a.start(null).storage.fsynced = false;
    consistency("ACCEPT-LOSS");
    long epoch = a.promised();
    assertThat(consistency("ACCEPT-LOSS")).isEqualTo("OK");
    assertThat(a.promised()).isEqualTo(epoch);
    a.run(2_000);
    consistency("ACCEPT-LOSS");
    assertThat(a.promised()).isGreaterThan(epoch);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAGroupInsistsOnItsBestSurvivor(boolean group) {
    a.manager.selfManaged = group;
    a.b.up().at(1, 200);
    a.start(null).settle();
    assertThat(consistency("ACCEPT-LOSS")).contains(group ? "b:6379 has newer data" : "OK");
  }

  @Test
  void aCopyMustFindItselfBeforeItForks() {
    a.inGroup().start(null);
    assertThat(consistency("FORK")).contains("neither a primary nor a copy");
    a.manager.ownAddress = null;
    assertThat(consistency("FORK")).contains("neither a primary nor a copy");
    a.manager.apart = true;
    a.manager.flags += WITHHOLDS;
    assertThat(consistency("FORK")).contains("still looking");
    a.manager.peers = List.of();
    assertThat(consistency("FORK")).contains("No address");
    a.manager.flags = "";
    a.manager.ownAddress = address("a");
    assertThat(consistency("FORK")).isEqualTo("OK");
  }

  @Test
  void aForkIsANewGroupWithoutSitesSlotsOrALoss() {
    a.inGroup().win(twoSites("east").withSlots("owned").asReplacement());
    assertThat(a.reports(REPLACEMENT)).isTrue();
    assertThat(consistency("FORK")).contains("TRYAGAIN");
    a.replicateTo(a.b);
    a.run(300);
    assertThat(consistency("FORK")).isEqualTo("OK");
    assertThat(a.actions()).contains("fork");
    View fork = a.node.view();
    assertThat(VIEW.isOriginOf(fork.group())).isTrue();
    assertThat(fork)
        .isEqualTo(
            new View(fork.group(), fork.epoch(), fork.version(), List.of(a.node.asVoter()), ""));
    assertThat(fork.epoch()).isBetween(1_000_000L, FORCED_EPOCH - 2);
    assertThat(a.timesLogged("starts a new group")).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "a b c, false, true, true",
    "c d e, false, false, true",
    ", true, false, true",
    ", false, false, false"
  })
  void aNodeWithoutAGroupReplacesItsPeersOnlyIfItHasData(
      String backupOf, boolean intact, boolean continuesGroup, boolean replaces) {
    a = new Trace(new MemoryDisk()).inGroup();
    a.log.intact = intact;
    if (backupOf != null) {
      a.node.seededFrom(view(1, 1, backupOf).encode(), "");
    }
    a.start(null, View.NONE);
    assertThat(a.node.formation.holdsForeignCopy()).isEqualTo("c d e".equals(backupOf));
    assertThat(consistency("ACCEPT-LOSS")).isEqualTo("OK");
    assertThat(a.node.view().group()).hasSize(40);
    assertThat(a.node.view().group().equals(GROUP)).isEqualTo(continuesGroup);
    assertThat(a.reports(REPLACEMENT)).isEqualTo(replaces);
    assertThat(a.timesLogged("It has no data")).isEqualTo(replaces ? 0 : 1);
    assertThat(a.node.formation.holdsForeignCopy()).isFalse();
  }

  @Test
  void aBackupOfOtherNodesCanBeForked() {
    a = new Trace(new MemoryDisk()).inGroup();
    a.node.restoredFrom(view(1, 1, "d e").encode());
    a.start(null, View.NONE);
    assertThat(consistency("FORK")).isEqualTo("OK");
    assertThat(a.timesLogged("remembers no group")).isEqualTo(0);
  }

  @Test
  void aSurvivingStandbyMakesItsSiteTheActiveOne() {
    a.inGroup().start("d", twoSites("west"));
    assertThat(consistency("ACCEPT-LOSS")).isEqualTo("OK");
    assertThat(a.node.view().sites().active()).isEqualTo("east");
    assertThat(a.node.view().sites().nodesOf("east")).containsExactly(a.node.asVoter());
  }

  @Test
  void switchesAreLeftToTheManager() {
    a.inGroup().lead(twoSites("east"));
    assertThat(consistency("SWITCH west")).isEqualTo("switch to west");
    assertThat(consistency("SWITCH west force")).isEqualTo("force west");
    assertThat(consistency("SWITCH west now")).contains("syntax");
    assertThat(consistency("SWITCH west FORCE now")).contains("syntax");
    a.manager.mayOverrule = true;
    assertThat(consistency("ACCEPT-LOSS")).isEqualTo("force east");
  }

  @Test
  void anAsynchronousNodeRefusesEverything() {
    a.node.configure(false);
    a.start("c", View.NONE).manager.mayOverrule = true;
    assertThat(consistency("ACCEPT-LOSS")).contains("not set to");
    assertThat(consistency("FORK")).contains("no vigil-group");
    assertThat(consistency("REMOVE b:6379")).contains("Only the elected primary");
  }

  @Test
  void oneOfflineVoterIsRemovedAtATime() {
    a.win(view(1, 1, "a b c d e"));
    assertThat(consistency("REMOVE e:6379")).contains("Only the elected primary");
    a.attach(a.b.status()).acknowledge(110);
    a.replicateTo(a.c);
    a.run(300);
    assertThat(consistency("REMOVE x")).contains("No such voter");
    assertThat(consistency("REMOVE b:6379")).contains("is online");
    assertThat(consistency("REMOVE d:6379 e:6379")).contains("one voter at a time");
    assertThat(consistency("REMOVE " + id("e"))).isEqualTo("OK");
    a.expectLocally("append view 2 [a b c d]", "hold reply");
    assertThat(consistency("REMOVE d:6379")).contains("TRYAGAIN");
    a.replica("b").close("lost");
    a.replica("c").close("lost");
    assertThat(consistency("REMOVE d:6379")).contains("No majority");
  }

  @Test
  void aGroupRemovesRunningNodesIfAMajorityRemains() {
    a.inGroup().lead().replica("c").close("lost");
    assertThat(consistency("REMOVE b:6379")).contains("No majority");
    assertThat(consistency("REMOVE b:6379 c:6379")).isEqualTo("OK");
    a.run(200);
    a.expectLocally(
        "append view 2 [a b c]", "hold reply", "append view 3 [a b]", "append view 4 [a]");
  }
}
