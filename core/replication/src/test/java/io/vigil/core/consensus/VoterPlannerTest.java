package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.Attendance.Link;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterPlannerTest {
  // The primary is a. A capital letter is that node under a new id; x, y and z are in the west.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # voters, followers, facts, next voters
          abc,   b c,         -,
          ab,    b c d,       -,           abc
          ab,    b c/lags,    -,
          ab,    b c/async,   -,
          abc,   b c/async,   -,           ab
          abc,   b,           -,
          abc,   b,           departed,    ab
          abc,   b c,         removed,     ab
          abc,   c,           removed,
          abc,   b C,         -,           ab
          ab,    b d C,       rejoining,   abC
          abcd,  b c,         -,           abc
          abcd,  b c d/syncs, -,
          abcd,  b c e,       -,           abc
          abcde, b c d,       hours,       abcd
          abcde, b c d,       hours group,
          abc,   b,           hours,
          """)
  void votersChangeOneAtATime(String voters, String followers, String facts, String expected) {
    View view = view(voters).removing(facts.contains("removed") ? List.of("c") : List.of());
    assertThat(next(view, followers, facts).map(VoterPlannerTest::ids).orElse(null))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # voters, followers, active and wanted site, next view
          abc,    b c x y z, ,          abc east
          abc,    b x y z,   ,
          abc,    b c x y z, east east,
          abc,    b c x y z, east west, abcx east
          abcx,   b c x,     east west,
          abcxyz, b c x y z, east west, acxyz east
          abcxy,  b x y,     east west, abxy east
          axyz,   b c x y z, east west,
          abcx,   b c x y z, west east, abc west
          abc,    b c x y z, west east, abc east
          """)
  void votesMoveToTheWantedSite(String voters, String followers, String sites, String expected) {
    View view = view(voters);
    if (sites != null) {
      var members =
          view("abcxyz").voters().stream()
              .map(each -> new Sites.Member(each, site(each.id())))
              .toList();
      view = view.withSites(new Sites(sites.substring(0, 4), sites.substring(5), 1, members));
    }
    assertThat(
            next(view, followers, "group")
                .map(next -> ids(next) + " " + next.sites().active())
                .orElse(null))
        .isEqualTo(expected);
  }

  private static Optional<View> next(View view, String followers, String facts) {
    long nowMs = facts.contains("hours") ? 7_200_000 : 9_000;
    var nodes =
        new Attendance(
            node("a", 0),
            Stream.of(followers.split(" ")).map(each -> node(each, nowMs)).toList(),
            nowMs);
    return new VoterPlanner(
            view,
            nodes,
            2_000,
            facts.contains("rejoining") ? Set.of("C") : Set.of(),
            facts.contains("departed") ? List.of(Nodes.voter("c")) : List.of(),
            facts.contains("group"))
        .next();
  }

  private static Attendance.Node node(String text, long heardMs) {
    String id = text.substring(0, 1);
    Link link =
        switch (text.substring(1)) {
          case "/lags" -> Link.ONLINE;
          case "/syncs" -> Link.ON_ITS_WAY;
          default -> Link.CAUGHT_UP;
        };
    var voter = new View.Voter(id, id.toLowerCase(Locale.ROOT) + ":1");
    return new Attendance.Node(voter, site(id), link, !text.endsWith("/async"), 0, heardMs);
  }

  private static String site(String id) {
    return "xyz".contains(id) ? "west" : "east";
  }

  private static View view(String ids) {
    return Nodes.VIEW.withVoters(Stream.of(ids.split("")).map(Nodes::voter).toList());
  }

  private static String ids(View view) {
    return String.join("", view.ids(any -> true));
  }
}
