package io.vigil.core.search.aggregate;

import java.nio.ByteBuffer;
import java.util.List;

/** GROUPBY. Groups leave in the order of their first rows. A list joins a group per element. */
final class Grouping extends Stage {
  private final int[] keyColumns;
  private final List<Reducer> reducers;
  private final Columns output;
  private Encoder encoder;
  private KeyNumbers groups;
  private int prepared;
  private int emitted;

  Grouping(int[] keyColumns, List<Reducer> reducers, Columns output) {
    this.keyColumns = keyColumns;
    this.reducers = reducers;
    this.output = output;
  }

  @Override
  void start(Meter used, Stage following) {
    super.start(used, following);
    encoder = new Encoder(meter);
    groups = new KeyNumbers(meter);
    reducers.forEach(reducer -> reducer.start(meter, encoder));
  }

  @Override
  boolean accept(Object[] row) {
    expand(row, new Object[keyColumns.length], 0);
    return true;
  }

  private void expand(Object[] row, Object[] key, int from) {
    for (int i = from; i < key.length; i++) {
      Object value = row[keyColumns[i]];
      if (value instanceof List<?> list && !list.isEmpty()) {
        for (Object element : list) {
          key[i] = element;
          expand(row, key, i + 1);
        }
        return;
      }
      key[i] = value == null || value instanceof List ? Values.NULL : value;
    }
    encoder.clear();
    for (Object value : key) {
      encoder.value(value);
    }
    int group = groups.numberOf(encoder);
    meter.work(1 + reducers.size());
    for (Reducer reducer : reducers) {
      reducer.add(group, row);
    }
  }

  @Override
  boolean finishStep() {
    if (prepared < reducers.size()) {
      prepared += reducers.get(prepared).prepareStep() ? 1 : 0;
      return false;
    }
    if (emitted == groups.size()) {
      return true;
    }
    Object[] row = new Object[output.size() + 1];
    ByteBuffer key = groups.key(emitted);
    for (int i = 0; i < keyColumns.length; i++) {
      row[i] = Encoder.decode(key);
      meter.work(Values.cost(row[i]));
    }
    for (int i = 0; i < reducers.size(); i++) {
      row[keyColumns.length + i] = reducers.get(i).result(emitted);
    }
    meter.work(row.length);
    emitted++;
    return !next.accept(row);
  }
}
