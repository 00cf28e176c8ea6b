package io.vigil.core.type;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueDecoder;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/**
 * A collection type: its storage, commands and codecs. Implementations are stateless, because nodes
 * share them and the codecs run on background threads too.
 *
 * <p>{@link #read} defines the {@link ValueVisitor} calls that {@link #builder}, {@link #rewriter},
 * {@link #fingerprinter} and {@link #converter} receive.
 */
public interface DataType {
  /** The storage: digest, copy, memory usage, defragmentation and incremental free. */
  ValueType valueType();

  /** The commands, in groups. */
  List<List<CommandSpec>> commands();

  /** Null unless search can index the values. */
  default DocumentType documents() {
    return null;
  }

  /** Whether its values can have {@link io.vigil.core.rdb.ValueNote}s. */
  default boolean hasNotes() {
    return false;
  }

  /** The RDB types that {@link #read} accepts. */
  List<Integer> rdbTypes();

  /** The oldest RDB version that can hold the type. */
  default int minRdbVersion() {
    return RdbFormat.OLDEST_VERSION;
  }

  /** The oldest RDB version that holds all of a value. */
  default int losslessRdbVersion(ImageBuffer value) {
    return Math.max(RdbFormat.WRITTEN_VERSION, minRdbVersion());
  }

  /** The RDB type to write for a value in an RDB version. */
  int rdbType(ImageBuffer value, int version);

  /** Writes a value that was stored in its record. */
  void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value);

  /** Writes the header of a big value, and returns the writer for its items. */
  default ItemWriter beginBig(RdbEncoder out, int rdbType, ImageBuffer value) {
    out.length(value.valueLength());
    return new ItemWriter(out);
  }

  /** As {@link ValueDecoder#read}. */
  RdbValue read(int rdbType, RdbInput input) throws RdbException;

  /** Loads one value into a database. */
  CollectionBuilder builder(Database database);

  /** Writes one value as commands, for AOF rewrite and slot migration. */
  ValueVisitor rewriter(CommandWriter out);

  /** What {@link #rewriter} writes, which decides how a slot migration sends a large value. */
  enum Rewrite {
    /** Commands that recreate all of the value, with memory for one element at a time. */
    EXACT,

    /** Commands that lose metadata, or for which part of the value is buffered. */
    COMMANDS,

    /** One RESTORE. */
    RESTORE
  }

  default Rewrite rewrite() {
    return Rewrite.COMMANDS;
  }

  /**
   * Hashes values, one after the other, so that equal ones give equal fingerprints whatever their
   * encoding. The default suits a sequence of strings and numbers.
   */
  default ValueVisitor fingerprinter(Fingerprint out) {
    return out;
  }

  /** Re-encodes one value for another RDB version, for {@code vigil-check-rdb --target}. */
  ValueConverter converter(RdbEncoder out, int sourceType, int version);
}
