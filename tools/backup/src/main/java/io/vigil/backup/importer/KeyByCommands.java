package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.rdb.DumpPayload;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.ValueConverter;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a key by ordinary commands, and builds the payload that an older server's DUMP would give.
 * It is for values in an encoding that Vigil does not know, on a source without writers.
 */
final class KeyByCommands {
  static final int PAGE_ELEMENTS = 200;

  private static final int TYPE_LIST = 1;
  private static final int TYPE_SET = 2;
  private static final int TYPE_HASH = 4;
  private static final int TYPE_SORTED_SET = 5;
  private static final int TYPE_HASH_WITH_TTLS = 24;
  private static final long JSON_AS_TEXT = ModuleId.of("ReJSON-RL", 3);
  private static final long LONGEST_STRING = 512 << 20;
  private static final long NO_TTL = -1;

  /** Sends a command, and returns its reply even if that is an error. */
  interface Server {
    Reply call(List<byte[]> command) throws IOException;
  }

  private final Server server;
  private final byte[] key;
  private final RdbEncoder out = new RdbEncoder(false);
  private int version;

  /**
   * @param version that of the source's own payload, which decides how field TTLs are written
   */
  KeyByCommands(Server server, byte[] key, int version) {
    this.server = server;
    this.key = key;
    this.version = version;
  }

  /** Empty if no commands can read a value of this {@code TYPE}. */
  Optional<byte[]> payload(String type) throws IOException {
    switch (type) {
      case "string" -> string(call("GET", key).bytes());
      case "bitmap" -> string(bitmap());
      case "list" -> list();
      case "set" -> set();
      case "zset" -> sortedSet();
      case "hash" -> hash();
      case "stream" -> new StreamByCommands(this, key, out).write();
      case "ReJSON-RL" -> json();
      default -> {
        return Optional.empty();
      }
    }
    return Optional.of(DumpPayload.of(out, version));
  }

  private void string(byte[] value) {
    out.octet(RdbFormat.TYPE_STRING);
    write(value);
  }

  /** Redis refuses the string commands for a Roaring bitmap, STRLEN among them. */
  private byte[] bitmap() throws IOException {
    long inLastByte = Math.max(number("BITPOS", key, 0, -1, -1), number("BITPOS", key, 1, -1, -1));
    long length = Math.floorDiv(inLastByte, Byte.SIZE) + 1;
    if (length > LONGEST_STRING) {
      throw cannotCopy("is a bitmap that no string can hold");
    }
    ByteBuffer bits = ByteBuffer.allocate((int) Math.ceilDiv(length, Long.BYTES) * Long.BYTES);
    while (bits.hasRemaining()) {
      long nextOne = number("BITPOS", key, 1, bits.position());
      if (nextOne < 0) {
        break;
      }
      bits.position((int) (nextOne / Long.SIZE) * Long.BYTES);
      List<Object> command = new ArrayList<>(List.of("BITFIELD_RO", key));
      for (int i = 0; i < Math.min(PAGE_ELEMENTS, bits.remaining() / Long.BYTES); i++) {
        command.addAll(List.of("GET", "i64", "#" + (bits.position() / Long.BYTES + i)));
      }
      call(command.toArray()).elements().forEach(word -> bits.putLong(number(word)));
    }
    return Arrays.copyOf(bits.array(), (int) length);
  }

  private void list() throws IOException {
    List<Reply> elements = range("LRANGE");
    out.octet(TYPE_LIST);
    out.length(elements.size());
    elements.forEach(each -> write(each.bytes()));
  }

  private void sortedSet() throws IOException {
    List<Reply> pairs = range("ZRANGE", "WITHSCORES");
    out.octet(TYPE_SORTED_SET);
    out.length(pairs.size() / 2);
    for (int i = 0; i < pairs.size(); i += 2) {
      write(pairs.get(i).bytes());
      out.binaryDouble(Double.parseDouble(pairs.get(i + 1).asText().replace("inf", "Infinity")));
    }
  }

  private void set() throws IOException {
    List<Reply> members = List.copyOf(scan("SSCAN", 1).keySet());
    if (expiries("SPEXPIRETIME", "MEMBERS", members).stream().anyMatch(each -> each != NO_TTL)) {
      throw cannotCopy(
          "is a set whose members have TTLs, which Vigil lacks. SPERSIST removes them");
    }
    out.octet(TYPE_SET);
    out.length(members.size());
    members.forEach(each -> write(each.bytes()));
  }

  private void hash() throws IOException {
    Map<Reply, Reply> values = scan("HSCAN", 2);
    List<Reply> fields = List.copyOf(values.keySet());
    List<Long> expiries = expiries("HPEXPIRETIME", "FIELDS", fields);
    boolean hasTtls = expiries.stream().anyMatch(each -> each != NO_TTL);
    if (hasTtls) {
      version = Math.max(version, RdbFormat.FIELD_DEADLINES_VERSION);
    }
    RdbEncoder body = new RdbEncoder(false);
    int type = hasTtls ? TYPE_HASH_WITH_TTLS : TYPE_HASH;
    ValueConverter hash = BuiltinTypes.ALL.of(type, null).converter(body, type, version);
    try {
      for (int i = 0; i < fields.size(); i++) {
        if (expiries.get(i) != NO_TTL) {
          hash.integer(Math.max(1, expiries.get(i))); // -2 is a field that has just expired.
        }
        for (byte[] text : List.of(fields.get(i).bytes(), values.get(fields.get(i)).bytes())) {
          hash.element(text, 0, text.length);
        }
      }
    } catch (RdbException e) {
      throw cannotCopy("is an invalid hash: " + e.getMessage());
    }
    if (hash.dropped() != null) {
      throw cannotCopy("has a field TTL that is out of range");
    }
    out.octet(hash.rdbType);
    hash.header(out);
    out.raw(body.array(), 0, body.size());
  }

  private void json() throws IOException {
    out.octet(RdbFormat.TYPE_MODULE_2);
    out.length(JSON_AS_TEXT);
    out.length(ModuleValue.STRING);
    write(call("JSON.GET", key).bytes());
    out.length(ModuleValue.END);
  }

  /** All elements, by a command that takes two indexes. */
  private List<Reply> range(String name, String... options) throws IOException {
    List<Reply> all = new ArrayList<>();
    for (long from = 0; ; from += PAGE_ELEMENTS) {
      List<Object> command = new ArrayList<>(List.of(name, key, from, from + PAGE_ELEMENTS - 1));
      command.addAll(List.of(options));
      if (!all.addAll(call(command.toArray()).elements())) {
        return requireSome(all);
      }
    }
  }

  /** Maps the first of every {@code stride} elements to the last. A scan may repeat them. */
  private Map<Reply, Reply> scan(String name, int stride) throws IOException {
    Map<Reply, Reply> all = new LinkedHashMap<>();
    String cursor = "0";
    do {
      List<Reply> page = call(name, key, cursor, "COUNT", PAGE_ELEMENTS).elements();
      cursor = page.getFirst().asText();
      List<Reply> elements = page.get(1).elements();
      for (int i = 0; i < elements.size(); i += stride) {
        all.put(elements.get(i), elements.get(i + stride - 1));
      }
    } while (!cursor.equals("0"));
    requireSome(List.copyOf(all.keySet()));
    return all;
  }

  private List<Reply> requireSome(List<Reply> elements) throws IOException {
    if (elements.isEmpty()) {
      throw changed();
    }
    return elements;
  }

  /** Only a server that does not list the command is taken to have no such TTLs. */
  private List<Long> expiries(String name, String word, List<Reply> members) throws IOException {
    List<Long> all = new ArrayList<>();
    for (int from = 0; from < members.size(); from += PAGE_ELEMENTS) {
      List<Reply> page = members.subList(from, Math.min(members.size(), from + PAGE_ELEMENTS));
      List<Object> command = new ArrayList<>(List.of(name, key, word, page.size()));
      page.forEach(each -> command.add(each.bytes()));
      Reply reply = server.call(words(command.toArray()));
      if (reply.isError("ERR")
          && call("COMMAND", "INFO", name).elements().equals(List.of(Reply.NIL))) {
        return members.stream().map(each -> NO_TTL).toList();
      }
      checked(name, reply).elements().forEach(each -> all.add(number(each)));
    }
    return all;
  }

  private void write(byte[] text) {
    out.string(text, 0, text.length);
  }

  private long number(Object... command) throws IOException {
    return number(call(command));
  }

  static long number(Reply reply) {
    return Long.parseLong(reply.asText());
  }

  /** Each word is a {@code byte[]}, or stands for its text. */
  Reply call(Object... command) throws IOException {
    return checked(command[0], server.call(words(command)));
  }

  private Reply checked(Object name, Reply reply) throws IOException {
    if (reply instanceof Reply.Nil) {
      throw changed();
    }
    return Refused.ifError("the source refuses " + name + " for " + Report.key(key), reply);
  }

  private static List<byte[]> words(Object... command) {
    return Arrays.stream(command)
        .map(word -> word instanceof byte[] bytes ? bytes : word.toString().getBytes(ISO_8859_1))
        .toList();
  }

  private IOException changed() {
    return new IOException(Report.key(key) + " has changed or expired while it was read");
  }

  Refused cannotCopy(String reason) {
    return new Refused("the key " + Report.key(key) + " " + reason);
  }
}
