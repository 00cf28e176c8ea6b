package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.archive.Units;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Writes a primary's image from the replies to DUMP, for which no replication is needed. It
 * requests no more at once than the node's {@link Headroom} holds, and stops at the first eviction.
 */
final class Dumper {
  private static final int PAGE_KEYS = 200;
  private static final int FOOTER_BYTES = 10;

  /** Far more than a bucket holds. */
  private static final int RECENT_KEYS = 5000;

  /** A node evicts only between commands, and by then this has freed a large payload again. */
  private static final byte[] DUMP_LENGTH =
      Ascii.bytes(
          "local n = #(redis.call('DUMP', KEYS[1]) or '') if n > 1024 then collectgarbage() end"
              + " return n");

  private final RedisConnection connection;
  private final String node;
  private final OutputStream out;
  private final Report report;
  private final RdbEncoder head = new RdbEncoder(false);
  private int version = RdbFormat.WRITTEN_VERSION;

  private final Primary primary;
  private final ExpiryTimes expiryTimes;
  private final Headroom first;
  private boolean tellsUsage = true;
  private boolean runsScripts = true;

  private Dumper(
      RedisConnection connection, Primary primary, String node, OutputStream out, Report report)
      throws IOException {
    this.report = report;
    this.connection = connection;
    this.primary = primary;
    this.node = node;
    this.out = out;
    expiryTimes = new ExpiryTimes(connection, node);
    first = Headroom.of(InfoFields.parse(call("INFO").utf8()));
  }

  /** Reads the keys that the image selects, or else all data. */
  static void dump(Side side, Image image, Report report) throws IOException {
    Address address = image.primary.address();
    RdbEncoder signature = new RdbEncoder(false);
    try (RedisConnection connection = side.openForData(address);
        OutputStream out = image.output(report)) {
      Dumper dumper = new Dumper(connection, image.primary, side.describe(address), out, report);
      dumper.write(image.selection);
      signature.signature(dumper.version);
    }
    try (OutputStream out = image.output(report)) {
      out.write(signature.array(), 0, signature.size());
    }
  }

  private void write(Set<ByteString> names) throws IOException {
    out.write(new byte[RdbFormat.SIGNATURE_BYTES]); // The payloads tell the version.
    if (names == null) {
      libraries();
    }
    Set<Integer> databases = new TreeSet<>(Set.of(0));
    InfoFields.parse(call("INFO", "keyspace").utf8()).all().keySet().stream()
        .filter(field -> field.matches("db\\d+"))
        .forEach(field -> databases.add(Integer.parseInt(field.substring(2))));
    for (int database : databases) {
      if (database > 0) {
        call("SELECT", Integer.toString(database));
      }
      head.selectDatabase(database);
      if (names != null) {
        List<byte[]> own =
            names.stream()
                .map(ByteString::array)
                .filter(key -> primary.holds(database, KeySlot.of(key, 0, key.length)))
                .toList();
        for (int from = 0; from < own.size(); from += PAGE_KEYS) {
          values(own.subList(from, Math.min(own.size(), from + PAGE_KEYS)));
        }
      } else {
        scan();
      }
    }
    headroom();
    head.endWithoutChecksum();
    writeHead();
  }

  private void libraries() throws IOException {
    if (connection.call("FUNCTION", "DUMP") instanceof Reply.Bulk(byte[] libraries)) {
      out.write(libraries, 0, libraries.length - FOOTER_BYTES);
    } else if (InfoFields.parse(call("INFO", "memory").utf8()).number("number_of_libraries") > 0) {
      throw new Refused(node + " has functions, but refuses FUNCTION DUMP");
    }
  }

  /** When expiry shrinks the table, SCAN repeats keys of the bucket at its cursor. */
  private void scan() throws IOException {
    SequencedSet<ByteString> recent = new LinkedHashSet<>();
    String cursor = "0";
    int count = 1;
    int longestKeyBytes = 0;
    do {
      List<Reply> page = call("SCAN", cursor, "COUNT", Integer.toString(count)).elements();
      cursor = page.getFirst().asText();
      for (Reply key : page.get(1).elements()) {
        longestKeyBytes = Math.max(longestKeyBytes, key.bytes().length);
      }
      count = first.pageKeys(Math.min(PAGE_KEYS, 2 * count), longestKeyBytes);
      values(
          page.get(1).elements().stream()
              .map(Reply::bytes)
              .filter(key -> recent.add(ByteString.wrap(key)))
              .toList());
      while (recent.size() > RECENT_KEYS) {
        recent.removeFirst();
      }
    } while (!cursor.equals("0"));
  }

  private Headroom headroom() throws IOException {
    connection.sendAll(
        List.of(RedisConnection.words("INFO", "memory"), RedisConnection.words("INFO", "stats")));
    String memory = Refused.ifError(node + " refuses INFO", connection.read()).utf8();
    String stats = Refused.ifError(node + " refuses INFO", connection.read()).utf8();
    Headroom now = Headroom.of(InfoFields.parse(memory + "\n" + stats));
    now.requireNoEvictionSince(first, node);
    return now;
  }

  private void values(List<byte[]> keys) throws IOException {
    for (byte[] key : keys) {
      Inventory.requireOwned(primary, key);
    }
    List<Long> sizes = sizes(keys);
    long[] expiries = expiryTimes.of(keys);
    int from = 0;
    while (from < keys.size()) {
      Headroom room = headroom();
      int to = from + room.batchLength(sizes.subList(from, keys.size()));
      if (to > from) {
        batch(keys.subList(from, to), Arrays.copyOfRange(expiries, from, to));
        from = to;
      } else {
        inPieces(keys.get(from), expiries[from], room);
        from++;
      }
    }
  }

  /**
   * About the most that each DUMP returns. Without MEMORY USAGE or EVAL_RO, only strings are known.
   */
  private List<Long> sizes(List<byte[]> keys) throws IOException {
    connection.sendAll(
        keys.stream()
            .map(
                key ->
                    tellsUsage
                        ? List.of(
                            Ascii.bytes("MEMORY"),
                            Ascii.bytes("USAGE"),
                            key,
                            Ascii.bytes("SAMPLES"),
                            Ascii.bytes("0"))
                        : List.of(Ascii.bytes("STRLEN"), key))
            .toList());
    List<Long> sizes = new ArrayList<>();
    while (sizes.size() < keys.size()) {
      sizes.add(
          switch (connection.read()) {
            case Reply.Int size -> size.value();
            case Reply.Nil gone -> 0L;
            default -> Headroom.UNKNOWN;
          });
    }
    if (tellsUsage && sizes.contains(Headroom.UNKNOWN)) {
      tellsUsage = false;
      return sizes(keys);
    }
    if (runsScripts && !first.holds(first.usedBytes())) {
      measureUnknown(keys, sizes);
    }
    return sizes;
  }

  private void measureUnknown(List<byte[]> keys, List<Long> sizes) throws IOException {
    List<Integer> unknown =
        IntStream.range(0, keys.size())
            .filter(i -> sizes.get(i) == Headroom.UNKNOWN)
            .boxed()
            .toList();
    connection.sendAll(
        unknown.stream()
            .map(i -> List.of(Ascii.bytes("EVAL_RO"), DUMP_LENGTH, Ascii.bytes("1"), keys.get(i)))
            .toList());
    for (int i : unknown) {
      if (connection.read() instanceof Reply.Int(long size)) {
        sizes.set(i, size);
      } else {
        runsScripts = false;
      }
    }
  }

  /** Reads a string whose DUMP the node has no memory for, and refuses any other such value. */
  private void inPieces(byte[] key, long expiryMs, Headroom room) throws IOException {
    long step = room.batchBytes();
    if (!room.holds(step)
        || !(connection.call(List.of(Ascii.bytes("STRLEN"), key))
            instanceof Reply.Int(long length))) {
      throw new Refused(
          "%s has only %s free, so reading %s could evict keys. %s"
              .formatted(
                  node,
                  Units.size(room.freeBytes()),
                  Report.key(key),
                  Headroom.REMEDY
                      + (tellsUsage ? "" : ". Or allow MEMORY USAGE, which tells its size")));
    }
    if (length == 0 || expiryMs < RdbEntry.NONE) {
      return; // It has expired since its size was read.
    }
    beginEntry(key, RdbFormat.TYPE_STRING, expiryMs);
    head.length(length);
    writeHead();
    for (long at = 0; at < length; at += step) {
      connection.send(
          List.of(
              Ascii.bytes("GETRANGE"),
              key,
              Numbers.longBytes(at),
              Numbers.longBytes(at + step - 1)));
      byte[] piece = read(key).bytes();
      headroom();
      if (piece.length != Math.min(step, length - at)) {
        throw new IOException(Report.key(key) + " has changed or expired while it was read");
      }
      out.write(piece);
    }
  }

  private void beginEntry(byte[] key, int type, long expiryMs) {
    head.metadata(expiryMs, RdbEntry.NONE, (int) RdbEntry.NONE);
    head.octet(type);
    head.string(key, 0, key.length);
  }

  /** The name of the module type in a DUMP payload; empty for another value. */
  static String moduleOf(byte[] payload) {
    int typeOffset = DumpPayload.isProtected(payload, 0, payload.length) ? 1 : 0;
    return payload[typeOffset] == RdbFormat.TYPE_MODULE_2
        ? ModuleId.name(ByteBuffer.wrap(payload).getLong(typeOffset + 2))
        : "";
  }

  /** A key whose DUMP payload Vigil cannot read. */
  private record Undecoded(byte[] key, long expiryMs, int version, RdbException reason) {}

  private void batch(List<byte[]> keys, long[] expiries) throws IOException {
    connection.sendAll(keys.stream().map(key -> List.of(Ascii.bytes("DUMP"), key)).toList());
    List<byte[]> series = new ArrayList<>();
    List<Undecoded> undecoded = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      byte[] key = keys.get(i);
      if (read(key) instanceof Reply.Bulk(byte[] payload) && expiries[i] >= RdbEntry.NONE) {
        if (moduleOf(payload).equals("TSDB-TYPE")) {
          series.add(key);
        }
        try {
          DumpPayload.read(
              BuiltinTypes.ALL,
              payload,
              0,
              payload.length,
              () -> Long.MAX_VALUE,
              (type, value) -> ValueVisitor.SKIP);
          writeEntry(key, payload, expiries[i]);
        } catch (RdbException e) {
          undecoded.add(
              new Undecoded(key, expiries[i], DumpPayload.version(payload, 0, payload.length), e));
        }
      }
    }
    for (Undecoded each : undecoded) {
      byCommands(each);
    }
    for (byte[] key : series) {
      requireNoRules(key);
    }
  }

  private void writeEntry(byte[] key, byte[] payload, long expiryMs) throws IOException {
    version = Math.max(version, DumpPayload.version(payload, 0, payload.length));
    int typeOffset = DumpPayload.isProtected(payload, 0, payload.length) ? 1 : 0;
    head.raw(payload, 0, typeOffset);
    beginEntry(key, payload[typeOffset], expiryMs);
    writeHead();
    out.write(payload, typeOffset + 1, payload.length - typeOffset - 1 - FOOTER_BYTES);
  }

  private void byCommands(Undecoded value) throws IOException {
    connection.send(List.of(Ascii.bytes("TYPE"), value.key));
    String type = read(value.key).asText();
    if (type.equals("none")) {
      return; // It has expired since.
    }
    KeyByCommands.Server server =
        command -> {
          Reply reply = connection.call(command);
          headroom();
          return reply;
        };
    Optional<byte[]> payload = new KeyByCommands(server, value.key, value.version).payload(type);
    if (payload.isEmpty()) {
      // The remedy that follows the first sentence may be this very scan.
      String reason = value.reason.getMessage().split("\\. ", 2)[0];
      throw new Refused(
          "the key %s on %s %s. Ordinary commands cannot copy a value of the type '%s' either. Delete the key on the source"
              .formatted(Report.key(value.key), node, reason, type));
    }
    report.sayOnce(
        "Warning: Vigil does not know the encoding of some keys of the type '"
            + type
            + "', and reads them by ordinary commands. "
            + (type.equals("bitmap")
                ? "They become strings, which may take far more memory."
                : "State that only newer commands show is not copied."));
    writeEntry(value.key, payload.get(), value.expiryMs);
  }

  private void requireNoRules(byte[] key) throws IOException {
    connection.send(List.of(Ascii.bytes("TS.INFO"), key));
    List<Reply> fields = read(key).elements();
    for (int i = 0; i + 1 < fields.size(); i += 2) {
      if (fields.get(i).asText().equals("rules") && !fields.get(i + 1).elements().isEmpty()) {
        throw new Refused(
            "DUMP leaves out the compaction rules of " + Report.key(key) + ". Import RDB files");
      }
    }
  }

  private void writeHead() throws IOException {
    out.write(head.array(), 0, head.size());
    head.clear();
  }

  private Reply read(byte[] key) throws IOException {
    Reply reply = connection.read();
    if (reply instanceof Reply.Failure failure) {
      throw Refused.unlessPassing(node + " refuses to read " + Report.key(key), failure.text());
    }
    return reply;
  }

  private Reply call(String... command) throws IOException {
    return Refused.ifError(node + " refuses " + command[0], connection.call(command));
  }
}
