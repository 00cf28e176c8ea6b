package io.vigil.core.persist.store;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandFlag.ASKING;
import static io.vigil.core.spec.CommandFlag.DENYOOM;
import static io.vigil.core.spec.CommandFlag.READONLY;
import static io.vigil.core.spec.CommandFlag.WRITE;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Latin1;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.Quote;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.NewerCommand;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.resp.Phrase;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DataTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** DUMP and RESTORE. How a value is packed is a node's setting, so a node makes its own. */
public final class DumpCommands {
  static final CommandError BUSY_KEY = new CommandError("BUSYKEY Target key name already exists.");
  private static final CommandError WRONG_PAYLOAD =
      new CommandError(Phrase.BAD_PAYLOAD.error(" or checksum are wrong"));
  private static final CommandError BAD_FORMAT = new CommandError("ERR Bad data format");
  private static final CommandError NEGATIVE_TTL =
      new CommandError("ERR Invalid TTL value, must be >= 0");
  private static final CommandError NEGATIVE_IDLE =
      new CommandError("ERR Invalid IDLETIME value, must be >= 0");
  private static final CommandError WRONG_FREQUENCY =
      new CommandError("ERR Invalid FREQ value, must be >= 0 and <= 255");

  /** A payload of a newer version is encoded again for replicas, in up to three formats. */
  private static final long REENCODING_COPIES = 8;

  /**
   * Encoding holds the longest string, its compressed form, and the unpacked one of the payload.
   */
  private static final int ENCODER_COPIES = 4;

  private static final int PIECE_BYTES = 256 * 1024;

  private static final byte[] DEL = Latin1.bytes("DEL");
  private static final byte[] ABSTTL = Latin1.bytes("ABSTTL");
  private static final byte[] REPLACE = Latin1.bytes("REPLACE");

  private final Persistence persistence;
  private boolean warnedOfProtection;

  public DumpCommands(Persistence persistence) {
    this.persistence = persistence;
  }

  /** All commands of this file. */
  public List<CommandSpec> all() {
    return List.of(dumpSpec(), restoreSpec("restore"), restoreSpec("restore-asking"));
  }

  // ---- DUMP

  private CommandSpec dumpSpec() {
    return command("dump")
        .group(CommandGroup.GENERIC)
        .since("2.6.0")
        .arity(2)
        .flags(READONLY)
        .categories(AclCategory.KEYSPACE)
        .keys(key(1).ro().access())
        .arguments(keyArg("key"))
        .tips("nondeterministic_output")
        .summary("Serializes a key's value for RESTORE.")
        .complexity("O(N) in the size of the value")
        .handler(this::dump);
  }

  private void dump(DataInvocation in) {
    long record = in.database().lookupRead(in.arguments(), 1);
    if (record == 0) {
      in.reply().nil();
    } else {
      OutputBuffer payload =
          payload(
              in.reply().output().newStaging(),
              in.database(),
              record,
              persistence,
              persistence.fieldTtls(),
              in.budget().availableBytes(),
              false);
      if (payload.isOverflown()) {
        throw in.noBuffer(payload.droppedBytes());
      }
      in.reply().bulkHeader(payload.pendingBytes());
      payload.moveTo(in.reply().output());
      in.reply().crlf();
    }
  }

  /**
   * The payload of a record, in blocks. It overflows if it needs more than {@code mostBytes}.
   *
   * @param migrates true for MIGRATE, which keeps what a value says about other keys
   */
  public static OutputBuffer payload(
      Database database,
      long record,
      Persistence persistence,
      FieldTtlFormat ttls,
      long mostBytes,
      boolean migrates) {
    return payload(new OutputBuffer(), database, record, persistence, ttls, mostBytes, migrates);
  }

  private static OutputBuffer payload(
      OutputBuffer payload,
      Database database,
      long record,
      Persistence persistence,
      FieldTtlFormat ttls,
      long mostBytes,
      boolean migrates) {
    payload.bound(() -> mostBytes);
    RdbEncoder out = streaming(persistence.settings().rdbCompression.get(), mostBytes, payload);
    DumpPayload.finish(out, encode(out, persistence.types(), database, record, ttls, migrates));
    return payload;
  }

  /**
   * As {@link #payload} for MIGRATE, but without the footer. {@code drain} takes the bytes out of
   * the buffer as they come, so a value of any size needs little memory. Returns the RDB version.
   */
  public static int serialize(
      Database database, long record, Persistence persistence, Consumer<OutputBuffer> drain) {
    OutputBuffer buffer = new OutputBuffer();
    RdbEncoder out = new RdbEncoder(persistence.settings().rdbCompression.get());
    out.streamTo(buffer, PIECE_BYTES);
    out.onDrain(() -> drain.accept(buffer));
    int version = encode(out, persistence.types(), database, record, persistence.fieldTtls(), true);
    out.drain();
    return version;
  }

  /** The size of a record's serialized type and value, measured without keeping them. */
  public static long serializedBytes(
      DataTypes types, Database database, long record, long freeBytes) {
    OutputBuffer counter = new OutputBuffer();
    counter.discard();
    RdbEncoder out = streaming(true, freeBytes, counter);
    DumpPayload.finish(out, encode(out, types, database, record, FieldTtlFormat.REDIS, false));
    return counter.droppedBytes();
  }

  private static RdbEncoder streaming(boolean packs, long freeBytes, OutputBuffer target) {
    RdbEncoder encoder = new RdbEncoder(packs);
    encoder.streamTo(target, Math.max(MemoryBudget.SMALL_BYTES, freeBytes / 8));
    return encoder;
  }

  /** Writes the type and value of a record, and returns the RDB version that they need. */
  private static int encode(
      RdbEncoder out,
      DataTypes types,
      Database database,
      long record,
      FieldTtlFormat ttls,
      boolean migrates) {
    out.packWith(database.keyspace().lzf());
    DataType type = types.ofCode(database.type(record).code());
    if (type == null) {
      out.octet(RdbFormat.TYPE_STRING);
      long length = database.strings().length(record);
      if (out.streams(length)) {
        out.length(length);
        for (long from = 0; from < length; from += PIECE_BYTES) {
          database
              .strings()
              .writeTo(record, from, Math.min(PIECE_BYTES, length - from), out.drain());
        }
      } else {
        out.string(database.strings().bytes(record), 0, (int) length);
      }
      return RdbFormat.WRITTEN_VERSION;
    }
    boolean hasTtls = database.expiry().earliestFieldMs(record) != Long.MAX_VALUE;
    int version =
        RdbFormat.versionHolding(
            hasTtls ? ttls.version() : RdbFormat.WRITTEN_VERSION, type.minRdbVersion());
    ImageBuffer image = ImageBuffer.of(database, record);
    int rdbType = type.rdbType(image, version);
    out.octet(rdbType);
    if (image.hasItems() && migrates) {
      database
          .collections(type.valueType())
          .tellForMigration(record, type.beginBig(out, rdbType, image));
    } else if (image.hasItems()) {
      database.collections(type.valueType()).tell(record, type.beginBig(out, rdbType, image));
    } else {
      type.writeSmall(out, rdbType, image);
    }
    return version;
  }

  private byte[] reencode(Database database, long record, FieldTtlFormat ttls) {
    RdbEncoder encoder = new RdbEncoder(true); // Uncompressed, it could dwarf the reserved memory.
    return DumpPayload.of(
        encoder, encode(encoder, persistence.types(), database, record, ttls, false));
  }

  // ---- RESTORE

  private CommandSpec restoreSpec(String name) {
    CommandSpec.Builder spec =
        command(name)
            .group(name.equals("restore") ? CommandGroup.GENERIC : CommandGroup.SERVER)
            .since(name.equals("restore") ? "2.6.0" : "3.0.0")
            .arity(-4)
            .categories(AclCategory.KEYSPACE, AclCategory.DANGEROUS)
            .keys(key(1).ow().update())
            .arguments(
                keyArg("key"),
                arg("ttl", INTEGER),
                arg("serialized-value", STRING),
                flag("replace", "REPLACE").since("3.0.0").optional(),
                flag("absttl", "ABSTTL").since("5.0.0").optional(),
                arg("seconds", INTEGER).token("IDLETIME").since("5.0.0").optional(),
                arg("frequency", INTEGER).token("FREQ").since("5.0.0").optional())
            .summary("Creates a key from a DUMP payload.")
            .complexity("O(N) in the size of the value");
    if (name.equals("restore")) {
      spec.flags(WRITE, DENYOOM)
          .history("3.0.0", "Accepts the option REPLACE.")
          .history("5.0.0", "Accepts the option ABSTTL.")
          .history("5.0.0", "Accepts the options IDLETIME and FREQ.");
    } else {
      spec.flags(WRITE, DENYOOM, ASKING).systemCommand();
    }
    return spec.handler(this::restore);
  }

  /** The options of one RESTORE. */
  private record Options(boolean replace, boolean absolute, long idleSeconds, int frequency) {}

  private static Options options(DataInvocation in) {
    boolean replace = false;
    boolean absolute = false;
    long idleSeconds = -1;
    long frequency = -1;
    for (int i = 4; i < in.count(); i++) {
      boolean more = i + 1 < in.count();
      if (in.is(i, "REPLACE")) {
        replace = true;
      } else if (in.is(i, "ABSTTL")) {
        absolute = true;
      } else if (in.is(i, "IDLETIME") && more && frequency == -1) {
        idleSeconds = in.integer(++i);
        if (idleSeconds < 0) {
          throw NEGATIVE_IDLE;
        }
      } else if (in.is(i, "FREQ") && more && idleSeconds == -1) {
        frequency = in.integer(++i);
        if (frequency < 0 || frequency > 255) {
          throw WRONG_FREQUENCY;
        }
      } else {
        throw CommandError.SYNTAX;
      }
    }
    return new Options(replace, absolute, idleSeconds, (int) frequency);
  }

  private void restore(DataInvocation in) {
    Options options = options(in);
    Arguments words = in.arguments();
    Database database = in.database();
    if (!options.replace && database.lookupWrite(words, 1) != 0) {
      throw BUSY_KEY;
    }
    long ttl = in.integer(2);
    if (ttl < 0) {
      throw NEGATIVE_TTL;
    }
    ValueLoader value = value(in);
    boolean deleted = options.replace && database.delete(words, 1);
    long deadlineMs = ttl == 0 || options.absolute ? ttl : ttl + in.nowMs();
    if (deadlineMs != 0 && in.isPassed(deadlineMs)) {
      if (deleted) {
        in.rewrite(DEL, words.copy(1));
        changed(in, "del");
      }
      in.expiredAtOnce(1, 0);
      value.abandon();
      in.reply().ok();
      return;
    }
    store(in, value, deadlineMs == 0 ? Database.NO_DEADLINE : deadlineMs, options);
    // Between shards, the replicas run Vigil and need the payload as it is.
    boolean moved = value.hasFormerEncoding() && in.origin().mustObey();
    if (!moved && needsReencoding(in)) {
      propagateNewer(in, withDeadline(words, deadlineMs));
    } else if (deadlineMs != 0 && !options.absolute) {
      in.rewrite(withDeadline(words, deadlineMs));
    }
    changed(in, "restore");
    in.reply().ok();
  }

  /** True if a replica that runs Redis 7.0 or Valkey would refuse the payload. */
  private boolean needsReencoding(DataInvocation in) {
    Arguments words = in.arguments();
    return DumpPayload.isNewer(words.array(3), words.offset(3), words.length(3))
        || (!in.origin().mustObey()
            && !persistence.skipsChecksums
            && DumpPayload.lacksChecksum(words.array(3), words.offset(3), words.length(3)));
  }

  /** The value in the payload, put together and not yet that of the key. */
  private ValueLoader value(DataInvocation in) {
    Arguments words = in.arguments();
    byte[] array = words.array(3);
    int offset = words.offset(3);
    int length = words.length(3);
    boolean unchecked =
        (in.origin().mustObey() || in.redisVersion().restoresWithoutChecksum())
            && DumpPayload.lacksChecksum(array, offset, length);
    if (!DumpPayload.isIntact(
        array,
        offset,
        length,
        persistence.versionCheck(),
        persistence.skipsChecksums || unchecked)) {
      throw WRONG_PAYLOAD;
    }
    ValueLoader loader =
        new ValueLoader(persistence.types(), bytes -> in.hasRoom(in.database(), bytes));
    if (needsReencoding(in)) {
      in.requireBuffer(REENCODING_COPIES * length);
      loader.laterCopies = in.origin().mustObey() ? 0 : ENCODER_COPIES;
    }
    try {
      DumpPayload.Receiver receiver = (type, value) -> loader.begin(in.database(), type, value);
      int code =
          DumpPayload.read(
              persistence.types(), array, offset, length, ValueLoader.unpackLimit(in), receiver);
      if (loader.laterCopies > 0) {
        loader.requireRoomForString(words.length(1));
      }
      loader.keepEncoding(Encoding.isKnown(code) ? Encoding.of(code) : null);
    } catch (RdbException e) {
      loader.abandon();
      if (e.kind() == RdbException.Kind.UNSUPPORTED) {
        throw new CommandError(
            "ERR Bad data format: the key '" + in.text(1) + "' " + e.getMessage());
      }
      if (e.kind() == RdbException.Kind.NO_ROOM) {
        throw in.noRoom(in.database(), length);
      }
      in.services().log().warning("RESTORE payload integrity check failed: " + e.getMessage());
      throw BAD_FORMAT;
    }
    if (loader.isEmpty()) {
      loader.abandon();
      throw BAD_FORMAT;
    }
    if (DumpPayload.isProtected(array, offset, length) && !warnedOfProtection) {
      warnedOfProtection = true;
      Log log = in.services().log();
      log.warning(
          "The restored key " + log.userData(Quote.of(in.text(1))) + RdbEntry.LOSES_PROTECTION);
    }
    return loader;
  }

  private static void store(
      DataInvocation in, ValueLoader value, long deadlineMs, Options options) {
    Arguments words = in.arguments();
    Database database = in.database();
    value.attach(words.array(1), words.offset(1), words.length(1), deadlineMs);
    long record = database.peek(words, 1);
    if (record != 0 && options.idleSeconds >= 0) {
      database.usage().setIdleSeconds(record, options.idleSeconds);
    } else if (record != 0 && options.frequency >= 0) {
      database.usage().setFrequency(record, options.frequency);
    }
  }

  /**
   * A payload that a Redis 7.0 refuses goes to replicas in the version that it reads, without the
   * deadlines of fields. These follow in Valkey's format and in Redis's; a replica skips what it
   * cannot read.
   *
   * @param words RESTORE with a deadline that is a point in time
   */
  private void propagateNewer(DataInvocation in, byte[][] words) {
    Database database = in.database();
    long record = database.peekStored(words[1], 0, words[1].length);
    byte[][] older = words.clone();
    older[3] = reencode(database, record, FieldTtlFormat.NONE);
    in.preventPropagation();
    in.alsoPropagate(older);
    if (database.expiry().earliestFieldMs(record) != Long.MAX_VALUE) {
      for (FieldTtlFormat ttls : List.of(FieldTtlFormat.VALKEY, FieldTtlFormat.REDIS)) {
        List<byte[]> again = new ArrayList<>(List.of(words));
        again.set(3, reencode(database, record, ttls));
        again.add(REPLACE);
        NewerCommand.propagate(in, words[1], again);
      }
    }
  }

  private static void changed(DataInvocation in, String event) {
    in.changed(1, NotifyClass.GENERIC, event, 1);
  }

  /** The same words with the deadline as a point in time: replicas may be late. */
  private static byte[][] withDeadline(Arguments words, long deadlineMs) {
    byte[][] rewritten = new byte[words.count() + 1][];
    for (int i = 0; i < words.count(); i++) {
      rewritten[i] = i == 2 ? Latin1.bytes(Long.toString(deadlineMs)) : words.copy(i);
    }
    rewritten[words.count()] = ABSTTL;
    return rewritten;
  }
}
