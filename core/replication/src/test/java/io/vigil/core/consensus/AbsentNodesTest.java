package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AbsentNodesTest {
  // The other site has the nodes x, y and z.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # replying, silent, lately, waitedMs, expected
          x:9 y:9,       0, 0, 0,      NONE
          x:9 y:0/wiped, 0, 0, 0,      NONE
          x:9,           0, 0, 999999, OTHER_SITE
          x:9 y:9,       1, 0, 119999, SILENT_NODE
          x:9 y:9,       1, 0, 120000, NONE
          x:9 y:9,       1, 1, 120000, SILENT_NODE
          """)
  void onlyTheOtherSiteIsAwaitedWithoutALimit(
      String replying, int silent, int lately, long waitedMs, AbsentNodes.Wait expected) {
    var members = Stream.of("x", "y", "z").map(id -> new Sites.Member(Nodes.voter(id), "west"));
    var sites = new Sites("east", "east", 0, members.toList());
    List<Address> one = List.of(new Address("b", 1));
    var absent =
        new AbsentNodes(
            sites,
            "east",
            Nodes.all(replying),
            one.subList(0, silent),
            one.subList(0, lately),
            waitedMs);
    assertThat(absent.verdict()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # removed, waitedMs, expected
          0, 0,    false
          1, 2999, true
          1, 3000, false
          """)
  void aRemovedNodeGetsTimeToDial(int removed, long waitedMs, boolean expected) {
    var absent = new AbsentNodes(Sites.NONE, "", List.of(), List.of(), List.of(), waitedMs);
    assertThat(absent.awaitsRemoved(Collections.nCopies(removed, "b"))).isEqualTo(expected);
  }
}
