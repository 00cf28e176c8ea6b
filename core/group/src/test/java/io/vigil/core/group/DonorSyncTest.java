package io.vigil.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DonorSyncTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # donor, its primary, this node's, fit
          b,         a, a, true
          b/leads,   a, a, false
          b/partial, a, a, false
          b/epoch=4, a, a, false
          b/epoch=6, a, a, false
          b,         c, a, false
          b,         ,  ,  false
          """)
  void onlyACompleteReplicaOfTheSamePrimaryDonates(
      String donor, String followed, String primary, boolean fit) {
    assertThat(
            DonorSync.mayDonate(Nodes.one(donor).status(), address(followed), address(primary), 5))
        .isEqualTo(fit);
  }

  private static Address address(String name) {
    return name == null ? null : Nodes.address(name);
  }
}
