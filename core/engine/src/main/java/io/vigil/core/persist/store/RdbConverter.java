package io.vigil.core.persist.store;

import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.RdbWriter;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.ValueConverter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Rewrites RDB entries for a target, one value at a time. Collections are written element by
 * element, which every version reads.
 */
public final class RdbConverter implements RdbVisitor {
  /** Names the search indexes that a record defines. */
  public interface Indexes {
    void describe(byte[] record, Consumer<String> names) throws RdbException;
  }

  private final DataTypes types;
  private final Indexes indexes;
  private final RdbWriter writer;
  private final RdbTarget target;
  private final Consumer<String> unsupported;
  private final RdbEncoder body = new RdbEncoder(true);
  private BiConsumer<String, String> auxListener = (name, text) -> {};
  private RdbEntry entry;
  private ValueConverter value;

  /** {@code unsupported} receives a description of each item that is left out. */
  public RdbConverter(
      DataTypes types,
      Indexes indexes,
      RdbWriter writer,
      RdbTarget target,
      Consumer<String> unsupported) {
    this.types = types;
    this.indexes = indexes;
    this.writer = writer;
    this.target = target;
    this.unsupported = unsupported;
    body.padsLengths = target.padsLengths();
  }

  /** Reports the auxiliary fields, which are not copied. */
  public RdbConverter onAux(BiConsumer<String, String> listener) {
    auxListener = listener;
    return this;
  }

  @Override
  public void aux(String name, String text) {
    auxListener.accept(name, text);
  }

  @Override
  public void library(byte[] source) {
    if (target.hasFunctions()) {
      write(() -> writer.library(source));
    } else {
      String header = new String(source, StandardCharsets.UTF_8).lines().findFirst().orElse("");
      unsupported.accept("the function library '" + header + "'");
    }
  }

  @Override
  public void database(int index) {
    write(() -> writer.database(index, 0, 0));
  }

  @Override
  public void indexRecord(byte[] record) throws RdbException {
    indexes.describe(record, unsupported);
  }

  @Override
  public ValueVisitor entry(RdbEntry next) {
    entry = next;
    if (entry.isProtected()) {
      report("the protection from eviction of");
    }
    if (entry.value() instanceof RdbValue.Text text) {
      key(RdbFormat.TYPE_STRING).string(text.array(), text.offset(), text.length());
      write(writer::entryDone);
      return ValueVisitor.SKIP;
    }
    body.clear();
    value = types.of(entry.type(), entry.value()).converter(body, entry.type(), target.version());
    return value;
  }

  @Override
  public void elementsEnd() {
    DataType type = types.of(entry.type(), entry.value());
    if (entry.value() instanceof ModuleValue module
        ? !target.readsModule(module.id())
        : !target.reads(type.minRdbVersion())) {
      report("the " + type.valueType().redisName());
      return;
    }
    if (value.dropped() != null) {
      report(value.dropped());
    }
    RdbEncoder out = key(value.rdbType);
    value.header(out);
    int pieceBytes = 1 << 16;
    for (int at = 0; at < body.size(); at += pieceBytes) {
      out.raw(body.array(), at, Math.min(pieceBytes, body.size() - at));
      write(writer::entryDone);
    }
  }

  private RdbEncoder key(int valueType) {
    RdbEncoder out = writer.entry();
    out.metadata(entry.deadlineMs(), entry.idleSeconds(), entry.frequency());
    out.octet(valueType);
    out.string(entry.keyArray(), entry.keyOffset(), entry.keyLength());
    return out;
  }

  private void report(String what) {
    String key = new String(entry.key(), StandardCharsets.UTF_8);
    unsupported.accept(what + " '" + key + "' in database " + entry.database());
  }

  private interface Write {
    void run() throws IOException;
  }

  private static void write(Write write) {
    try {
      write.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
