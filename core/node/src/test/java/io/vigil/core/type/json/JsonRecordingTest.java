package io.vigil.core.type.json;

import io.vigil.core.node.Recording;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replies, effects and files that were recorded from RedisJSON. */
class JsonRecordingTest {
  /** What is left out are defects of RedisJSON; {@link JsonCommandsTest} has the right results. */
  @Test
  void commands() {
    Recording.of("json/commands.jsonl")
        .except(
            "values: floats with 17 digits",
            "values: floats with long digit strings",
            "values: float arrays",
            "numincrby: inside number arrays")
        .exceptSteps("values: nesting limit", 11, 12)
        .exceptSteps("path: indexes", 7, 8)
        .exceptSteps("set: array elements", 12, 13, 15, 17)
        .exceptSteps("merge: paths", 20)
        .replay();
  }

  @ParameterizedTest
  @ValueSource(strings = {"effects", "dump-restore", "command-info"})
  void otherCases(String name) {
    Recording.of("json/" + name + ".jsonl").replay();
  }

  @ParameterizedTest
  @ValueSource(strings = {"dump.rdb", "redisjson-8.4.rdb", "valkey-json.rdb", "appendonly.aof"})
  void loads(String file) {
    String cases = "json/files/" + file.substring(0, file.lastIndexOf('.')) + ".jsonl";
    Recording.of(cases).afterLoading("json/files/" + file).replay();
  }
}
