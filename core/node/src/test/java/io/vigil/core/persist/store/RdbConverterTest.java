package io.vigil.core.persist.store;

import static io.vigil.core.node.StorageTester.LIBRARY;
import static io.vigil.core.node.StorageTester.started;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.RdbFiles;
import io.vigil.core.node.StorageTester;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RdbConverterTest {
  private static final List<String> COMMON =
      List.of(
          "SET string v PXAT 4000000000000",
          "HSET hash f v",
          "ZADD zset 1.5 m",
          "SELECT 3",
          "RPUSH list a "
              + IntStream.range(0, 20_000).boxed().toList().toString().replace(" ", ""));

  @ParameterizedTest
  @CsvSource({
    "redis-6.0,",
    "redis-6.2.14, 9",
    "redis-7, 10",
    "redis-7.2, 11",
    "redis-8.6, 12",
    "redis-8.8, 14",
    "valkey-6,",
    "valkey-7, 11",
    "valkey-8.1, 11",
    "valkey-9, 80",
    "memcached,"
  })
  void aReleaseNamesItsRdbVersion(String name, Integer version) {
    assertThat(Optional.ofNullable(RdbTarget.parse(name)).map(RdbTarget::version).orElse(null))
        .isEqualTo(version);
  }

  @ParameterizedTest
  @CsvSource({
    "redis-6.2, library ttl array json",
    "redis-7.0, ttl array json",
    "redis-7.4, array json",
    "redis-8.0, array",
    "valkey-9, array json",
    "redis-8.8, ''"
  })
  void allThatTheTargetCannotReadIsReportedAndTheRestKept(String name, String lacks) {
    StorageTester source = started("");
    StorageTester expected = started("");
    for (String command : COMMON) {
      source.run(command.split(" "));
      expected.run(command.split(" "));
    }
    source.run("HSET", "ttl", "f", "v");
    expected.run("HSET", "ttl", "f", "v");
    Map<String, String[]> newer =
        Map.of(
            "library",
            new String[] {"FUNCTION", "LOAD", LIBRARY},
            "ttl",
            "HEXPIRE ttl 99 FIELDS 1 f".split(" "),
            "array",
            "ARSET array 0 v".split(" "),
            "json",
            "JSON.SET json $ 1".split(" "));
    newer.forEach(
        (feature, command) -> {
          source.run(command);
          if (!lacks.contains(feature)) {
            expected.run(command);
          }
        });
    source.run("SAVE");
    RdbTarget target = RdbTarget.parse(name);
    List<String> reported = new ArrayList<>();
    Map<String, String> facts = new TreeMap<>();
    String converted =
        RdbFiles.of(
            target.version(),
            writer ->
                RdbFiles.read(
                    source.disk.text("dump.rdb"),
                    new RdbConverter(
                            BuiltinTypes.ALL, (record, names) -> {}, writer, target, reported::add)
                        .onAux(facts::put)));
    StorageTester result = started("", Map.of("dump.rdb", converted));
    assertThat(result.run("DEBUG", "DIGEST")).isEqualTo(expected.run("DEBUG", "DIGEST"));
    assertThat(result.run("FUNCTION", "LIST")).isEqualTo(expected.run("FUNCTION", "LIST"));
    assertThat(newer.keySet())
        .allMatch(feature -> reported.toString().contains(feature) == lacks.contains(feature));
    assertThat(facts).containsKey("ctime");
  }
}
