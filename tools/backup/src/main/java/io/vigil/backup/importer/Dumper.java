package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeySlot;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;

/** Writes a primary's image from the replies to DUMP, for which no replication is needed. */
final class Dumper {
  private static final int PAGE_KEYS = 200;
  private static final int FOOTER_BYTES = 10;

  /** Far more than a bucket holds. */
  private static final int RECENT_KEYS = 5000;

  private final RedisConnection connection;
  private final String node;
  private final OutputStream out;
  private final RdbEncoder head = new RdbEncoder(false);
  private int version = RdbFormat.WRITTEN_VERSION;

  private Dumper(RedisConnection connection, String node, OutputStream out) {
    this.connection = connection;
    this.node = node;
    this.out = out;
  }

  /** {@code names} is null for all data; otherwise only these keys are read. */
  static void dump(Side side, Image image, Set<ByteString> names, Report report)
      throws IOException {
    Address address = image.primary.address();
    RdbEncoder signature = new RdbEncoder(false);
    try (RedisConnection connection = side.connector.open(address);
        OutputStream out = image.output(report)) {
      Dumper dumper = new Dumper(connection, side.describe(address), out);
      dumper.write(image.primary.slots(), names);
      signature.signature(dumper.version);
    }
    try (OutputStream out = image.output(report)) {
      out.write(signature.array(), 0, signature.size());
    }
  }

  private void write(BitSet slots, Set<ByteString> names) throws IOException {
    out.write(new byte[RdbFormat.SIGNATURE_BYTES]); // The payloads tell the version.
    if (names == null) {
      definitions();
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
                .filter(key -> slots.get(KeySlot.of(key, 0, key.length)))
                .toList();
        for (int from = 0; from < own.size(); from += PAGE_KEYS) {
          values(own.subList(from, Math.min(own.size(), from + PAGE_KEYS)));
        }
      } else {
        scan();
      }
    }
    head.endWithoutChecksum();
    writeHead();
  }

  private void definitions() throws IOException {
    InfoFields memory = InfoFields.parse(call("INFO", "memory").utf8());
    if (!memory.is("number_of_libraries", "0")) {
      byte[] libraries = call("FUNCTION", "DUMP").bytes();
      out.write(libraries, 0, libraries.length - FOOTER_BYTES);
    }
    Reply indexes = connection.call("FT._LIST");
    boolean lacksSearch =
        indexes instanceof Reply.Failure failure && failure.text().contains("unknown command");
    if (!lacksSearch
        && !Refused.ifError(node + " refuses FT._LIST", indexes).elements().isEmpty()) {
      throw new Refused(
          node + " has search indexes, which --scan cannot read. Import its RDB files");
    }
  }

  /** When expiry shrinks the table, SCAN repeats keys of the bucket at its cursor. */
  private void scan() throws IOException {
    SequencedSet<ByteString> recent = new LinkedHashSet<>();
    String cursor = "0";
    do {
      List<Reply> page = call("SCAN", cursor, "COUNT", Integer.toString(PAGE_KEYS)).elements();
      cursor = page.getFirst().asText();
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

  private void values(List<byte[]> keys) throws IOException {
    List<List<byte[]>> commands = new ArrayList<>();
    for (byte[] key : keys) {
      commands.add(List.of(Ascii.bytes("DUMP"), key));
      commands.add(List.of(Ascii.bytes("PEXPIRETIME"), key));
    }
    connection.sendAll(commands);
    List<byte[]> series = new ArrayList<>();
    for (byte[] key : keys) {
      Reply value = read(key);
      long expiryMs = ((Reply.Int) read(key)).value();
      if (value instanceof Reply.Bulk(byte[] payload) && expiryMs >= RdbEntry.NONE) {
        String module =
            payload[0] == RdbFormat.TYPE_MODULE_2
                ? ModuleId.name(ByteBuffer.wrap(payload).getLong(2))
                : "";

        if (module.equals("TSDB-TYPE")) {
          series.add(key);
        }
        version = Math.max(version, payload[payload.length - FOOTER_BYTES]);
        head.metadata(expiryMs, RdbEntry.NONE, (int) RdbEntry.NONE);
        head.octet(payload[0]);
        head.string(key, 0, key.length);
        writeHead();
        out.write(payload, 1, payload.length - 1 - FOOTER_BYTES);
      }
    }
    for (byte[] key : series) {
      requireNoRules(key);
    }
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
