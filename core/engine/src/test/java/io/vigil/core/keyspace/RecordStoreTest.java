package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordStoreTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeDoesNotDependOnTheLastLookup(boolean bySlot) {
    Keyspace.Options options = new Keyspace.Options(1, 1, Long.MAX_VALUE, true, bySlot);
    Database database = new Keyspace(new Settings(new ManualEnv()), List.of(), options).database(0);
    Arguments arguments = Arguments.of("key", "other", "v".repeat(100));
    database.strings().set(arguments, 0, 2, 5000);
    database.strings().set(arguments, 1, 2, Database.NO_DEADLINE);

    for (int value : List.of(7, 8)) { // First replaces the record, then creates it.
      long record = database.lookupWrite(arguments, 0);
      database.lookupRead(arguments, 1);
      database.strings().changeInteger(record, arguments, 0, value);
      database.verify();
      record = database.lookupWrite(arguments, 0);
      assertThat(database.strings().integer(record)).isEqualTo(value);
      database.lookupRead(arguments, 1);
      database.store().remove(record);
      assertThat(database.peek(arguments, 0)).isZero();
      assertThat(database.strings().length(database.peek(arguments, 1))).isEqualTo(100);
    }
  }
}
