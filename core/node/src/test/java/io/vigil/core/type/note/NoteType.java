package io.vigil.core.type.note;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleType;
import io.vigil.core.type.ModuleWriter;
import java.util.List;

/** A module type that exists only in the tests. Its values are all alike: one integer field. */
public final class NoteType extends ModuleType {
  private static final ValueType TYPE = ValueType.collection(5, "Note-TYPE", null, 1, Notes::new);
  private static final long FIELD = -7;

  public NoteType() {
    super(TYPE, 1, 2, 2);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    CommandSpec set =
        CommandSpec.command("note.set")
            .module(BundledModule.JSON)
            .arity(-2)
            .flags(CommandFlag.WRITE)
            .categories(AclCategory.JSON)
            .keys(KeySpec.key(1).rw())
            .actualKeys(
                (arguments, base, keys) -> {
                  for (int i = base + 1; i < arguments.count(); i++) {
                    keys.add(i, (i == base + 1 ? KeyFlag.RW : KeyFlag.RO).mask());
                  }
                  return true;
                })
            .summary("Stores a note. Further keys count as read.")
            .complexity("O(1)")
            .handler(this::set);
    return List.of(List.of(set));
  }

  private void set(DataInvocation call) {
    byte[] key = call.arguments().copy(1);
    builder(call.database()).attach(key, 0, key.length, Database.NO_DEADLINE);
    call.modified(1);
    call.dirty(1);
    call.reply().ok();
  }

  @Override
  protected void writeSmall(ModuleWriter out, ImageBuffer value) {
    out.integer(FIELD);
    out.end();
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new Builder(database);
  }

  private static final class Notes extends CollectionValues {
    Notes(Database database) {
      super(database, TYPE);
    }
  }

  private static final class Builder extends ModuleBuilder {
    private long sum;

    Builder(Database database) {
      super(database, TYPE);
    }

    @Override
    public void integer(long value) {
      sum += value;
    }

    @Override
    public void real(double value) throws RdbException {
      throw RdbException.corrupt("A note has no doubles");
    }

    @Override
    protected void string(byte[] array, int offset, int length, long position, long total)
        throws RdbException {
      throw RdbException.corrupt("A note has no strings");
    }

    @Override
    public void end() throws RdbException {
      if (sum != FIELD) {
        throw RdbException.corrupt("Not a note");
      }
    }

    @Override
    public void attach(byte[] key, int offset, int length, long expiryMs) {
      byte[] empty = new byte[Listpack.EMPTY_BYTES];
      Listpack.writeEmpty(empty, 0);
      attachSmall(Encoding.RAW, empty, empty.length, key, offset, length, expiryMs);
    }

    @Override
    public void abandon() {}
  }
}
