package io.vigil.cli;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code --bigkeys} and {@code --memkeys}: the biggest key of each type, by the number of its
 * elements or by its memory.
 */
final class BigKeys extends KeySurvey {
  /** What has been seen of the keys of one type. */
  private static final class Type {
    final String name;

    /** The command that counts the elements; null for a type of a module. */
    final String counting;

    final String unit;
    long keys;
    long size;
    long biggestSize;
    String biggestKey;

    Type(String name, String counting, String unit) {
      this.name = name;
      this.counting = counting;
      this.unit = unit;
    }
  }

  private final boolean byMemory;
  private final Map<String, Type> types = new LinkedHashMap<>();
  private long typesAsked;
  private long lengthOfKeys;

  BigKeys(
      CliOptions options,
      RedisConnection connection,
      OutputStream out,
      PrintStream err,
      Interrupts interrupts) {
    super(options, connection, out, err, interrupts);
    byMemory = options.mode == CliOptions.Mode.MEMORY_OF_KEYS;
    add("list", "LLEN", "items");
    add("hash", "HLEN", "fields");
    add("string", "STRLEN", "bytes");
    add("stream", "XLEN", "entries");
    add("set", "SCARD", "members");
    add("zset", "ZCARD", "members");
  }

  private Type add(String name, String counting, String unit) {
    Type type = new Type(name, counting, byMemory ? "bytes" : unit);
    types.put(name, type);
    return type;
  }

  @Override
  String aim() {
    return "biggest";
  }

  @Override
  void look(List<byte[]> keys) throws IOException {
    List<Type> typeOfEach = typesOf(keys);
    long[] sizes = sizesOf(keys, typeOfEach);
    for (int i = 0; i < sizes.length; i++) {
      if (typeOfEach.get(i) != null) {
        add(keys.get(i), typeOfEach.get(i), sizes[i]);
      }
    }
  }

  /** The type of each key, null for one that is gone. */
  private List<Type> typesOf(List<byte[]> keys) {
    List<List<byte[]>> questions = new ArrayList<>(keys.size());
    for (byte[] key : keys) {
      questions.add(List.of(Ascii.bytes("TYPE"), key));
    }
    send(questions);
    List<Type> typeOfEach = new ArrayList<>(keys.size());
    for (byte[] key : keys) {
      typeOfEach.add(type(text(key)));
    }
    return typeOfEach;
  }

  private Type type(String key) {
    String name =
        switch (answer("type", key)) {
          case Reply.Simple status -> status.utf8();
          case Reply.Failure failure ->
              throw new CliExit(1, "TYPE returned an error: " + failure.utf8());
          default -> throw new CliExit(1, "Invalid reply type for TYPE on key '" + key + "'!");
        };
    typesAsked++;
    Type type = types.get(name);
    return type != null || name.equals("none") ? type : add(name, null, "?");
  }

  private long[] sizesOf(List<byte[]> keys, List<Type> typeOfEach) {
    List<List<byte[]>> questions = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      if (hasSize(typeOfEach.get(i))) {
        questions.add(sizeQuestion(keys.get(i), typeOfEach.get(i)));
      }
    }
    send(questions);
    long[] sizes = new long[keys.size()];
    for (int i = 0; i < sizes.length; i++) {
      if (hasSize(typeOfEach.get(i))) {
        sizes[i] = size(keys.get(i), typeOfEach.get(i));
      }
    }
    return sizes;
  }

  private boolean hasSize(Type type) {
    return type != null && (byMemory || type.counting != null);
  }

  private List<byte[]> sizeQuestion(byte[] key, Type type) {
    if (!byMemory) {
      return List.of(Ascii.bytes(type.counting), key);
    }
    List<byte[]> question = new ArrayList<>(5);
    question.add(Ascii.bytes("MEMORY"));
    question.add(Ascii.bytes("USAGE"));
    question.add(key);
    if (options.memorySamples != 0) {
      question.add(Ascii.bytes("SAMPLES"));
      question.add(Ascii.bytes(Integer.toUnsignedString(options.memorySamples)));
    }
    return question;
  }

  private long size(byte[] key, Type type) {
    if (answer("size", text(key)) instanceof Reply.Int size) {
      return size.value();
    }
    String command = byMemory ? "MEMORY USAGE" : type.counting;
    warn("Warning:  " + command + " on '", key, "' failed (may have changed type)\n");
    return 0;
  }

  private void add(byte[] key, Type type, long size) throws IOException {
    type.keys++;
    type.size += size;
    lengthOfKeys += key.length;
    if (size > type.biggestSize) {
      type.biggestSize = size;
      type.biggestKey = quoted(key);
      String name = type.name + " ".repeat(Math.max(0, 6 - type.name.length()));
      printProgress("Biggest " + name + " found so far '" + type.biggestKey + "' with ");
      print(size + " " + type.unit + "\n");
    }
    countSampled();
  }

  @Override
  void sumUp() throws IOException {
    String length = average(lengthOfKeys, sampled());
    print("Total key length in bytes is " + lengthOfKeys + " (avg len " + length + ")\n\n");
    List<Type> shown = inOrder();
    for (Type type : shown) {
      if (type.biggestKey != null) {
        String name = " ".repeat(Math.max(0, 6 - type.name.length())) + type.name;
        print("Biggest " + name + " found '" + type.biggestKey + "' has ");
        print(type.biggestSize + " " + type.unit + "\n");
      }
    }
    print("\n");
    for (Type type : shown) {
      String part = sampled() == 0 ? "00.00" : percentage(type.keys, sampled());
      print(type.keys + " " + type.name + "s with " + type.size + " " + type.unit);
      print(" (" + part + "% of keys, avg size " + average(type.size, type.keys) + ")\n");
    }
  }

  /**
   * The types as redis-cli shows them: as they lie in a hash table that takes the first two
   * questions for a type to come to rest.
   */
  private List<Type> inOrder() {
    List<Type> order = new ArrayList<>(types.values());
    if (typesAsked == 0) {
      Collections.swap(order, 0, 1);
    } else if (typesAsked == 1) {
      order.addFirst(order.remove(2));
    }
    return order;
  }

  private static String average(long sum, long count) {
    return Numbers.fixed(count == 0 ? 0 : (double) sum / count, 2);
  }

  private static String text(byte[] key) {
    return new String(key, StandardCharsets.UTF_8);
  }
}
