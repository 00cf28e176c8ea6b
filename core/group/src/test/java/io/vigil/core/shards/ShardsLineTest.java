package io.vigil.core.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardsLineTest {
  private static List<Address> hosts(String names) {
    return Stream.of(names.split(" ")).map(name -> new Address(name, 1)).toList();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # vigil-shards of the group a b c, whether that is the first, where the first is sought
          a b c,   true,  a b c
          a b x y, true,  a b
          alias,   true,  alias
          old b c, true,  old b c
          x a,     false, x
          x y z,   false, x y z
          x a b c, false, x
          """)
  void theFirstGroupIsListedFirstEvenAfterANodeWasReplaced(
      String listed, boolean first, String seeds) {
    ShardsLine line = new ShardsLine(hosts(listed), hosts("a b c"), hosts("alias"));
    assertThat(line.namesOwnGroupFirst()).isEqualTo(first);
    assertThat(line.seeds()).isEqualTo(hosts(seeds));
  }
}
