package io.vigil.core.consensus;

import static io.vigil.core.consensus.Trace.FORCED_EPOCH;
import static io.vigil.core.consensus.Trace.GROUP;
import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.address;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.twoSites;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ViewTest {
  private final View sited = twoSites("east");
  private final Sites sites = sited.sites();

  @Test
  void eachOptionalFieldSurvivesStorageAndIsWrittenOnlyIfSet() {
    int fields = 5;
    for (View view :
        List.of(
            view(0, 0, "a"),
            VIEW.removing(List.of(id("b"), id("c"))),
            VIEW.withLoss(new View.Loss(1, 0)),
            VIEW.withLease(201),
            sited,
            VIEW.withVoters(List.of()).asReplacement())) {
      assertThat(View.parse(view.encode())).isEqualTo(view);
      assertThat(view.encode().split(";", -1)).hasSize(fields++);
    }
    assertThat(View.NONE.encode()).isEmpty();
    assertThat(View.parse("")).isEqualTo(View.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ID;1;1;ID=a",
        "x;1;1;ID=a;",
        "ID;x;1;ID=a;",
        "ID;1;x;ID=a;",
        "ID;1;1;ID;",
        "ID;1;1;x=a;",
        "ID;1;1;;;;;;e/e/0",
        "ID;1;1;;;;;;e/e/x/ID=a=e",
        "ID;1;1;;;;;;e/e/0/ID=a",
        "ID;1;1;;;;;;e/e/0/x=a=e"
      })
  void malformedTextIsRefused(String text) {
    assertThat(View.parse(text.replace("ID", GROUP))).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {";x", ";;1", ";;0/5", ";;1/x", ";;;199", ";;;;;0;later"})
  void unusableOptionalFieldsAreIgnored(String end) {
    assertThat(View.parse(VIEW.encode() + end)).isEqualTo(VIEW);
  }

  @Test
  void aStandbyIsAMemberWithoutAVote() {
    List<String> ids = List.of(id("a"), id("d"), id("9"));
    assertThat(ids.stream().filter(sited::hasMember)).containsExactly(id("a"), id("d"));
    assertThat(ids.stream().filter(VIEW::hasMember)).containsExactly(id("a"));
    assertThat(ids.stream().filter(sited::isStandby)).containsExactly(id("d"));
    assertThat(ids.stream().map(sited::addressOf))
        .containsExactly(address("a"), address("d"), null);
    assertThat(sited.members()).isEqualTo(view(1, 1, "a b c d e").voters());
    assertThat(sites.otherThan("east")).isEqualTo("west");
    assertThat(sites.hasMajority("west", id("d")::equals)).isFalse();
    assertThat(sites.hasMajority("east", each -> !each.equals(id("a")))).isTrue();
  }

  @Test
  void aSwitchLastsWhileTheOtherSiteIsActiveOrVotes() {
    assertThat(VIEW.isSwitching()).isFalse();
    assertThat(sited.isSwitching()).isFalse();
    assertThat(sited.withSites(twoSites("west").sites().wanting("east")).isSwitching()).isTrue();
    assertThat(sited.withVoters(sited.members()).isSwitching()).isTrue();
    assertThat(sites.isUnwanted(new View.Voter(id("9"), "a:6379"))).as("a wiped node").isFalse();
    assertThat(sites.isUnwanted(new View.Voter(id("a"), "moved:1"))).isFalse();
  }

  @Test
  void aMemberReplacesThoseWithItsIdOrAddress() {
    var moved = new Sites.Member(new View.Voter(id("a"), "b:6379"), "east");
    assertThat(sites.with(moved).nodesOf("east"))
        .containsExactly(VIEW.voters().getLast(), moved.node());
    assertThat(sites.ledBy(new Sites.Member(moved.node(), "north"))).isEqualTo(Sites.NONE);
  }

  @Test
  void missingVotersAreNamedByAddressOrElseById() {
    View view = VIEW.withNames(each -> each.equals(id("b")) ? "" : "odd;host:1");
    assertThat(view.describeMissing(id("a")::equals)).endsWith("state: " + id("b") + " odd_host:1");
    assertThat(View.NONE.describeMissing(_ -> true)).isEqualTo(Formation.LOST);
    assertThat(VIEW.withNames(_ -> "").hasMajorityAt(Arrays.asList((Address) null))).isFalse();
  }

  @Test
  void aForkIsRecognizedByItsId() {
    String fork = VIEW.forkId(id("1"));
    assertThat(VIEW.isOriginOf(fork)).isTrue();
    assertThat(List.of(GROUP, id("1"), "1f")).noneMatch(VIEW::isOriginOf);
    assertThat(VIEW.withVoters(List.of()).isOriginOf(fork)).isFalse();
    assertThat(View.NONE.forkId(id("1"))).isEqualTo(id("1"));
  }

  @Test
  void assigningSlotsDoesNotFormAGroup() {
    assertThat(view(1, 0, "a").withSlots("0-9").isFormed()).isFalse();
    assertThat(VIEW.withSlots("0-9").isLaterThan(VIEW)).isTrue();
    assertThat(View.NONE.isOverruledBy(FORCED_EPOCH)).isFalse();
  }
}
