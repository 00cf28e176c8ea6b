package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import io.vigil.core.config.Durability;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryPlannerTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # durability, this node, the others that reply, closed port, verdict
          EVERYSEC, a:9, b:9, , NOT_NEEDED
          EVERYSEC, a:7/amnesic, b:9 c:9, , NOT_NEEDED
          EVERYSEC, a:7/amnesic, b:7/amnesic c:9/leads, , PRIMARY_POSSIBLE
          EVERYSEC, a:7/amnesic, b:7/amnesic/withholds, , PRIMARY_POSSIBLE
          EVERYSEC, a:7/amnesic/overruled, b:7/amnesic, , OVERRULED
          EVERYSEC, a:9/resigned, b:7/amnesic, , LOSSLESS b a
          EVERYSEC, a:9, b:7/amnesic, , AWAITS_NODES
          EVERYSEC, a:9, b:7/amnesic, c, AWAITS_NODES
          MEMORY, a:9, b:0/amnesic, c, LOSES_DATA b a
          MEMORY, a:0/amnesic, , c, AWAITS_NODES
          EVERYSEC, a:7/amnesic, b:8/amnesic, , LOSES_DATA b a
          EVERYSEC, d:9, b:7/amnesic c:7/amnesic, , LEFT_TO_ANOTHER_NODE
          EVERYSEC, a:9, b:0/wiped c:0/wiped, , SKIPS_EPOCHS a b2 c2
          ALWAYS, a:9, b:0/wiped c:0/wiped, , AWAITS_NODES
          EVERYSEC, a:7/amnesic, b:0/wiped, , AWAITS_NODES
          EVERYSEC, a:7/amnesic, b:0/partial/damaged/had20 c:0/wiped, , NEEDS_DAMAGED_FILES
          EVERYSEC, a:20/amnesic, b:0/partial/damaged/had20 c:0/wiped, , SKIPS_EPOCHS a b c2
          # Damaged files are needed unless a majority has its own, or all nodes reply.
          EVERYSEC, a:7/amnesic, b:7/amnesic c:0/partial/damaged/had20, , LOSES_DATA b c a
          EVERYSEC, a:20/amnesic, b:0/partial/damaged/had20, , NEEDS_DAMAGED_FILES
          EVERYSEC, a:0/partial/damaged/had20, b:0/wiped c:0/wiped, , NEEDS_DAMAGED_FILES
          # A voter has acknowledged more than any node holds.
          EVERYSEC, a:9/resigned, b:10/partial c:10/partial, , LOSES_DATA b c a
          # The best copy is an amnesic voter's, is of a later epoch, or belongs to another group.
          EVERYSEC, a:9/amnesic, b:7 c:7, , LOSSLESS b c a
          EVERYSEC, a:9/forced, b:7/amnesic, , LOSSLESS b a
          EVERYSEC, a:9, b:9 d:20/foreign/amnesic, , NOT_NEEDED
          # Only the holder of the best copy can vouch for it, and only a voter can stand.
          EVERYSEC, a:9/amnesic, b:7/resigned, , AWAITS_NODES
          EVERYSEC, d:9/resigned, b:7/amnesic c:7/amnesic, , LEFT_TO_ANOTHER_NODE
          # Voters are replaced only if each has a successor.
          EVERYSEC, a:7/amnesic, b:0/wiped d:0/wiped, , AWAITS_NODES
          EVERYSEC, a:7/amnesic, b:7/amnesic c:7/amnesic, , LOSES_DATA b c a
          # Saved users decide only among empty voters.
          EVERYSEC, a:7/amnesic, b:7/had20, , LOSES_DATA b a
          MEMORY, a:0/partial/had20, b:0/partial/had20 c:0/partial, , LOSES_DATA b c a
          MEMORY, a:0/partial/amnesic, b:0/partial/amnesic d:0/partial/had20, , LOSES_DATA b a
          MEMORY, a:0/partial/amnesic, b:0/partial/had20, , LEFT_TO_ANOTHER_NODE
          MEMORY, a:0/wiped, b:0/wiped c:0/wiped, , SKIPS_EPOCHS b2 c2 a2
          MEMORY, a:0/wiped, b:0/wiped, c, AWAITS_NODES
          MEMORY, a:0/wiped, b:0/wiped c:9, , LEFT_TO_ANOTHER_NODE
          EVERYSEC, a:0/wiped, b:0/wiped c:0/wiped/damaged, , NEEDS_DAMAGED_FILES
          ALWAYS, a:0/wiped, b:0/wiped c:0/wiped, , NOTHING_TO_RECOVER
          MEMORY, a:0/new, b:0/new c:0/new, , NOTHING_TO_RECOVER
          # A witness shows that the absent node has later writes, which only an AOF keeps for long.
          EVERYSEC, a:9, c:7/witness, , NOT_NEEDED
          EVERYSEC, a:7/amnesic, c:20/witness, , AWAITS_NODES
          MEMORY, a:0/partial/amnesic, c:20/witness, b, LOSES_DATA c a
          EVERYSEC, a:7, b:9/amnesic c:20/witness, , LOSES_DATA b c a
          EVERYSEC, a:7, b:0/wiped c:20/witness, , SKIPS_EPOCHS a b2 c
          ALWAYS, a:7, b:0/wiped c:20/witness, , AWAITS_NODES
          # Nothing is left to a witness, which never stands.
          MEMORY, a:0/partial/amnesic, b:0/partial/amnesic c:0/witness/had20, , LOSES_DATA b c a
          MEMORY, a:0/wiped, b:0/wiped c:9/witness, , SKIPS_EPOCHS b2 c a2
          """)
  void dataAreGivenUpOnlyIfNoIntactMajorityCanBeLeft(
      Durability durability, String own, String others, String closed, String expected) {
    List<Status> all = new ArrayList<>(Nodes.all(others));
    all.add(Nodes.one(own));
    View held = all.getLast().has(Status.ACTIVE) ? Nodes.VIEW : View.NONE;
    List<Address> ports = closed == null ? List.of() : List.of(new Address(closed, 1));
    RecoveryVerdict verdict =
        new RecoveryPlanner(held, "group", all, durability, all.size() == 3, ports).plan();
    assertThat(
            verdict instanceof RecoveryVerdict.Plan plan
                ? plan.kind() + " " + String.join(" ", plan.participants())
                : verdict.toString())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # requested, needed, covered
          LOSES_DATA, LOSSLESS,     true
          LOSSLESS,   LOSES_DATA,   false
          LOSES_DATA, SKIPS_EPOCHS, false
          FORCED,     SKIPS_EPOCHS, false
          FORCED,     FORCED,       true
          """)
  void votesCountForNoGreaterLossThanWasRequested(
      RecoveryVerdict.Kind requested, RecoveryVerdict.Kind needed, boolean covered) {
    var plan = new RecoveryVerdict.Plan(requested, Nodes.VIEW, List.of());
    assertThat(plan.covers(new RecoveryVerdict.Plan(needed, Nodes.VIEW, List.of())))
        .isEqualTo(covered);
  }
}
