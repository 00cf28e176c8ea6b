package io.vigil.core.persist.store;

import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.LongCommands;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.DataTypes;
import java.util.stream.IntStream;

/**
 * {@code RESTORE-PARTS key part [part ...]} creates a key from an RDB file with one value, which is
 * spread over the strings at the other keys. {@code vigil backup} uses it for large values that no
 * other commands can build. The parts are ordinary keys, so replicas and snapshots have them too.
 *
 * <p>So does a slot migration. Its {@link TemporaryParts} are emptied as they are read, so that a
 * value need not fit twice.
 */
public final class RestorePartsCommand implements LongCommands.Work, RdbVisitor {
  private static final int READ_BYTES = 16 * 1024;

  /** Between steps a primary sends its heartbeats. */
  private static final int READS_PER_STEP = 16;

  private final DataInvocation in;
  private final byte[] key;
  private final ValueLoader loader;
  private final RdbReader reader;
  private final byte[] buffer = new byte[READ_BYTES];
  private final boolean emptiesParts;
  private int part = 2;
  private long position;
  private boolean hasValue;

  /** A string goes straight into the key, since there may be no memory for a copy. */
  private boolean isString;

  private RestorePartsCommand(DataTypes types, DataInvocation in) {
    this.in = in;
    key = in.arguments().copy(1);
    emptiesParts = IntStream.range(2, in.count()).allMatch(i -> TemporaryParts.isPart(in.text(i)));
    loader = new ValueLoader(types, bytes -> in.hasRoom(in.database(), bytes));
    reader = new RdbReader(types, this, 1, true);
  }

  public static CommandSpec spec(DataTypes types) {
    return command("restore-parts")
        .routing(Routing.ONE_SLOT)
        .group(CommandGroup.SERVER)
        .since("8.0.0")
        .arity(-3)
        .flags(WRITE, DENYOOM, NOSCRIPT)
        .categories(AclCategory.KEYSPACE, AclCategory.DANGEROUS)
        .keys(key(1).ow().update(), key(2).range(-1, 1, 0).ro().access())
        .arguments(keyArg("key"), keyArg("part").keySpec(1).multiple())
        .systemCommand()
        .summary("Creates a key from a serialized value that is stored in parts.")
        .complexity("O(N) in the size of the value")
        .handler((DataInvocation in) -> new RestorePartsCommand(types, in).start());
  }

  private void start() {
    for (int i = 2; i < in.count(); i++) {
      long record = in.require(in.database().lookupWrite(in.arguments(), i), ValueType.STRING);
      if (record == 0) {
        throw new CommandError("ERR no such key");
      }
      loader.releasableBytes += emptiesParts ? in.strings().length(record) : 0;
    }
    if (in.database().lookupWrite(in.arguments(), 1) != 0) {
      throw DumpCommands.BUSY_KEY;
    }
    in.beginUnit();
    try {
      boolean ended = step(in);
      while (!ended && !in.mayGoOnLater()) {
        ended = step(in);
      }
      if (!ended) {
        in.goOnLater(this);
      }
    } catch (RuntimeException | OutOfMemoryError failure) {
      abandon();
      throw failure;
    }
  }

  @Override
  public boolean step(DataInvocation call) {
    try {
      for (int reads = 0; part < in.count(); reads++) {
        if (reads >= READS_PER_STEP && !isString) {
          return false;
        }
        readNext();
      }
      reader.end();
      if (!hasValue || loader.isEmpty()) {
        throw RdbException.corrupt("it has no value");
      }
    } catch (RdbException e) {
      abandon();
      if (e.kind() == RdbException.Kind.NO_ROOM && cannotRefuse()) {
        in.session().fail(DataInvocation.NO_ROOM);
      }
      String code = e.kind() == RdbException.Kind.NO_ROOM ? "OOM " : "ERR Bad data format: ";
      in.reply().error(code + e.getMessage().replaceAll("[^ -~]", "?"));
      return true;
    }
    finish();
    return true;
  }

  private boolean cannotRefuse() {
    return in.origin().mustObey() && in.origin() != Origin.SLOT_SOURCE;
  }

  private void readNext() throws RdbException {
    long record = in.database().peek(in.arguments(), part);
    long left = record == 0 ? 0 : in.strings().length(record) - position;
    if (left == 0) {
      if (emptiesParts) {
        in.strings().setRaw(in.arguments(), part, buffer, 0, Database.KEEP_DEADLINE);
        loader.releasableBytes -= position;
      }
      part++;
      position = 0;
      return;
    }
    int length = (int) Math.min(left, buffer.length);
    in.strings().copy(record, position, buffer, 0, length);
    position += length;
    reader.feed(buffer, 0, length);
    if (reader.surplusBytes() > 0) {
      throw RdbException.corrupt("bytes follow its end");
    }
  }

  private void finish() {
    if (!isString) {
      loader.attach(key, 0, key.length, Database.NO_DEADLINE);
    }
    in.changed(1, NotifyClass.GENERIC, "restore", 1);
    // Only the first step of a command is propagated by itself.
    byte[][] arguments = new byte[in.count()][];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = in.arguments().copy(i);
    }
    in.preventPropagation();
    in.alsoPropagate(arguments);
    in.reply().ok();
    in.endUnit();
  }

  @Override
  public void abandon() {
    loader.abandon();
    if (isString) {
      in.database().delete(in.arguments(), 1);
    }
    in.endUnit();
  }

  @Override
  public boolean takesStringParts() {
    return true;
  }

  @Override
  public long longestStringBytes() {
    return cannotRefuse()
        ? Long.MAX_VALUE
        : Math.max(MemoryBudget.SMALL_BYTES, in.budget().availableBytes() / 2);
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) throws RdbException {
    if (hasValue) {
      throw RdbException.corrupt("it has several values");
    }
    hasValue = true;
    if (entry.value() instanceof RdbValue.Text text) {
      beginString(text.length());
      append(text.array(), text.offset(), text.length());
      return ValueVisitor.SKIP;
    }
    if (entry.value() instanceof RdbValue.LongText text) {
      beginString(text.remainingBytes());
      return new ValueVisitor() {
        @Override
        public void element(byte[] array, int offset, int length) {
          append(array, offset, length);
        }
      };
    }
    return loader.begin(in.database(), entry.type(), entry.value());
  }

  private void beginString(long length) throws RdbException {
    if (!in.hasRoom(in.database(), length)) {
      throw ValueLoader.noRoom(in.database());
    }
    isString = true;
    in.strings().setText(key, 0, key.length, key, 0, 0, Database.NO_DEADLINE);
  }

  private void append(byte[] array, int offset, int length) {
    in.strings().append(key, 0, key.length, array, offset, length);
  }
}
