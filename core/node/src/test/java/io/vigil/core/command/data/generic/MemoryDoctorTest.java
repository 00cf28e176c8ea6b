package io.vigil.core.command.data.generic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A finding appears exactly when what it says is true. */
class MemoryDoctorTest {
  @ParameterizedTest
  @CsvSource({
    // In MiB: used, peak, data pages, RSS and each replica. In KiB: each client.
    "4, 99, 99, 999, 99, 999, less than 5 MB",
    "5, 5, 5, 5, 0, 0, No memory problems",
    "1000, 1500, 1100, 2200, 10, 200, No memory problems",
    "10, 10, 20, 276, 0, 0, No memory problems",
    "1000, 1501, 1000, 1000, 0, 0, over 150% of current usage",
    "1000, 1000, 1101, 1101, 0, 0, over 1.1 times",
    "1000, 1000, 1000, 2001, 0, 0, RSS is over twice",
    "1000, 1000, 1000, 1000, 11, 0, average over 10 MB",
    "1000, 1000, 1000, 1000, 0, 201, average over 200 KB"
  })
  void reports(long used, long peak, long pages, long rss, long replica, long client, String text) {
    int replicas = replica == 0 ? 0 : 2;
    int clients = client == 0 ? 0 : 3;
    MemoryFacts facts =
        new MemoryFacts(
            used << 20,
            peak << 20,
            0,
            (replicas * replica) << 20,
            (clients * client) << 10,
            0,
            0,
            0,
            0,
            List.of(),
            1,
            used << 20,
            pages << 20,
            rss << 20,
            replicas,
            clients);
    String report = MemoryDoctor.report(facts);
    assertThat(report).contains(text);
    assertThat(report.lines().filter(line -> line.startsWith(" * "))).hasSizeLessThan(2);
  }
}
