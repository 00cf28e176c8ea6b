package io.vigil.core.spec;

import static io.vigil.core.spec.Obstacle.DISK_ERROR;
import static io.vigil.core.spec.Obstacle.NO_LEASE;
import static io.vigil.core.spec.Obstacle.READ_ONLY;
import static io.vigil.core.spec.Obstacle.TOO_FEW_REPLICAS;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.spec.Obstacle.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObstacleTest {
  /** The errors that a node with every obstacle gives as they are removed one by one. */
  private static List<Obstacle> order(Check check, boolean mustObey) {
    List<Obstacle> removed = new ArrayList<>();
    Obstacle.Source node = obstacle -> !removed.contains(obstacle);
    while (check.first(node, mustObey) != null) {
      removed.add(check.first(node, mustObey));
    }
    return removed;
  }

  @Test
  void commandsAndScriptsObeyEveryObstacleThatHasAnError() {
    List<Obstacle> all =
        Arrays.stream(Obstacle.values()).filter(each -> each.error != null).toList();
    assertThat(order(Check.WRITE, false)).containsExactlyInAnyOrderElementsOf(all);
    assertThat(order(Check.SCRIPT, false)).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void errorsWinInTheOrderOfRedis() {
    assertThat(order(Check.WRITE, false)).startsWith(DISK_ERROR, TOO_FEW_REPLICAS);
    assertThat(order(Check.SCRIPT, false))
        .startsWith(READ_ONLY, DISK_ERROR, TOO_FEW_REPLICAS, NO_LEASE);
    assertThat(order(Check.PING, false)).containsExactly(DISK_ERROR);
  }

  @Test
  void aPrimaryIsObeyedByAReadOnlyReplicaWithAFailingDisk() {
    assertThat(order(Check.WRITE, true)).doesNotContain(READ_ONLY, DISK_ERROR);
  }

  @Test
  void leasesAndReplicasAreCheckedAgainWithinABurst() {
    assertThat(order(Check.NEXT_WRITE, false)).contains(NO_LEASE, TOO_FEW_REPLICAS);
  }
}
