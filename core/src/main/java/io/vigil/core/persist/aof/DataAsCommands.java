package io.vigil.core.persist.aof;

import io.vigil.core.base.Numbers;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.persist.rdb.RdbEntry;
import io.vigil.core.persist.rdb.RdbException;
import io.vigil.core.persist.rdb.RdbValue;
import io.vigil.core.persist.rdb.RdbVisitor;
import io.vigil.core.persist.store.ValueTypes;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.type.PackedElements;
import io.vigil.core.type.stream.StreamAsCommands;
import io.vigil.core.type.stream.StreamPart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * From the content of an RDB to the commands that make the same data, in the form in which Redis
 * writes them into a base without an RDB.
 *
 * <pre>
 *   SELECT 0
 *   SET key value                       PEXPIREAT key ms
 *   RPUSH key element ...               SADD key member ...      HMSET key field value ...
 *   ZADD key score member ...           at most {@value #CHUNK_ITEMS} elements in each
 *   XADD, XSETID, XGROUP, XCLAIM        see {@link StreamAsCommands}
 *   ARMSET key index element ...        ARSEEK key index         at most {@value #CHUNK_PAIRS} elements in each
 * </pre>
 */
final class DataAsCommands implements RdbVisitor {
  /** What one command adds to a collection at most: so many elements, or a little above so much. */
  private static final int CHUNK_ITEMS = 64;

  private static final int CHUNK_PAIRS = 32;
  private static final int CHUNK_BYTES = 1 << 20;

  private final OutputBuffer output;
  private final ReplyWriter out;
  private final List<FieldDeadline> fieldDeadlines = new ArrayList<>();
  private int database = -1;
  private byte[] key;
  private long deadlineMs;
  private ValueType type;
  private StreamAsCommands stream;

  /** The command being written, of which the number of words is yet to be told, or null. */
  private ReplyWriter.Deferred command;

  private int items;
  private long commandFrom;

  /** The field whose value is told next, or the member whose score is. */
  private byte[] first;

  private record FieldDeadline(byte[] field, long deadlineMs) {}

  /** Where the next insertion into the array goes; 0 if there was none. */
  private long arrayNext;

  /** The deadline of the field that is told next; 0 for none. */
  private long nextDeadlineMs;

  DataAsCommands(OutputBuffer output) {
    this.output = output;
    this.out = new ReplyWriter(output);
  }

  @Override
  public void library(byte[] source) {
    out.array(3);
    out.bulk("FUNCTION");
    out.bulk("LOAD");
    out.bulk(source);
  }

  @Override
  public void entry(RdbEntry entry) throws RdbException {
    if (entry.database() != database) {
      database = entry.database();
      out.array(2);
      out.bulk("SELECT");
      out.bulkInteger(database);
    }
    key = entry.key();
    deadlineMs = entry.deadlineMs();
    switch (entry.value()) {
      case RdbValue.Text text -> {
        out.array(3);
        out.bulk("SET");
        out.bulk(key);
        out.bulk(text.array(), text.offset(), text.length());
        writeDeadline();
      }
      case RdbValue.Packed packed -> {
        begin(packed.type());
        PackedElements.tell(packed, this);
        elementsEnd();
      }
      case RdbValue.Elements elements -> begin(elements.type());
    }
  }

  private void begin(int rdbType) {
    type = ValueTypes.of(rdbType);
    stream = type == ValueType.STREAM ? new StreamAsCommands(out, key) : null;
  }

  @Override
  public void node(int nodeType, byte[] array, int offset, int length) throws RdbException {
    PackedElements.tellNode(nodeType, array, offset, length, this);
  }

  @Override
  public void stream(StreamPart part) throws RdbException {
    stream.part(part);
  }

  @Override
  public void fieldDeadline(long newDeadlineMs) {
    nextDeadlineMs = newDeadlineMs;
  }

  @Override
  public void element(byte[] array, int offset, int length) {
    if (type == ValueType.LIST || type == ValueType.SET) {
      openCommand();
      out.bulk(array, offset, length);
      itemEnds();
    } else if (first == null) {
      first = Arrays.copyOfRange(array, offset, offset + length);
    } else {
      openCommand();
      out.bulk(first);
      out.bulk(array, offset, length);
      if (nextDeadlineMs != 0) {
        fieldDeadlines.add(new FieldDeadline(first, nextDeadlineMs));
        nextDeadlineMs = 0;
      }
      itemEnds();
    }
  }

  @Override
  public void arrayNext(long index) {
    arrayNext = index;
  }

  @Override
  public void arrayElement(long index, byte[] array, int offset, int length) {
    openCommand();
    out.bulk(Long.toUnsignedString(index));
    out.bulk(array, offset, length);
    itemEnds();
  }

  @Override
  public void score(double score) {
    openCommand();
    out.bulk(Numbers.doubleText(score));
    out.bulk(first);
    itemEnds();
  }

  private void openCommand() {
    if (command != null) {
      return;
    }
    command = out.deferred();
    commandFrom = output.pendingBytes();
    items = 0;
    out.bulk(
        switch (type) {
          case LIST -> "RPUSH";
          case SET -> "SADD";
          case ZSET -> "ZADD";
          case ARRAY -> "ARMSET";
          default -> "HMSET";
        });
    out.bulk(key);
  }

  private void itemEnds() {
    first = null;
    items++;
    int most = type == ValueType.ARRAY ? CHUNK_PAIRS : CHUNK_ITEMS;
    if (items == most || output.pendingBytes() - commandFrom > CHUNK_BYTES) {
      closeCommand();
    }
  }

  private void closeCommand() {
    if (command == null) {
      return;
    }
    int wordsPerItem = type == ValueType.LIST || type == ValueType.SET ? 1 : 2;
    out.setArray(command, 2 + (long) items * wordsPerItem);
    command = null;
    for (FieldDeadline each : fieldDeadlines) {
      out.array(6);
      out.bulk("HPEXPIREAT");
      out.bulk(key);
      out.bulkInteger(each.deadlineMs);
      out.bulk("FIELDS");
      out.bulk("1");
      out.bulk(each.field);
    }
    fieldDeadlines.clear();
  }

  @Override
  public void elementsEnd() {
    closeCommand();
    if (type == ValueType.ARRAY && arrayNext != 0) {
      out.array(3);
      out.bulk("ARSEEK");
      out.bulk(key);
      out.bulk(Long.toUnsignedString(arrayNext));
    }
    writeDeadline();
  }

  private void writeDeadline() {
    if (deadlineMs != RdbEntry.NONE) {
      out.array(3);
      out.bulk("PEXPIREAT");
      out.bulk(key);
      out.bulkInteger(deadlineMs);
    }
  }

  /** True between two commands: only then may what has been written go out. */
  boolean isBetweenCommands() {
    return command == null;
  }
}
