package io.vigil.core.persist.aof;

import io.vigil.core.base.IndexRecord;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataTypes;

/** Translates an RDB into the commands that recreate its data, as Redis's AOF rewrite does. */
final class DataAsCommands implements RdbVisitor {
  private final DataTypes types;
  private final ReplyWriter out;
  private final CommandWriter commands;
  private int database = -1;
  private long deadlineMs;
  private boolean hasIndexes;
  long longestStringBytes = Long.MAX_VALUE;

  DataAsCommands(DataTypes types, OutputBuffer output) {
    this.types = types;
    this.out = new ReplyWriter(output);
    this.commands = new CommandWriter(out);
  }

  @Override
  public void aux(String name, String value) {
    if (name.equals(ValueNote.FIELD)) {
      ValueNote.parse(value).writeCommand(out);
    }
    SharedRecord record = SharedRecord.ofField(name, value);
    if (record != null) {
      out.array(2);
      out.bulk("PING");
      out.bulk(record.command().array(1));
    }
  }

  @Override
  public void library(byte[] source) {
    out.array(3);
    out.bulk("FUNCTION");
    out.bulk("LOAD");
    out.bulk(source);
  }

  @Override
  public void indexRecord(byte[] record) {
    hasIndexes = true;
    out.array(2);
    for (byte[] word : IndexRecord.command(record)) {
      out.bulk(word);
    }
  }

  /** After the last key. */
  void end() {
    if (hasIndexes) {
      indexRecord(new byte[] {IndexRecord.END});
    }
  }

  @Override
  public boolean takesStringParts() {
    return true;
  }

  @Override
  public long longestStringBytes() {
    return longestStringBytes;
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) {
    if (entry.database() != database) {
      database = entry.database();
      out.array(2);
      out.bulk("SELECT");
      out.bulkInteger(database);
    }
    commands.beginKey(entry.key());
    deadlineMs = entry.deadlineMs();
    if (entry.value() instanceof RdbValue.Text text) {
      commands.command(1, "SET").bulk(text.array(), text.offset(), text.length());
      elementsEnd();
      return ValueVisitor.SKIP;
    }
    if (entry.value() instanceof RdbValue.LongText) {
      return new StringParts();
    }
    return types.of(entry.type(), entry.value()).rewriter(commands);
  }

  /**
   * A long string goes piece by piece: neither the rewrite nor the load may have room for a copy.
   */
  private final class StringParts implements ValueVisitor {
    private String command = "SET";

    @Override
    public void element(byte[] array, int offset, int length) {
      commands.command(1, command).bulk(array, offset, length);
      command = "APPEND";
    }
  }

  @Override
  public void elementsEnd() {
    commands.flush();
    if (deadlineMs != RdbEntry.NONE) {
      commands.command(1, "PEXPIREAT").bulkInteger(deadlineMs);
    }
  }

  long heldBytes() {
    return commands.heldBytes();
  }

  /** True between two commands: only then may what has been written go out. */
  boolean isBetweenCommands() {
    return commands.isBetweenCommands();
  }
}
