package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.Quote;
import io.vigil.core.resp.ReplyReader;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the fuzz targets working, and replays what they found. */
@Tag("extended")
class FuzzTest {
  private static void assertPasses(FuzzTarget target, byte[] input) {
    assertThatCode(() -> target.run(input)).as(() -> Quote.of(input)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"resp", "rdb", "aof", "bus", "config", "json", "lua", "query", "aggregate"})
  void seedsPass(String name) {
    FuzzTarget target = Fuzz.target(name);
    assertThat(target.seeds()).isNotEmpty().allSatisfy(seed -> assertPasses(target, seed));
  }

  /** The last seeds are the formats of other servers, which no test of a round trip reaches. */
  @Test
  void damagedFilesAndPayloadsOfOtherServersPass() {
    FuzzTarget target = new RdbTarget();
    List<byte[]> seeds = target.seeds();
    Random random = new Random(1);
    for (byte[] seed : seeds.subList(seeds.size() - 16, seeds.size())) {
      for (int round = 0; round < 100; round++) {
        byte[] input = seed.clone();
        for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
          input[1 + random.nextInt(input.length - 1)] ^= (byte) (1 << random.nextInt(8));
        }
        assertPasses(target, input);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\r\n", "*1\r\n\r\n"})
  void anEmptyLineIsAMalformedReply(String stream) {
    ReplyReader reader = new ReplyReader();
    reader.feed(stream.getBytes(ISO_8859_1), 0, stream.length());
    assertThatThrownBy(reader::next).isInstanceOf(ReplyReader.MalformedReply.class);
  }

  @Test
  void aSentinelRewriteDoesNotSplitALineAtACarriageReturn() {
    assertPasses(new ConfigTarget(), Samples.input(ConfigTarget.SENTINEL, "# one\rcomment"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicaof \"a 1\\nb\" 1", "replicaof \"\" 1", "bind \"a'b\" c"})
  void aRewriteQuotesHostNames(String line) {
    assertPasses(new ConfigTarget(), Samples.input(ConfigTarget.SERVER, line));
  }
}
