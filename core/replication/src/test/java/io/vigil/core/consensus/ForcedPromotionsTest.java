package io.vigil.core.consensus;

import static io.vigil.core.consensus.Status.FORMED;
import static io.vigil.core.consensus.Status.GRANTED;
import static io.vigil.core.consensus.Status.REPLACEMENT;
import static io.vigil.core.consensus.Status.WITHHOLDS;
import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.twoSites;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Generations;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Generations, and the promotion of a site (ADR 34). Node a is in the east. */
class ForcedPromotionsTest {
  private static final long WESTERN_EPOCH = FORCED_EPOCH + (1L << Generations.LOW_BITS);

  private final Trace a = new Trace().inGroup();
  private final SitePromotion promotion = a.node.promotion;

  private long generation() {
    return Generations.of(a.promised()) - Generations.FIRST;
  }

  @Test
  void aLaterGenerationStopsALeaderForGood() {
    a.lead().controls.heardOfEpoch(3);
    assertThat(a.leads()).isTrue();
    a.controls.heardOfEpoch(FORCED_EPOCH);
    assertThat(a.node.refusesClients()).isTrue();
    assertThat(a.timesLogged("epoch 2: the operator has promoted")).isEqualTo(1);
    a.nominate();
    assertThat(a.leads()).isFalse();
    assertThat(a.reports(GRANTED)).isFalse();
    assertThat(a.node.problem()).contains("ACCEPT-LOSS has promoted another node");
    assertThat(a.controls.recoveryObstacle().map(Objection::text)).contains(a.node.problem());
    assertThat(a.controls.lacksMajority()).isTrue();
    assertThat(Generations.separate(2, a.controls.savedPromise())).isTrue();
    assertThat(a.node.forced.distantEpoch() - a.promised()).isBetween(2_000L, 4_000L);
    a.b.at(FORCED_EPOCH, 10);
    a.run(100);
    assertThat(a.controls.lacksMajority()).isFalse();
    assertThat(a.log.source).isEqualTo(address("b"));
  }

  private static boolean overrules(UnaryOperator<PlayedPeer> change) {
    Trace a = new Trace().inGroup();
    change.apply(a.b).at(FORCED_EPOCH, 10);
    return a.follow().node.forced.overruleView();
  }

  @Test
  void onlyANodeOfThisGroupOrItsReplacementCanReportOne() {
    assertThat(overrules(b -> b)).isTrue();
    assertThat(overrules(b -> b.wiped().with(FORMED))).isTrue();
    assertThat(overrules(b -> b.inOtherGroup().with(REPLACEMENT))).isTrue();
    assertThat(overrules(PlayedPeer::fresh)).isFalse();
    assertThat(overrules(PlayedPeer::inOtherGroup)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"east, 0, 1", "west, 1, 0", "'', 0, 0"})
  void theSitesNeverShareAGeneration(String site, long own, long surrendered) {
    a.start("c", site.isEmpty() ? VIEW : twoSites("east")).manager.site = site;
    assertThat(Generations.of(a.node.forced.forcedEpoch())).isEqualTo(Generations.FIRST + own);
    a.node.forced.overruleOwnView();
    assertThat(generation()).isEqualTo(surrendered);
  }

  @Test
  void aStandbySiteIsPromotedByItsMajorityWithItsBestLog() {
    a.start("d", twoSites("west"));
    assertThat(promotion.objection().orElseThrow().text()).contains("No majority");
    a.b.up().at(1, 110);
    a.settle();
    assertThat(promotion.isPossible()).isTrue();
    assertThat(promotion.isUnfinished()).isFalse();
    assertThat(promotion.overrulesOtherSite()).isFalse();
    promotion.order();
    a.expectLocally("replicate from b");
    assertThat(promotion.isRenewing()).isFalse();
    a.write();
    assertThat(generation()).isEqualTo(0);
    assertThat(a.node.view().voters()).isEqualTo(VIEW.voters());
    assertThat(a.node.view().sites().active()).isEqualTo("east");
    assertThat(promotion.isOrdered()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSiteFinishesOnlyItsOwnPromotion(boolean own) {
    a.start("d", twoSites("west")).controls.heardOfEpoch(own ? FORCED_EPOCH : WESTERN_EPOCH);
    assertThat(promotion.isUnfinished()).as("without a majority").isFalse();
    List.of("b", "d", "e").forEach(name -> a.peer(name).up());
    a.settle();
    assertThat(promotion.isUnfinished()).isEqualTo(own);
    assertThat(promotion.overrulesOtherSite()).isEqualTo(!own);
    assertThat(a.node.forced.explanation()).contains(own ? "site east" : "site west");
  }

  @Test
  void noSiteIsPromotedWhileTheVotersCanElect() {
    a.b.up();
    a.start("c", twoSites("east")).settle();
    assertThat(promotion.objection().orElseThrow().text()).contains("without a loss");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServingSiteSkipsTheOthersGenerationAndIgnoresItsLog(boolean removed) {
    a.manager.peers = List.of(address("d"));
    a.lead(removed ? VIEW.removing(List.of(id("d"))) : twoSites("east"));
    a.peer("d").up().at(2, 500);
    a.settle();
    promotion.renew(0);
    assertThat(promotion.isRenewing()).isTrue();
    assertThat(a.node.refusesClients()).isTrue();
    assertThat(a.leads()).isTrue();
    assertThat(generation()).isEqualTo(2);
    assertThat(a.node.view().voters()).isEqualTo(VIEW.voters());
  }

  @Test
  void aRenewalThatIsRefusedHoldsNoOrdinaryElection() {
    a.b.with(WITHHOLDS);
    a.lead(twoSites("east"));
    promotion.renew(0);
    a.run(1_000);
    promotion.order();
    a.run(600);
    assertThat(a.promised()).isEqualTo(2);
    assertThat(promotion.isRenewing()).isFalse();
  }
}
