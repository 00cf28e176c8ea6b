package io.vigil.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterOptionsTest {

  private static ClusterOptions read(String line) {
    List<byte[]> words =
        Stream.of(line.split(" ")).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
    ClusterOptions options = new ClusterOptions();
    for (int at = 0; at < words.size(); at++) {
      at = options.read(words, at);
    }
    return options;
  }

  private static List<String> arguments(ClusterOptions options) {
    return options.arguments().stream()
        .map(word -> new String(word, StandardCharsets.UTF_8))
        .toList();
  }

  @Test
  void argumentsMayStandBehindOptions() {
    ClusterOptions options = read("--cluster call --cluster-only-masters h:1 ping --cluster-yes x");
    assertThat(options.command).isEqualTo("call");
    assertThat(arguments(options)).containsExactly("h:1", "ping");
    assertThat(options.onlyMasters && options.yes).isTrue();
  }

  @Test
  void weightsEndWithTheFirstWordThatIsNone() {
    ClusterOptions options = read("--cluster rebalance --cluster-weight a=1.5 b=0 h:1");
    assertThat(options.weights).containsOnly(Map.entry("a", "1.5"), Map.entry("b", "0"));
    assertThat(arguments(options)).containsExactly("h:1");
    assertThat(options.hasWeightsTwice).isFalse();
    assertThat(read("--cluster-weight a=1 --cluster-weight b=2").hasWeightsTwice).isTrue();
  }

  @Test
  void anOptionWithoutItsValueIsUnknown() {
    List<byte[]> words = List.of("--cluster-from".getBytes(StandardCharsets.UTF_8));
    assertThat(new ClusterOptions().read(words, 0)).isEqualTo(ClusterOptions.UNKNOWN);
  }

  @Test
  void numbersCountAsFarAsTheyGo() {
    assertThat(LeadingNumber.of("12x")).isEqualTo(12);
    assertThat(LeadingNumber.of("x")).isZero();
    assertThat(LeadingNumber.of("99999999999")).isEqualTo(Integer.MAX_VALUE);
    assertThat(LeadingNumber.decimal("1.5x")).isEqualTo(1.5f);
    assertThat(LeadingNumber.decimal("-")).isZero();
  }
}
