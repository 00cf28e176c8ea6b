package io.vigil.core.type.bag;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.ElementTable;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.CommandWriter;
import io.vigil.core.type.DataType;
import io.vigil.core.type.Fingerprint;
import io.vigil.core.type.ItemWriter;
import io.vigil.core.type.ValueConverter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A multiset that exists only in the tests. Decoded as each member followed by its count. */
public final class BagType implements DataType {
  private static final int RDB_TYPE = 100;
  private static final ValueType TYPE = ValueType.collection(5, "bag", "bags_items", 2, Bags::new);

  @Override
  public ValueType valueType() {
    return TYPE;
  }

  @Override
  public List<List<CommandSpec>> commands() {
    CommandSpec add =
        CommandSpec.command("bag.add")
            .group(CommandGroup.GENERIC)
            .since("1.0.0")
            .arity(4)
            .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
            .keys(KeySpec.key(1).rw().update())
            .summary("Adds to the count of a member.")
            .complexity("O(1)")
            .handler(BagType::add);
    return List.of(List.of(add));
  }

  private static void add(DataInvocation call) {
    long increment = call.integer(3);
    long record = call.require(call.database().lookupWrite(call.arguments(), 1), TYPE);
    ((Bags) call.database().collections(TYPE)).add(record, call.arguments(), increment);
    call.modified(1);
    call.dirty(1);
    call.reply().ok();
  }

  @Override
  public List<Integer> rdbTypes() {
    return List.of(RDB_TYPE);
  }

  @Override
  public int minRdbVersion() {
    return 13;
  }

  @Override
  public int rdbType(ImageBuffer value, int version) {
    return RDB_TYPE;
  }

  @Override
  public void writeSmall(RdbEncoder out, int rdbType, ImageBuffer value) {
    ItemWriter.unpacked(out, value, 2);
  }

  @Override
  public RdbValue read(int rdbType, RdbInput input) throws RdbException {
    return new RdbValue.Elements(input, 2 * input.length());
  }

  @Override
  public CollectionBuilder builder(Database database) {
    return new BagBuilder(database);
  }

  @Override
  public ValueVisitor rewriter(CommandWriter out) {
    return new ValueVisitor() {
      private int items;

      @Override
      public void element(byte[] array, int offset, int length) {
        out.beginElement(1, "BAG.ADD").bulk(array, offset, length);
        if (++items % 2 == 0) {
          out.endElement(1);
        }
      }
    };
  }

  @Override
  public ValueVisitor fingerprinter(Fingerprint out) {
    return out.unordered(2);
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    return new ValueConverter(out, RDB_TYPE) {
      @Override
      public void header(RdbEncoder file) {
        file.length(count / 2);
      }
    };
  }

  /** A new bag is a listpack in its record; the second write moves it to a table. */
  private static final class Bags extends CollectionValues {
    Bags(Database database) {
      super(database, TYPE);
    }

    void add(long record, Arguments arguments, long increment) {
      byte[] member = arguments.copy(2);
      long bag = record != 0 ? record : createSmall(arguments, 1, Encoding.RAW);
      int bytes = Listpack.entryBytes(member, 0, member.length) + Listpack.entryBytes(increment);
      if (record == 0 && bytes < SMALL_BYTES / 2) {
        bag = splice(bag, Listpack.HEADER_BYTES, 0, bytes, 2);
        int at = start(bag) + Listpack.HEADER_BYTES;
        at = Listpack.writeEntry(array(bag), at, member, 0, member.length);
        Listpack.writeEntry(array(bag), at, increment);
        return;
      }
      ElementTable table = isBig(bag) ? (ElementTable) structure(bag) : grow(bag);
      long element = table.find(member, 0, member.length);
      byte[] old = element == 0 ? Numbers.longBytes(0) : table.value(element, item).bytes();
      byte[] sum = Numbers.longBytes(Numbers.parseLong(old, 0, old.length, 0) + increment);
      table.putText(member, 0, member.length, sum, 0, sum.length);
    }

    private ElementTable grow(long record) {
      BagBuilder copy = new BagBuilder(database);
      walk(record, ItemParts.BOTH, each -> copy.add(each.bytes(), 0, (int) each.length()));
      moveToStructure(record, Encoding.RAW, copy.table);
      return copy.table;
    }

    @Override
    protected void digest(long record, Digest digest) {
      List<String> items = new ArrayList<>();
      walk(record, ItemParts.BOTH, each -> items.add(Arrays.toString(each.bytes())));
      for (int i = 0; i < items.size(); i += 2) {
        digest.combine(items.get(i) + items.get(i + 1));
      }
    }
  }

  private static final class BagBuilder extends CollectionBuilder {
    private final ElementTable table;
    private byte[] member;

    BagBuilder(Database database) {
      super(database, TYPE);
      table = new ElementTable(database.contents(), ElementTable.Payload.STRING);
    }

    @Override
    public boolean add(byte[] array, int offset, int length) {
      if (member == null) {
        member = Arrays.copyOfRange(array, offset, offset + length);
        return table.find(array, offset, length) == 0;
      }
      table.putText(member, 0, member.length, array, offset, length);
      member = null;
      return true;
    }

    @Override
    public long count() {
      return table.count();
    }

    @Override
    public void attach(byte[] key, int offset, int length, long expiryMs) {
      attachStructure(table, Encoding.RAW, key, offset, length, expiryMs);
    }

    @Override
    public void abandon() {
      abandonStructure(table);
    }
  }
}
