package io.vigil.core.type.list;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.PackedElements;
import io.vigil.core.type.ValueConverter;
import java.util.List;

/** Lists. Decoded as their elements from head to tail. */
public final class ListType implements DataType {
  static final int TYPE_LIST = 1;
  static final int TYPE_LIST_ZIPLIST = 10;

  /** A number of ziplists. */
  static final int TYPE_LIST_QUICKLIST = 14;

  /** A number of nodes, each {@link #NODE_PLAIN} or {@link #NODE_PACKED} and a string. */
  static final int TYPE_LIST_QUICKLIST_2 = 18;

  /** The node is one element. */
  static final int NODE_PLAIN = 1;

  /** The node is a listpack. */
  static final int NODE_PACKED = 2;

  @Override
  public ValueType valueType() {
    return ListValues.TYPE;
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(
        ListCommands.all(),
        ListSearchCommand.all(),
        ListMoveCommands.all(),
        ListMoveManyCommands.all());
  }

  @Override
  public List<Integer> rdbTypes() {
    return List.of(TYPE_LIST, TYPE_LIST_ZIPLIST, TYPE_LIST_QUICKLIST, TYPE_LIST_QUICKLIST_2);
  }

  @Override
  public int rdbType(ImageBuffer value, int version) {
    return TYPE_LIST_QUICKLIST_2;
  }

  @Override
  public void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value) {
    out.length(1);
    out.length(NODE_PACKED);
    out.string(value.array(), value.valueOffset(), value.pieceLength());
  }

  @Override
  public RdbValue read(int rdbType, RdbInput input) throws RdbException {
    return switch (rdbType) {
      case TYPE_LIST -> new RdbValue.Elements(input, input.length());
      case TYPE_LIST_ZIPLIST -> input.packed(PackedElements::ziplist);
      default -> new NodeReader(input, rdbType == TYPE_LIST_QUICKLIST);
    };
  }

  @Override
  public CollectionBuilder builder(Database database) {
    return new ListBuilder(database);
  }

  @Override
  public Rewrite rewrite() {
    return Rewrite.EXACT;
  }

  @Override
  public ValueVisitor rewriter(CommandWriter out) {
    return out.variadic("RPUSH");
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    return new ValueConverter(out, TYPE_LIST);
  }

  private static final class NodeReader extends RdbValue.Elements {
    private static final String CORRUPT = "Quicklist integrity check failed.";
    private final boolean ziplists;

    NodeReader(RdbInput input, boolean ziplists) throws RdbException {
      super(input, input.length());
      this.ziplists = ziplists;
    }

    @Override
    public void read(ValueVisitor visitor) throws RdbException {
      for (; left > 0; left--) {
        long at = input.offset();
        long container = ziplists ? NODE_PACKED : input.length();
        if (!input.starved() && container != NODE_PLAIN && container != NODE_PACKED) {
          throw RdbInput.corrupt(at, CORRUPT);
        }
        at = input.offset();
        RdbValue node = input.packed(ziplists ? PackedElements::ziplist : PackedElements::listpack);
        if (input.starved()) {
          return;
        }
        if (input.stringLength == 0) {
          throw RdbInput.corrupt(at, CORRUPT);
        }
        if (container == NODE_PLAIN) {
          input.passString(visitor);
        } else {
          node.read(visitor);
          input.commit();
        }
      }
    }
  }
}
