package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** BYPOLYGON, which Redis lacks, against a diamond, whose inside has a simple formula. */
class GeoPolygonTest {
  private final CommandTester tester = new CommandTester();

  @ParameterizedTest
  @CsvSource({"10, 50, 2, 1", "-70, -60, 9, 9", "0, 0, 0.1, 0.1", "0, 70, 170, 5", "100, 0, 5, 80"})
  void findsExactlyThePointsInside(double x, double y, double width, double height) {
    Random random = new Random(1);
    List<String> inside = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      double east = random.nextDouble() * 2 - 1;
      double north = random.nextDouble() * 2 - 1;
      tester.run("GEOADD", "k", "" + (x + east * width), "" + (y + north * height), "m" + i);
      if (Math.abs(east) + Math.abs(north) < 1) {
        inside.add("m" + i);
      }
    }
    String corners =
        Stream.of(x - width, y, x, y + height, x + width, y, x, y - height)
            .map(String::valueOf)
            .collect(Collectors.joining(" "));
    assertThat(tester.run(("GEOSEARCH k BYPOLYGON 4 " + corners).split(" ")).elements())
        .extracting(Reply::asText)
        .containsExactlyInAnyOrderElementsOf(inside);
  }

  @Test
  void aPolygonExcludesEveryOtherCenterAndShape() {
    String polygon = " BYPOLYGON 3 0 0 1 0 0 1";
    for (String other :
        List.of(polygon, " FROMMEMBER a", " FROMLONLAT 0 0", " BYRADIUS 1 m", " BYBOX 1 1 m")) {
      for (String options : List.of(polygon + other, other + polygon)) {
        assertThat(tester.text(("GEOSEARCH k" + options).split(" ")))
            .as(options)
            .isEqualTo("-ERR syntax error\r\n");
      }
    }
  }
}
