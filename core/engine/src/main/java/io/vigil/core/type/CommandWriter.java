package io.vigil.core.type;

import io.vigil.core.rdb.ValueNote;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.ReplyWriter;

/** Writes the commands that recreate a key, batching elements as Redis does. */
public final class CommandWriter {
  public static final int BATCH_ELEMENTS = 64;
  private static final int BATCH_BYTES = 1 << 20;

  private final ReplyWriter out;
  private byte[] key;
  private ReplyWriter.Deferred batch;
  private long batchStart;
  private int batchArguments;
  private int batchElements;
  private long heldBytes;

  public CommandWriter(ReplyWriter out) {
    this.out = out;
  }

  public void beginKey(byte[] name) {
    key = name;
  }

  /** Starts a command on the key. The caller writes the {@code arguments} that follow the key. */
  public ReplyWriter command(long arguments, String... name) {
    flush();
    out.array(name.length + 1 + arguments);
    for (String part : name) {
      out.bulk(part);
    }
    out.bulk(key);
    return out;
  }

  /** Writes a {@link ValueNote} on the key. */
  public void note(byte[] content) {
    flush();
    ValueNote note = new ValueNote(key, content);
    if (!note.isTooLong()) {
      note.writeCommand(out);
    }
  }

  /** Adds an element to a variadic command. The caller writes its {@code arguments}. */
  public ReplyWriter beginElement(int arguments, String name) {
    if (batch == null) {
      batch = out.deferred();
      batchStart = out.output().pendingBytes();
      batchArguments = 2;
      batchElements = 0;
      out.bulk(name);
      out.bulk(key);
    }
    batchArguments += arguments;
    return out;
  }

  /** Ends the element, and the command if it is full. */
  public void endElement(int maxElements) {
    if (++batchElements == maxElements || out.output().pendingBytes() - batchStart > BATCH_BYTES) {
      flush();
    }
  }

  /** Ends the open variadic command, if any. */
  public void flush() {
    if (batch != null) {
      out.setArray(batch, batchArguments);
      batch = null;
    }
  }

  /** Reports how much a rewriter keeps for a command that it cannot write yet. */
  public void holding(long bytes) {
    heldBytes = bytes;
  }

  public long heldBytes() {
    return heldBytes;
  }

  public boolean isBetweenCommands() {
    return batch == null;
  }

  /** A rewriter that passes each element to the command {@code name}. */
  public ValueVisitor variadic(String name) {
    return new ValueVisitor() {
      @Override
      public void element(byte[] array, int offset, int length) {
        beginElement(1, name).bulk(array, offset, length);
        endElement(BATCH_ELEMENTS);
      }
    };
  }
}
