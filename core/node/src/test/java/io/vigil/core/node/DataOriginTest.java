package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Version;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.persist.store.DataOrigin;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node remembers that its data came from a server with newer replies. */
class DataOriginTest {
  @ParameterizedTest
  @CsvSource({
    "redis-ver,6.2.14,''",
    "redis-ver,7.0.15,''",
    "redis-ver,7.2.4,Redis 7.2.4",
    "redis-ver,8.10.0,Redis 8.10.0",
    "valkey-ver,9.1.0,Valkey 9.1.0"
  })
  void theOriginOutlastsTheNodesOwnSaves(String field, String version, String origin)
      throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(file::write, false, true, RdbFormat.WRITTEN_VERSION);
    writer.begin(Map.of(field, version));
    writer.finish();
    CommandTester node = new CommandTester();
    node.disk().put("dump.rdb", file.toByteArray());
    for (String options : new String[] {"", "vigil-redis-version 7\n"}) {
      node = new CommandTester(options, node.disk().copy());
      node.world().advanceMs(200);
      InfoFields info = InfoFields.parse(node.run("INFO", "server").utf8());
      assertThat(DataOrigin.of(info).orElse("")).isEqualTo(origin);
      assertThat(info.is("vigil_redis_version_chosen", "0"))
          .isEqualTo(!origin.isEmpty() && options.isEmpty());
      assertThat(DataOrigin.warning("Redis 8.0.0", info)).isPresent();
      List<String> warnings = new ArrayList<>();
      DataOrigin.warnIfVersionUnset(warnings::add, node.node().settings);
      assertThat(warnings).hasSize(options.isEmpty() ? 1 : 0);
      node.run("SAVE");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "redis_version:7.0.15, ''",
    "redis_version:" + Version.REDIS + ", Redis " + Version.REDIS,
    "redis_version:7.2.4 valkey_version:9.1.0, Valkey 9.1.0",
    "redis_version:8.8.0 valkey_version:9.1.0 vigil_version:1, Redis 8.8.0"
  })
  void aServerWithItsOwnRepliesIsTheOriginAndNeedsNoWarning(String fields, String origin) {
    InfoFields info = InfoFields.parse(fields.replace(" ", "\r\n"));
    assertThat(DataOrigin.of(info).orElse("")).isEqualTo(origin);
    assertThat(DataOrigin.warning("Redis 8.0.0", info)).isEmpty();
  }
}
