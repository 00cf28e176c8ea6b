package io.vigil.core.type.timeseries;

import io.vigil.core.node.Recording;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays what Redis 8.8 replied, propagated and stored. */
class TimeSeriesRecordingTest {
  /** TS.QUERYINDEX differs in the cases left out, as documented. TimeSeriesTest covers them. */
  @Test
  void commands() {
    Recording.of("timeseries/commands.jsonl")
        .except("labels: other databases", "keyspace: key permissions")
        .replay();
  }

  @ParameterizedTest
  @ValueSource(strings = {"effects", "dump-restore", "command-info"})
  void recording(String name) {
    Recording.of("timeseries/" + name + ".jsonl").replay();
  }

  @ParameterizedTest
  @ValueSource(strings = {"dump.rdb", "redistimeseries-8.4.rdb", "appendonly.aof"})
  void file(String name) {
    String path = "timeseries/files/" + name;
    Recording.of(path.substring(0, path.lastIndexOf('.')) + ".jsonl").afterLoading(path).replay();
  }
}
