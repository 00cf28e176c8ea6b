package io.vigil.core.node;

import org.junit.jupiter.api.Test;

/**
 * The probabilistic types against Redis 8.8. {@link ProbabilisticTypesTest} pins the exceptions.
 */
class ProbabilisticRecordingsTest {
  @Test
  void commands() {
    Recording.of("bloom/commands.jsonl")
        .except("topk: unusual items", "keyspace: generic commands")
        .replay();
  }

  @Test
  void commandInfo() {
    Recording.of("bloom/command-info.jsonl").replay();
  }

  @Test
  void dumpAndRestore() {
    Recording.of("bloom/dump-restore.jsonl").replay();
  }

  @Test
  void effects() {
    Recording.of("bloom/effects.jsonl").except("effects: cf").replay();
  }

  @Test
  void rdbFile() {
    Recording.of("bloom/files/dump.jsonl").afterLoading("bloom/files/dump.rdb").replay();
  }

  @Test
  void appendOnlyFile() {
    Recording.of("bloom/files/appendonly.jsonl")
        .afterLoading("bloom/files/appendonly.aof")
        .replay();
  }
}
