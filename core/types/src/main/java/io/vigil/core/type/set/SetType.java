package io.vigil.core.type.set;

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
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.structure.Intset;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.ItemWriter;
import io.vigil.core.type.PackedElements;
import io.vigil.core.type.ValueConverter;
import java.util.List;

/** Sets. Decoded as their members. */
public final class SetType implements DataType {
  static final int TYPE_SET = 2;
  static final int TYPE_SET_INTSET = 11;
  static final int TYPE_SET_LISTPACK = 20;

  @Override
  public ValueType valueType() {
    return SetValues.TYPE;
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(
        SetCommands.all(),
        SetRandomCommands.all(),
        SetAlgebraCommands.all(),
        SetCountCommands.all());
  }

  @Override
  public List<Integer> rdbTypes() {
    return List.of(TYPE_SET, TYPE_SET_INTSET, TYPE_SET_LISTPACK);
  }

  @Override
  public int rdbType(ImageBuffer value, int version) {
    return !value.hasItems() && value.encoding() == Encoding.INTSET ? TYPE_SET_INTSET : TYPE_SET;
  }

  @Override
  public void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value) {
    if (rdbType == TYPE_SET) {
      ItemWriter.unpacked(out, value, 1);
    } else {
      out.string(value.array(), value.valueOffset(), value.pieceLength());
    }
  }

  @Override
  public RdbValue read(int rdbType, RdbInput input) throws RdbException {
    return switch (rdbType) {
      case TYPE_SET_INTSET -> input.packed(SetType::intset);
      case TYPE_SET_LISTPACK -> input.packed(PackedElements::listpack);
      default -> new RdbValue.Elements(input, input.length());
    };
  }

  @Override
  public CollectionBuilder builder(Database database) {
    return new SetBuilder(database);
  }

  @Override
  public Rewrite rewrite() {
    return Rewrite.EXACT;
  }

  @Override
  public ValueVisitor rewriter(CommandWriter out) {
    return out.variadic("SADD");
  }

  @Override
  public ValueVisitor fingerprinter(Fingerprint out) {
    return out.unordered(1);
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    return new ValueConverter(out, TYPE_SET);
  }

  private static void intset(byte[] array, int offset, int length, ValueVisitor visitor)
      throws RdbException {
    if (!Intset.isIntact(array, offset, length)) {
      throw RdbException.corrupt("Intset integrity check failed.");
    }
    int count = Intset.count(array, offset);
    for (int i = 0; i < count; i++) {
      byte[] element = Numbers.longBytes(Intset.get(array, offset, i));
      visitor.element(element, 0, element.length);
    }
  }
}
