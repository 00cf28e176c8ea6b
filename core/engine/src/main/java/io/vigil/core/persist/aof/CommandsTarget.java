package io.vigil.core.persist.aof;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.persist.store.SnapshotTarget;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.type.DataTypes;
import java.io.IOException;

/**
 * Makes a snapshot a file of commands ({@code aof-use-rdb-preamble no}): what comes in as an RDB is
 * read on the way, and goes on to the file as the commands that make the same data.
 *
 * <pre>
 *   SnapshotRun --RDB--> RdbReader --entries--> DataAsCommands --commands--> file
 * </pre>
 *
 * <p>The snapshot need neither pack its strings nor sum its bytes. Memory is taken for one element
 * of a collection at a time, as when the file is loaded, and for {@link #heldBytes}.
 */
public final class CommandsTarget implements SnapshotTarget {
  private final SnapshotTarget file;
  private final OutputBuffer commands = new OutputBuffer();
  private final DataAsCommands translation;
  private final RdbReader reader;

  /** Null if the commands go to another server, which would not skip annotations. */
  private final ChecksumChain chain;

  private final int headBytes;
  private boolean begun;
  private long maxHeldBytes = Long.MAX_VALUE;

  /**
   * @param file where the commands go
   * @param head what stands before them, such as a timestamp; may be empty
   */
  public CommandsTarget(DataTypes types, SnapshotTarget file, byte[] head) {
    this(types, file, head, null);
  }

  CommandsTarget(DataTypes types, SnapshotTarget file, byte[] head, ChecksumChain chain) {
    this.chain = chain;
    this.headBytes = head.length;
    this.file = file;
    this.translation = new DataAsCommands(types, commands);
    this.reader = new RdbReader(types, translation, Integer.MAX_VALUE, false);
    commands.write(head);
  }

  /** Beyond these, {@link #write} throws {@link ValueTooLarge}. Call before the first job. */
  public void limit(long elementBytes, long heldBytes) {
    translation.longestStringBytes = elementBytes;
    maxHeldBytes = heldBytes;
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    try {
      reader.feed(source, offset, length);
    } catch (RdbException e) {
      throw e.kind() == RdbException.Kind.NO_ROOM
          ? new ValueTooLarge()
          : new IOException(e.getMessage(), e);
    }
    if (heldBytes() > maxHeldBytes) {
      throw new ValueTooLarge();
    }
    if (translation.isBetweenCommands() && hasCommands()) {
      passOn();
    }
  }

  private boolean hasCommands() {
    return commands.pendingBytes() > (begun ? 0 : headBytes);
  }

  private void passOn() throws IOException {
    if (chain != null && hasCommands()) {
      if (!begun) {
        begun = true;
        commands.write(ChecksumChain.line(ChecksumChain.BEGIN));
      }
      chain.update(commands, 0);
      commands.write(chain.seal(0)); // A base is fsynced before it is used.
    }
    // Block by block, so that a target that keeps the bytes does not double them.
    while (!commands.isEmpty()) {
      int length = commands.headLength();
      file.write(commands.headArray(), commands.headOffset(), length);
      commands.consume(length);
    }
    commands.clear();
  }

  @Override
  public void finish() throws IOException {
    try {
      reader.end();
      translation.end();
    } catch (RdbException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (!commands.isEmpty()) {
      passOn();
    }
    if (begun) {
      commands.write(ChecksumChain.line(ChecksumChain.END));
      passOn();
    }
    file.finish();
  }

  @Override
  public void abandon() {
    file.abandon();
  }

  @Override
  public Delivery endJob() {
    return file.endJob();
  }

  /** The bytes of a value that cannot be written until more of it has been read. */
  public long heldBytes() {
    return translation.heldBytes();
  }
}
