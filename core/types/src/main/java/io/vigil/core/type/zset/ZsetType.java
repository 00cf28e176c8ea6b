package io.vigil.core.type.zset;

import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.ValueConverter;
import java.util.Arrays;
import java.util.List;

/** Sorted sets. Decoded as each member followed by its score. */
public final class ZsetType implements DataType {
  /** Scores as text. */
  static final int TYPE_ZSET = 3;

  /** Scores as doubles of 8 bytes, little-endian. */
  static final int TYPE_ZSET_2 = 5;

  static final int TYPE_ZSET_ZIPLIST = 12;
  static final int TYPE_ZSET_LISTPACK = 17;

  @Override
  public ValueType valueType() {
    return ZsetValues.TYPE;
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(
        ZsetCommands.all(),
        GeoCommands.all(),
        ZsetRangeCommands.all(),
        ZsetPopCommands.all(),
        ZsetAlgebraCommands.all(),
        ZsetWalkCommands.all());
  }

  @Override
  public List<Integer> rdbTypes() {
    return List.of(TYPE_ZSET, TYPE_ZSET_2, TYPE_ZSET_ZIPLIST, TYPE_ZSET_LISTPACK);
  }

  @Override
  public int rdbType(ImageBuffer value, int version) {
    boolean listpack = !value.hasItems() && value.encoding() == Encoding.LISTPACK;
    return listpack ? TYPE_ZSET_LISTPACK : TYPE_ZSET_2;
  }

  @Override
  public void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value) {
    if (rdbType == TYPE_ZSET_2) {
      out.length(Listpack.count(value.array(), value.valueOffset()) / 2);
      scored(out, value.array(), value.valueOffset());
    } else {
      out.string(value.array(), value.valueOffset(), value.pieceLength());
    }
  }

  @Override
  public RdbValue read(int rdbType, RdbInput input) throws RdbException {
    return switch (rdbType) {
      case TYPE_ZSET_LISTPACK -> input.packed(ZsetReader::listpack);
      case TYPE_ZSET_ZIPLIST -> input.packed(ZsetReader::ziplist);
      default -> new ZsetReader(input, rdbType == TYPE_ZSET_2);
    };
  }

  @Override
  public CollectionBuilder builder(Database database) {
    return new ZsetBuilder(database);
  }

  @Override
  public Rewrite rewrite() {
    return Rewrite.EXACT;
  }

  @Override
  public ValueVisitor rewriter(CommandWriter out) {
    return new ValueVisitor() {
      private byte[] member;

      @Override
      public void element(byte[] array, int offset, int length) {
        member = Arrays.copyOfRange(array, offset, offset + length);
      }

      @Override
      public void real(double score) {
        ReplyWriter arguments = out.beginElement(2, "ZADD");
        arguments.bulk(Numbers.doubleText(score));
        arguments.bulk(member);
        out.endElement(CommandWriter.BATCH_ELEMENTS);
      }
    };
  }

  @Override
  public ValueVisitor fingerprinter(Fingerprint out) {
    return out.unordered(2);
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    return new ValueConverter(out, TYPE_ZSET_2);
  }

  /** Members with their scores, from the highest to the lowest, as Redis writes them. */
  private static void scored(RdbEncoder out, byte[] array, int at) {
    int scoreEntry = Listpack.last(array, at);
    while (scoreEntry != Listpack.NONE) {
      int entry = Listpack.previous(array, at, scoreEntry);
      byte[] member = Listpack.element(array, entry);
      byte[] score = Listpack.element(array, scoreEntry);
      out.string(member, 0, member.length);
      out.binaryDouble(Numbers.parseDouble(score, 0, score.length));
      scoreEntry = Listpack.previous(array, at, entry);
    }
  }
}
