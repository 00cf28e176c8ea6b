package io.vigil.backup.importer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WriteWatchTest {
  @Test
  void pollingAClusterOfRedis6IsNoWrite() {
    Set<String> writes = Set.of("set", "xgroup|create", "cluster|flushslot");
    assertThat(Stream.of("get", "set", "xgroup", "cluster", "cluster|flushslot"))
        .filteredOn(each -> WriteWatch.isWrite(each, writes))
        .containsExactly("set", "xgroup", "cluster|flushslot");
  }
}
