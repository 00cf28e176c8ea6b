package io.vigil.core.shards;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Address;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.resp.Fields.Malformed;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShardMessagesTest {
  private static ShardReport report(boolean flags) {
    var ledger = SlotLedger.parse("0.0@0,1/move:in:group:node:50,59");
    var load = new ShardHost.Load(1000, 300, 100, 4, 5, flags);
    var keys = new TreeMap<>(Map.of("one", "key", "other", "its key"));
    var sites = new SiteReport("east", flags, 3, "west");
    var nodes = List.of(new Address("b", 6379));
    BitSet stored = SlotRanges.parse("70-79");
    return new ShardReport(
        "id", nodes, 2, ledger, flags, flags, "digest", "map", "", "full", load, keys, stored, 7,
        null, 9, sites);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReportSurvivesEncodingAndIgnoresLaterFields(boolean flags) throws Malformed {
    byte[] bytes = report(flags).encode();
    assertThat(ShardReport.decode(Arrays.copyOf(bytes, bytes.length + 1))).isEqualTo(report(flags));
    assertThat(report(flags).isBusy())
        .as("only a settled ledger's transfers count")
        .isEqualTo(flags);
  }

  @Test
  void aReportThatIsCutShortIsMalformed() {
    byte[] bytes = report(true).encode();
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> ShardReport.decode(cut)).hasMessageContaining("cut short");
    }
  }

  @ParameterizedTest
  @CsvSource({"b:6379, b:port", "70-79, 79-70", "@0, @2", "move:, move-"})
  void aDamagedFieldMakesAReportMalformed(String field, String damaged) {
    String text = new String(report(true).encode(), ISO_8859_1).replace(field, damaged);
    assertThatThrownBy(() -> ShardReport.decode(Latin1.bytes(text))).isInstanceOf(Malformed.class);
  }

  @Test
  void theFactsOfAMoveSurviveEncoding() {
    MoveFacts facts = new MoveFacts(7, true, "east/west", "west");
    assertThat(MoveFacts.parse(facts.words().getLast())).isEqualTo(facts);
  }

  private static CopiedState after(CopiedState state, String... namesAndValues) {
    SnapshotMap<String> values = state.values();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      values = values.with(namesAndValues[i], namesAndValues[i + 1]);
    }
    return state.next(0, 0, values);
  }

  @Test
  void changesApplyOnlyToTheirBaseAndAWholeStateToAny() throws Malformed {
    CopiedState old = after(new CopiedState(), "kept", "1", "gone", "1", "set", "1");
    CopiedState next = after(old, "gone", null, "set", "2");
    assertThat(next.sum()).isEqualTo(after(new CopiedState(), "kept", "1", "set", "2").sum());
    assertThat(old.next(0, 0, old.valuesAfter(next.whole())).digest()).isEqualTo(next.digest());
    for (String reported : List.of(old.sum(), old.digest())) {
      byte[] changes = next.changesFrom(old, reported);
      assertThat(old.next(0, 0, old.valuesAfter(changes)).digest()).isEqualTo(next.digest());
      assertThat(next.valuesAfter(changes)).isNull();
    }
  }

  @Test
  void scriptsAndLibrariesCountInTheDigestByNameAsInEarlierReleases() {
    Function<String, String> digest =
        source -> after(new CopiedState(), "script:sha", source, "library:sha", source).digest();
    assertThat(digest.apply("return 1")).isEqualTo(digest.apply(""));
  }
}
