package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.RedisConnection;
import io.vigil.core.base.ByteString;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InexactKeysTest {
  private static List<byte[]> words(String command) {
    return RedisConnection.words(command.split(" "));
  }

  @Test
  void relativeTtlsAndVectorsAreCopiedAgain() {
    InexactKeys keys = new InexactKeys(Set.of());
    for (String command :
        List.of(
            "SET a v NX ex 5",
            "SET exact EX PXAT 5",
            "RESTORE exact 5 p ABSTTL",
            "RESTORE exact 0 p",
            "RESTORE b 5 p",
            "SETEX gone 5 v",
            "DEL gone",
            "XCLAIM exact g c 0 2-0",
            "VADD c VALUES 1 1 e",
            "COPY c d")) {
      keys.note(command.split(" ", 2)[0], words(command), 0);
    }
    assertThat(keys.names())
        .containsExactlyElementsOf(words("a b c d").stream().map(ByteString::wrap).toList());
  }

  @Test
  void vectorSetsAreUnchangedOnlyIfTheStatisticsProveIt() {
    SilentChanges vectors = SilentChanges.ofEachType().getFirst();
    InfoFields before = statistics("a", 5, 3);
    assertThat(vectors.arePossible(before, statistics("a", 6, 3))).isFalse();
    assertThat(vectors.arePossible(before, statistics("a", 6, 4))).isTrue();
    assertThat(vectors.arePossible(before, statistics("b", 6, 3))).isTrue();
    assertThat(vectors.arePossible(InfoFields.parse(""), InfoFields.parse(""))).isTrue();
  }

  @Test
  void aClaimOfRedis6IsCopiedAgain() {
    InexactKeys keys = new InexactKeys(Set.of(InexactKeys.Dialect.BEFORE_REDIS_7));
    keys.note("XCLAIM", words("XCLAIM s g c 0 2-0"), 0);
    assertThat(keys.names()).containsExactly(ByteString.wrap(new byte[] {'s'}));
  }

  private static InfoFields statistics(String runId, int infos, int additions) {
    return InfoFields.parse(
        "run_id:" + runId + "\ncmdstat_info:calls=" + infos + "\ncmdstat_VADD:calls=" + additions);
  }
}
