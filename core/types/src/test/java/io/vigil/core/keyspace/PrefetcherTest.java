package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Settings;
import io.vigil.core.memory.Pages;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrefetcherTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 100, 230, 5000})
  @Tag("extended")
  void readsEveryRecordOfFullPagesHoweverTheyAreBatched(int valueBytes) {
    Keyspace keyspace =
        new Keyspace(
            new Settings(new ManualEnv()),
            BuiltinTypes.ALL.valueTypes(),
            new Keyspace.Options(1, 5, Long.MAX_VALUE, true, false));
    Database database = keyspace.database(0);
    byte[] value = new byte[valueBytes];
    Arrays.fill(value, (byte) 'v');
    long[] addresses = new long[2 * Pages.PAGE_BYTES / (valueBytes + 20)];
    for (int i = 0; i < addresses.length; i++) {
      byte[] key = key(i);
      database.strings().set(key, 0, key.length, value, 0, valueBytes, Database.NO_DEADLINE);
    }
    // The first address stays 0, as for a missing key.
    for (int i = 1; i < addresses.length; i++) {
      addresses[i] = database.peekStored(key(i), 0, key(i).length);
    }
    Records records = database.records();
    Prefetcher prefetcher = new Prefetcher();

    long singly = 0;
    for (long address : addresses) {
      singly += prefetcher.records(new long[] {address}, 1, records);
    }

    assertThat(records.pages.count()).isGreaterThan(1);
    assertThat(prefetcher.records(addresses, addresses.length, records))
        .isEqualTo(singly)
        .isNotZero();
  }

  private static byte[] key(int number) {
    return ("key:" + number).getBytes(StandardCharsets.US_ASCII);
  }
}
