package io.vigil.core.persist.aof;

import static io.vigil.core.node.TestClient.encode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.StrictDisk;
import io.vigil.core.propagation.Position;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PositionAnnotationsTest {
  private static final Position START = new Position("", 1, "a".repeat(40), 5, 0, "x");
  private static final Position VOTED = START.with(Position.HAS_VIEW, true);

  private final PositionAnnotations writer = new PositionAnnotations();
  private final PositionAnnotations reader = new PositionAnnotations();

  private List<String> roundTrip(Position position) {
    List<String> lines = new String(writer.next(position), ISO_8859_1).lines().toList();
    lines.forEach(reader::read);
    assertThat(reader.position()).isEqualTo(position);
    assertThat(writer.next(position)).as("a repetition").isNull();
    return lines;
  }

  private static long lastOffset(String file) throws IOException {
    return PositionAnnotations.lastOffset(new StrictDisk(Map.of("aof", file)).open("aof"));
  }

  @Test
  void onlyChangesAreWrittenInLinesThatRedisCanSkip() {
    assertThat(roundTrip(START)).hasSize(1);
    assertThat(roundTrip(START.at(0))).containsExactly("#OFF:0");
    writer.command();
    assertThat(writer.hasSameData(START)).isFalse();
    assertThat(roundTrip(START.at(0))).containsExactly("#OFF:0");
    assertThat(roundTrip(VOTED.withView("v".repeat(1800))))
        .hasSize(3)
        .allMatch(line -> line.length() < 1000);
    assertThat(roundTrip(VOTED.withView("short"))).hasSize(2);
    assertThat(roundTrip(VOTED.withView("short").with(Position.SYNCED, true))).hasSize(1);
    assertThat(roundTrip(VOTED)).hasSize(2);
  }

  @Test
  void aViewCountsOnlyWithAPositionThatClaimsIt() {
    reader.reset(VOTED.withView("old"));
    reader.read("#VIEW:new");
    assertThat(reader.position().view()).isEqualTo("old");
    roundTrip(START);
  }

  @Test
  void commandsAfterTheLastValidAnnotationMakeItALowerBound() {
    reader.command();
    List.of("#OFF:9", "#CUT").forEach(reader::read);
    assertThat(reader.position()).isNull();
    roundTrip(START);
    reader.command();
    List.of("#OFF:x", "#TS:123").forEach(reader::read);
    assertThat(reader.position()).isEqualTo(START.with(Position.EXACT, false));
    List.of("#OFF:9", "#CUT").forEach(reader::read);
    assertThat(reader.position()).isEqualTo(START.at(9).with(Position.TRUNCATED, true));
    reader.read("#POS:malformed");
    assertThat(reader.position()).isNull();
  }

  @Test
  void theLastOffsetIsKnownIfOnlyAnnotationsFollowIt() throws IOException {
    assertThat(lastOffset(new String(writer.next(START), ISO_8859_1) + "#TS:1\r\n#OFF:7"))
        .isEqualTo(5);
    assertThat(lastOffset("#OFF:1\r\n".repeat(1000) + "#OFF:7\r\n")).isEqualTo(7);
    assertThat(lastOffset("#OFF:7\r\n" + encode("PING"))).isEqualTo(-1);
    assertThat(lastOffset("#POS:malformed\r\n")).isEqualTo(-1);
    assertThat(lastOffset("#TS:1\r\n")).isEqualTo(-1);
  }
}
