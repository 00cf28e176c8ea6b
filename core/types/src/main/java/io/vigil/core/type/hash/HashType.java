package io.vigil.core.type.hash;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DocumentType;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.ItemWriter;
import io.vigil.core.type.ValueConverter;
import java.util.List;

/** Hashes. Decoded as each field and value, preceded by the expiry time if it has a TTL. */
public final class HashType implements DataType {
  static final int TYPE_HASH = 4;
  static final int TYPE_HASH_ZIPMAP = 9;
  static final int TYPE_HASH_ZIPLIST = 13;
  static final int TYPE_HASH_LISTPACK = 16;

  /**
   * A hash with deadlines of fields, of release candidates: for each field its deadline in
   * milliseconds or 0, the field, the value.
   */
  static final int TYPE_HASH_DEADLINES_EARLY = 22;

  /**
   * Of release candidates: a listpack of fields, values and deadlines in milliseconds, or 0 for
   * none.
   */
  static final int TYPE_HASH_LISTPACK_DEADLINES_EARLY = 23;

  /**
   * A hash with deadlines of fields: a moment no later than any of them (8 bytes), the number of
   * fields, then for each its deadline, as 1 for that moment and so on or 0 for none, the field,
   * the value.
   */
  static final int TYPE_HASH_DEADLINES = 24;

  /** Such a moment, then a listpack of fields, values and deadlines. */
  static final int TYPE_HASH_LISTPACK_DEADLINES = 25;

  /**
   * In Valkey's version: a count, then each field, value and expiry time (8 bytes, -1 for none).
   */
  static final int TYPE_VALKEY_HASH = 22;

  @Override
  public ValueType valueType() {
    return HashValues.TYPE;
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(
        HashCommands.all(),
        HashImportCommands.all(),
        HashNumberCommands.all(),
        HashWalkCommands.all(),
        FieldExpiryCommands.all(),
        FieldValueCommands.all());
  }

  @Override
  public List<Integer> rdbTypes() {
    return List.of(
        TYPE_HASH,
        TYPE_HASH_ZIPMAP,
        TYPE_HASH_ZIPLIST,
        TYPE_HASH_LISTPACK,
        TYPE_HASH_DEADLINES_EARLY,
        TYPE_HASH_LISTPACK_DEADLINES_EARLY,
        TYPE_HASH_DEADLINES,
        TYPE_HASH_LISTPACK_DEADLINES,
        TemplateReader.TYPE_LISTPACK,
        TemplateReader.TYPE_LISTPACK_REFERENCE,
        TemplateReader.TYPE_ARRAY,
        TemplateReader.TYPE_ARRAY_REFERENCE);
  }

  @Override
  public int losslessRdbVersion(ImageBuffer value) {
    boolean hasTtls = rdbType(value, RdbFormat.FIELD_DEADLINES_VERSION) == TYPE_HASH_DEADLINES;
    return hasTtls ? RdbFormat.FIELD_DEADLINES_VERSION : RdbFormat.WRITTEN_VERSION;
  }

  @Override
  public int rdbType(ImageBuffer value, int version) {
    if (value.packsDeadlines() || value.hasItems()) {
      boolean hasTtls = FieldWriter.earliestMs(value) != Database.NO_DEADLINE;
      return hasTtls ? FieldWriter.rdbType(FieldTtlFormat.of(version)) : TYPE_HASH;
    }
    return value.encoding() == Encoding.LISTPACK ? TYPE_HASH_LISTPACK : TYPE_HASH;
  }

  @Override
  public void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value) {
    if (value.packsDeadlines()) {
      new FieldWriter(out, rdbType, FieldWriter.earliestMs(value)).listpack(value);
    } else if (rdbType == TYPE_HASH) {
      ItemWriter.unpacked(out, value, 2);
    } else {
      out.string(value.array(), value.valueOffset(), value.pieceLength());
    }
  }

  @Override
  public ItemWriter beginBig(RdbEncoder out, int rdbType, ImageBuffer value) {
    if (value.earliestFieldDeadlineMs() == Database.NO_DEADLINE) {
      return DataType.super.beginBig(out, rdbType, value);
    }
    FieldWriter fields = new FieldWriter(out, rdbType, value.earliestFieldDeadlineMs());
    fields.header(out, value.valueLength());
    return fields;
  }

  @Override
  public RdbValue read(int rdbType, RdbInput input) throws RdbException {
    if (RdbFormat.isTemplateHash(rdbType)) {
      return TemplateReader.begin(rdbType, input);
    }
    boolean hasBase = rdbType == TYPE_HASH_DEADLINES || rdbType == TYPE_HASH_LISTPACK_DEADLINES;
    long baseMs = hasBase ? input.littleEndian(8) - 1 : 0;
    return switch (rdbType) {
      case TYPE_HASH_LISTPACK -> input.packed(HashReader::listpack);
      case TYPE_HASH_ZIPLIST -> input.packed(HashReader::ziplist);
      case TYPE_HASH_ZIPMAP -> input.packed(HashReader::zipmap);
      case TYPE_HASH_LISTPACK_DEADLINES_EARLY, TYPE_HASH_LISTPACK_DEADLINES ->
          input.packed(HashReader::listpackWithDeadlines);
      default -> new HashReader(input, rdbType != TYPE_HASH, baseMs);
    };
  }

  @Override
  public CollectionBuilder builder(Database database) {
    return new HashBuilder(database);
  }

  @Override
  public Rewrite rewrite() {
    return Rewrite.EXACT;
  }

  @Override
  public ValueVisitor rewriter(CommandWriter out) {
    return new HashRewriter(out);
  }

  @Override
  public ValueVisitor fingerprinter(Fingerprint out) {
    return new HashFingerprinter(out);
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    int withTtls = FieldWriter.rdbType(FieldTtlFormat.of(version));
    boolean mayHaveTtls =
        sourceType >= TYPE_HASH_DEADLINES_EARLY && sourceType <= TYPE_HASH_LISTPACK_DEADLINES;
    return new HashConverter(out, mayHaveTtls ? withTtls : TYPE_HASH);
  }

  @Override
  public DocumentType documents() {
    return new HashDocuments();
  }
}
