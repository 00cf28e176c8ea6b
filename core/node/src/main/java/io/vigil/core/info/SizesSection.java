package io.vigil.core.info;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.observe.InfoText;

/**
 * INFO keysizes: of each database and type, how many values have 0, 1, 2 to 3, 4 to 7 and so on
 * bytes or elements. The fields and their form are those of Redis 8.
 */
record SizesSection(Keyspace keyspace) {
  private static final String UNITS = " KMGTPE";

  void write(InfoText out) {
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      Database database = keyspace.database(i);
      if (database.size() == 0) {
        continue;
      }
      String prefix = "db" + i + "_distrib_";
      for (ValueType type : keyspace.types()) {
        if (type.sizesField() != null) {
          write(out, database, type, prefix + type.sizesField());
        }
      }
    }
  }

  private static void write(InfoText out, Database database, ValueType type, String field) {
    StringBuilder sizes = new StringBuilder();
    for (int digits = 0; digits < Long.SIZE; digits++) {
      long values = database.usage().valuesOfSize(type, digits);
      if (values > 0) {
        sizes.append(sizes.isEmpty() ? "" : ",").append(leastSize(digits)).append('=');
        sizes.append(values);
      }
    }
    if (!sizes.isEmpty()) {
      out.field(field, sizes.toString());
    }
  }

  /** The least size of so many binary digits, as Redis writes it: 0, 1, 2, ... 512, 1K, 2K, ... */
  private static String leastSize(int digits) {
    if (digits == 0) {
      return "0";
    }
    int power = digits - 1;
    String number = Integer.toString(1 << power % 10);
    return power < 10 ? number : number + UNITS.charAt(power / 10);
  }
}
