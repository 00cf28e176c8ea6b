package io.vigil.core.consensus;

import static io.vigil.core.consensus.Trace.VIEW;
import static io.vigil.core.consensus.Trace.id;
import static io.vigil.core.consensus.Trace.twoSites;
import static io.vigil.core.consensus.Trace.view;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who belongs to which site (ADR 34). The primary is a, in the east. */
class SiteChangesTest {
  private final List<Attendance.Node> followers = new ArrayList<>();
  private final View sited = twoSites("east");
  private String ownSite = "east";

  private static Attendance.Node node(String name, String at, String site, Attendance.Link link) {
    return new Attendance.Node(new View.Voter(id(name), at), site, link, true, 0, 0);
  }

  private Attendance.Node online(String name, String site) {
    followers.add(node(name, name + ":6379", site, Attendance.Link.ONLINE));
    return followers.getLast();
  }

  private SiteChanges changes(View view) {
    return new SiteChanges(
        view, new Attendance(node("a", "a:6379", ownSite, Attendance.Link.ONLINE), followers, 0));
  }

  @ParameterizedTest
  @CsvSource({
    "east, east, east, true",
    "east, east, west, false",
    "east, east, '', true",
    "'', '', west, true",
    "east, west, north, true"
  })
  void beforeTheSitesBeginOnlyASecondSiteGetsNoVote(
      String own, String voter, String newcomer, boolean votes) {
    ownSite = own;
    online("b", voter);
    assertThat(changes(VIEW).mayVote(online("d", newcomer))).isEqualTo(votes);
  }

  @Test
  void afterwardsOnlyVotersAndTheWantedSiteVote() {
    SiteChanges changes = changes(sited.withSites(sited.sites().wanting("west")));
    assertThat(changes.mayVote(online("b", "east"))).isTrue();
    assertThat(changes.mayVote(online("d", "west"))).isTrue();
    assertThat(changes.mayVote(online("9", "east"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "east, east, west, east",
    "east, west, west, west",
    "east, north, west, ",
    "east, '', '', ",
    "'', west, west, "
  })
  void theSitesBeginWithExactlyTwoNamesAndTheLargerIsWanted(
      String own, String ofB, String ofCAndD, String wanted) {
    ownSite = own;
    online("b", ofB);
    online("c", ofCAndD);
    online("d", ofCAndD);
    View next = changes(view(1, 1, "a b c d")).roster();
    assertThat(next == null ? null : next.sites().wanted()).isEqualTo(wanted);
  }

  @Test
  void removedOrNamelessStandbysLeaveAndTheLastOneEndsTheSites() {
    online("d", "west");
    assertThat(changes(sited.removing(List.of(id("b")))).roster()).as("b still votes").isNull();
    assertThat(changes(sited.removing(List.of(id("d")))).roster().members())
        .isEqualTo(view(1, 1, "a b c e").voters());
    assertThat(changes(sited.removing(List.of(id("d"), id("e")))).roster().sites())
        .isEqualTo(Sites.NONE);
    assertThat(changes(sited.withNames(_ -> "")).roster().sites().nodesOf("west"))
        .containsExactly(followers.getFirst().voter());
  }

  @Test
  void aNewMemberMustBeOnlineInAKnownSiteAndHaveAnAddress() {
    online("1", "north");
    followers.add(node("2", "", "west", Attendance.Link.ONLINE));
    followers.add(node("3", "3:1", "west", Attendance.Link.ON_ITS_WAY));
    assertThat(changes(sited).roster()).isNull();
    online("4", "west");
    assertThat(changes(sited).roster().isStandby(id("4"))).isTrue();
  }

  @Test
  void anAddressIsTakenOverOnlyFromAnOfflineMember() {
    followers.add(node("9", "d:6379", "west", Attendance.Link.ONLINE));
    assertThat(changes(sited).roster().hasMember(id("d"))).isFalse();
    online("d", "west");
    assertThat(changes(sited).roster()).isNull();
    online("e", "east");
    assertThat(changes(sited).roster().sites().siteOf(id("e"))).isEqualTo("east");
  }

  @Test
  void votesAreTakenOnlyWhileTheWantedSiteHasAnOnlineMajority() {
    View switching = sited.withVoters(sited.members()).withSites(sited.sites().wanting("west"));
    online("d", "west");
    assertThat(changes(switching).steps()).isEmpty();
    online("e", "west");
    assertThat(changes(switching).steps()).hasSize(2);
  }

  @Test
  void aSpareVoterStaysAsAStandbyOnlyDuringASwitch() {
    View.Voter c = VIEW.voters().getLast();
    assertThat(changes(sited).withoutSpare(c).hasMember(c.id())).isFalse();
    assertThat(
            changes(sited.withSites(sited.sites().wanting("west")))
                .withoutSpare(c)
                .isStandby(c.id()))
        .isTrue();
    assertThat(changes(VIEW).withoutSpare(c)).isEqualTo(view(1, 2, "a b"));
  }
}
