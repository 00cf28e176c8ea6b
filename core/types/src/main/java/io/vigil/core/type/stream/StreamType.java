package io.vigil.core.type.stream;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.ItemWriter;
import io.vigil.core.type.ValueConverter;
import java.util.Arrays;
import java.util.List;

/** Streams. Decoded as a sequence of {@link StreamPart}s. */
public final class StreamType implements DataType {
  /** Nodes of a stream, each an ID and a listpack; facts; groups. */
  static final int TYPE_STREAM = 15;

  /** With more facts of the stream, and of each group how much it has read. */
  static final int TYPE_STREAM_2 = 19;

  /** With one more time of each consumer. */
  static final int TYPE_STREAM_3 = 21;

  /** A stream with what producers sent lately, so that nothing is added twice: of Redis 8.6. */
  static final int TYPE_STREAM_4 = 26;

  /** Such a stream, each group with the pending entries that no consumer owns: of Redis 8.8. */
  static final int TYPE_STREAM_5 = 27;

  @Override
  public ValueType valueType() {
    return StreamValues.TYPE;
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(
        StreamCommands.all(),
        StreamReadCommands.all(),
        StreamGroupCommands.all(),
        PendingCommands.all(),
        ClaimCommands.all(),
        DeletionCommands.all(),
        ProducerCommands.all(),
        StreamInfoCommands.all());
  }

  @Override
  public boolean hasNotes() {
    return true;
  }

  @Override
  public List<Integer> rdbTypes() {
    return List.of(TYPE_STREAM, TYPE_STREAM_2, TYPE_STREAM_3, TYPE_STREAM_4, TYPE_STREAM_5);
  }

  /** The first with the active times of consumers. */
  @Override
  public int losslessRdbVersion(ImageBuffer value) {
    return RdbFormat.SHARED_VERSION;
  }

  @Override
  public int rdbType(ImageBuffer value, int version) {
    return newestWritten(version);
  }

  private static int newestWritten(int version) {
    return version < 10 ? TYPE_STREAM : version == 10 ? TYPE_STREAM_2 : TYPE_STREAM_3;
  }

  @Override
  public ItemWriter beginBig(RdbEncoder out, int rdbType, ImageBuffer value) {
    out.length(value.valueLength());
    return new Writer(out, value.valueLength(), rdbType == TYPE_STREAM_3);
  }

  /** Adapts a {@link StreamImage} to its reader. */
  private static final class Writer extends ItemWriter {
    private final boolean hasActiveTimes;

    /** The strings come in this order: the ID and the listpack of each node, and then names. */
    private long nodeStrings;

    /** A consumer's active time is the only number that follows another. */
    private boolean afterNumber;

    Writer(RdbEncoder out, long nodes, boolean hasActiveTimes) {
      super(out);
      this.nodeStrings = 2 * nodes;
      this.hasActiveTimes = hasActiveTimes;
    }

    @Override
    public void string(byte[] array, int offset, int length) {
      nodeStrings--;
      if (out.padsLengths || nodeStrings < 0 || nodeStrings % 2 != 0) {
        super.string(array, offset, length);
      } else {
        byte[] node =
            Listpack.withLengths(Arrays.copyOfRange(array, offset, offset + length), false);
        super.string(node, 0, node.length);
      }
    }

    @Override
    public void endString() {
      nodeStrings--;
    }

    @Override
    public void number(long value) {
      if (hasActiveTimes || !afterNumber) {
        super.number(value);
      }
      afterNumber = true;
    }

    @Override
    public void length(long value) {
      afterNumber = false;
      super.length(value);
    }
  }

  @Override
  public void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value) {
    StreamImage.tellSmall(value.array(), value.valueOffset(), new ItemWriter(out));
  }

  @Override
  public RdbValue read(int rdbType, RdbInput input) throws RdbException {
    return new StreamReader(input, rdbType);
  }

  @Override
  public CollectionBuilder builder(Database database) {
    return new StreamBuilder(database);
  }

  @Override
  public ValueVisitor rewriter(CommandWriter out) {
    return new StreamAsCommands(out);
  }

  @Override
  public ValueVisitor fingerprinter(Fingerprint out) {
    return new StreamFingerprinter(out);
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    return new StreamConverter(out, Math.min(sourceType, newestWritten(version)));
  }
}
