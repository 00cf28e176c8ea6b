package io.vigil.core.persist.store;

import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.VersionCheck;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.DataTypes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * {@code RESTORE-BATCH key entry [key entry ...]} stores many small values for {@code vigil
 * import}. A command for each would cost more to route and answer than storing the value does.
 *
 * <p>An entry is a DUMP payload and its expiry time: eight bytes, little endian, 0 for none. Each
 * is propagated as a RESTORE, which every reader of the stream knows.
 */
public final class RestoreBatchCommand {
  private static final byte[] RESTORE = Ascii.bytes("RESTORE");
  private static final byte[] ABSTTL = Ascii.bytes("ABSTTL");
  private static final byte[] REPLACE = Ascii.bytes("REPLACE");

  private RestoreBatchCommand() {}

  public static CommandSpec spec(DataTypes types) {
    return command("restore-batch")
        .routing(Routing.of(Routing.Kind.MSET))
        .group(CommandGroup.SERVER)
        .since("7.0.0")
        .arity(-3)
        .flags(WRITE, DENYOOM, CommandFlag.NOSCRIPT)
        .categories(AclCategory.KEYSPACE, AclCategory.DANGEROUS)
        .keys(key(1).range(-1, 2, 0).ow().update())
        .arguments(block("data", keyArg("key"), arg("entry", STRING)).multiple())
        .systemCommand()
        .summary("Creates keys from serialized values, for vigil import. Internal.")
        .complexity("O(N) in the size of the values")
        .handler((DataInvocation in) -> restore(types, in));
  }

  public static byte[] entry(byte[] payload, long expiryMs) {
    return ByteBuffer.allocate(payload.length + Long.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(payload)
        .putLong(expiryMs)
        .array();
  }

  private static void restore(DataTypes types, DataInvocation in) {
    if (in.count() % 2 == 0) {
      throw in.wrongArity();
    }
    if (!in.isReplayed()) {
      throw new CommandError("ERR Only vigil import may send RESTORE-BATCH");
    }
    in.requireRoom(in.arguments().totalBytes());
    ValueLoader loader = new ValueLoader(types, bytes -> in.hasRoom(in.database(), bytes));
    if (!in.origin().mustObey()) {
      in.preventPropagation();
    }
    for (int key = 1; key < in.count(); key += 2) {
      try {
        store(types, in, loader, key);
      } catch (RdbException e) {
        loader.abandon();
        stopAt(in, key, e);
        return;
      }
      in.changed(key, NotifyClass.GENERIC, "restore", 1);
    }
    in.reply().ok();
  }

  private static void store(DataTypes types, DataInvocation in, ValueLoader loader, int key)
      throws RdbException {
    Arguments words = in.arguments();
    byte[] array = words.array(key + 1);
    int offset = words.offset(key + 1);
    int length = words.length(key + 1) - Long.BYTES;
    if (!DumpPayload.isIntact(array, offset, length, VersionCheck.STRICT, in.origin().mustObey())) {
      throw RdbException.corrupt("its version or checksum is wrong");
    }
    DumpPayload.read(
        types,
        array,
        offset,
        length,
        ValueLoader.unpackLimit(in),
        (type, value) -> loader.begin(in.database(), type, value));
    if (loader.isEmpty()) {
      throw RdbException.corrupt("it is empty");
    }
    long expiryMs = ByteBuffer.wrap(array).order(ByteOrder.LITTLE_ENDIAN).getLong(offset + length);
    loader.requireRoomForString(words.length(key));
    loader.attach(
        words.array(key),
        words.offset(key),
        words.length(key),
        expiryMs <= 0 ? Database.NO_DEADLINE : expiryMs);
    if (in.origin().mustObey()) {
      return; // An AOF or archive of 0.6.0 has whole batches, which stay as they are.
    }
    in.alsoPropagate(
        RESTORE,
        words.copy(key),
        Numbers.longBytes(Math.max(0, expiryMs)),
        Arrays.copyOfRange(array, offset, offset + length),
        ABSTTL,
        REPLACE);
  }

  /** The keys before this one stay, here and on the replicas. */
  private static void stopAt(DataInvocation in, int key, RdbException failure) {
    boolean full = failure.kind() == RdbException.Kind.NO_ROOM;
    if (full && in.origin().mustObey()) {
      in.session().fail(DataInvocation.NO_ROOM);
    } else if (key > 1) {
      in.rewrite(IntStream.range(0, key).mapToObj(in.arguments()::copy).toArray(byte[][]::new));
    }
    String reason = "the key '" + in.text(key) + "': " + failure.getMessage();
    in.reply().error((full ? "OOM " : "ERR Bad data format: ") + reason.replaceAll("[^ -~]", "?"));
  }
}
