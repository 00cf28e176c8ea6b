package io.vigil.core.type;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.ReplyWriter;
import java.util.List;

/**
 * A type that Redis implements in a module. All share one RDB type and differ by {@link ModuleId},
 * whose name is also the reply of TYPE.
 *
 * <p>A value is written through a {@link ModuleWriter} in {@link #writeSmall(ModuleWriter,
 * ImageBuffer)}, {@code CollectionValues.tell} and {@code Structure.read}; the id precedes it.
 *
 * <p>Type codes: 8 JSON, 9 Bloom, 10 Cuckoo, 11 count-min sketch, 12 Top-K, 13 t-digest, 14 time
 * series, 15 vector set.
 */
public abstract class ModuleType implements DataType {
  private final ValueType valueType;
  private final int oldestVersion;
  private final int newestVersion;
  private final long writtenId;

  /** Reads the encoding versions from {@code oldest} to {@code newest}. */
  protected ModuleType(ValueType valueType, int oldest, int newest, int written) {
    this.valueType = valueType;
    this.oldestVersion = oldest;
    this.newestVersion = newest;
    this.writtenId = ModuleId.of(valueType.redisName(), written);
  }

  @Override
  public final ValueType valueType() {
    return valueType;
  }

  final boolean reads(int version) {
    return version >= oldestVersion && version <= newestVersion;
  }

  /** The id to write. Override it to choose the encoding version by value. */
  protected long id(ImageBuffer value) {
    return writtenId;
  }

  @Override
  public final List<Integer> rdbTypes() {
    return List.of(RdbFormat.TYPE_MODULE_2);
  }

  @Override
  public final int rdbType(ImageBuffer value, int version) {
    return RdbFormat.TYPE_MODULE_2;
  }

  /** Writes the fields and the end of a value that is stored in its record, if the type has any. */
  protected void writeSmall(ModuleWriter out, ImageBuffer value) {
    throw Invariant.broken(valueType.redisName() + " has no small form");
  }

  @Override
  public final void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value) {
    out.length(id(value));
    writeSmall(new ModuleWriter(new ItemWriter(out)), value);
  }

  @Override
  public ItemWriter beginBig(RdbEncoder out, int rdbType, ImageBuffer value) {
    out.length(id(value));
    return new ItemWriter(out);
  }

  @Override
  public final RdbValue read(int rdbType, RdbInput input) throws RdbException {
    return new ModuleValue(input);
  }

  @Override
  public abstract ModuleBuilder builder(Database database);

  @Override
  public Rewrite rewrite() {
    return Rewrite.RESTORE;
  }

  /** Writes one RESTORE. The visitor's calls are those of {@link ModuleValue}. */
  @Override
  public ValueVisitor rewriter(CommandWriter commands) {
    OutputBuffer payload = new OutputBuffer();
    RdbEncoder encoder = new RdbEncoder(true);
    encoder.streamTo(payload, 1 << 20);
    encoder.octet(RdbFormat.TYPE_MODULE_2);
    return new ModuleConverter(encoder) {
      @Override
      public void element(byte[] array, int offset, int length) {
        super.element(array, offset, length);
        commands.holding(payload.pendingBytes());
      }

      @Override
      public void end() {
        super.end();
        DumpPayload.finish(encoder, RdbFormat.WRITTEN_VERSION);
        ReplyWriter arguments = commands.command(2, "RESTORE");
        arguments.bulk("0");
        arguments.bulkHeader(payload.pendingBytes());
        payload.moveTo(arguments.output());
        arguments.crlf();
        commands.holding(0);
      }
    };
  }

  @Override
  public ValueVisitor fingerprinter(Fingerprint out) {
    return new ModuleFingerprinter(out);
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    return new ModuleConverter(out);
  }
}
