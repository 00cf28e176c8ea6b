package io.vigil.it.differential;

import io.vigil.it.differential.Grammar.Argument;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Makes random calls of a command from its grammar: mostly valid ones over a small key space, some
 * with a word too many, too few or wrong.
 *
 * <p>Words are chosen by what the grammar calls an argument. Deadlines are long past or far away,
 * waits are a moment, and what makes a value longer stays small, so that an answer depends on
 * nothing but the calls before it.
 */
final class CallGenerator {
  private static final List<String> INTEGERS =
      List.of(
          "0",
          "1",
          "2",
          "3",
          "5",
          "10",
          "-1",
          "-2",
          "-5",
          "100",
          "127",
          "128",
          "2147483647",
          "2147483648",
          "-2147483648",
          "-2147483649",
          "4294967295",
          "4294967296",
          "4611686018427387904",
          "9223372036854775807",
          "-9223372036854775808",
          "9223372036854775808",
          "1.5",
          "x",
          "",
          " 1",
          "+1",
          "01");
  private static final List<String> SMALL =
      List.of("0", "1", "2", "3", "5", "10", "-1", "-2", "-3");
  private static final List<String> OFFSETS =
      List.of("0", "1", "2", "7", "8", "63", "64", "100", "1000", "-1", "4294967296", "x");
  private static final List<String> DOUBLES =
      List.of(
          "0",
          "1",
          "-1",
          "2.5",
          "3.0000000000000004",
          "1e10",
          "-0",
          "1e-7",
          "17179869184.5",
          "inf",
          "-inf",
          "+inf",
          "nan",
          "1e400",
          "x",
          "",
          "0x10",
          "9007199254740993",
          "(1");
  private static final List<String> VALUES =
      List.of(
          "a",
          "b",
          "c",
          "d",
          "e",
          "1",
          "2",
          "3",
          "10",
          "-7",
          "3.14",
          "",
          "\0\1\377",
          "hello world",
          "9223372036854775806",
          "x".repeat(64),
          "y".repeat(65),
          "z".repeat(300),
          "foobar");
  private static final List<String> IDS =
      List.of(
          "1-1",
          "1-2",
          "2",
          "3-1",
          "3-*",
          "5-0",
          "7-7",
          "9-*",
          "10",
          "12-*",
          "0-1",
          "0-0",
          "-",
          "+",
          "$",
          ">",
          "(2",
          "(1-1",
          "1-18446744073709551615",
          "x",
          "99999999999999999999");
  private static final List<String> SCORES =
      List.of("-inf", "+inf", "(1", "1", "2.5", "(2.5", "0", "10", "nan", "x");
  private static final List<String> LEXICAL = List.of("-", "+", "[a", "(a", "[c", "(e", "[", "b");
  private static final List<String> DEGREES =
      List.of("13.361389", "38.115556", "15.087269", "37.502669", "0", "-0.1", "85.1", "181", "x");
  private static final List<String> FAR =
      List.of("100000", "1000000000", "0", "-1", "9223372036854775807", "9223372036854775", "x");
  private static final List<String> TIMES =
      List.of("33177117420", "33177117420000", "1", "0", "-1", "9223372036854775807", "x");

  private static final List<String> WAITS = List.of("1", "2", "-1", "x");
  private static final List<String> FOR_EVER = List.of("0", "0", "0", "-1");

  /** Pools by the name that the grammar gives an argument, for those whose type says too little. */
  private static final Map<String, List<String>> BY_NAME =
      Map.ofEntries(
          Map.entry("offset", OFFSETS),
          Map.entry("count", SMALL),
          Map.entry("bit", List.of("0", "1", "1", "0", "2", "x")),
          Map.entry("encoding", List.of("u8", "i8", "u1", "i16", "u63", "i64", "u64", "i65", "x")),
          Map.entry("seconds", FAR),
          Map.entry("milliseconds", FAR),
          Map.entry("ttl", FAR),
          Map.entry("timeout", List.of("0.001", "0.01", "-1", "x")),
          Map.entry("longitude", DEGREES),
          Map.entry("latitude", DEGREES),
          Map.entry("group", List.of("g", "h")),
          Map.entry("consumer", List.of("one", "two")),
          Map.entry("min-idle-time", List.of("0", "0", "-1", "x")),
          Map.entry("ms", List.of("0")),
          Map.entry("numkeys", List.of("1", "2", "2", "3", "0", "-1", "x")),
          Map.entry("index", SMALL),
          Map.entry("destination-db", List.of("0", "1", "2", "16", "x")),
          Map.entry("serialized-value", List.of("x", "", "\0\3abc\12\0\0\0\0\0\0\0\0\0")));

  private final Random random;
  private final boolean waitsForEver;

  /**
   * @param waitsForEver whether a command that waits does so until somebody else serves it
   */
  CallGenerator(Random random, boolean waitsForEver) {
    this.random = random;
    this.waitsForEver = waitsForEver;
  }

  /** A call of that command. */
  List<String> call(Grammar command) {
    List<String> words = new ArrayList<>(command.words());
    for (Argument argument : command.arguments()) {
      add(words, argument, command.group());
    }
    if (command.name().equals("xread")) {
      // The last entry since Redis 7.4, which a stock server of 7.0 does not know.
      words.replaceAll(word -> word.equals("+") ? "-" : word);
    }
    // A wrong word may be a wait of hours, or ask for as many random members as memory holds.
    boolean dangerous = mayWait(command.arguments()) || command.name().contains("rand");
    if (random.nextInt(12) == 0 && !dangerous) {
      spoil(words, command.words().size());
    }
    return words;
  }

  static boolean mayWait(List<Argument> arguments) {
    return arguments.stream()
        .anyMatch(
            argument ->
                argument.name().equals("timeout")
                    || "BLOCK".equals(argument.token())
                    || mayWait(argument.arguments()));
  }

  private void spoil(List<String> words, int nameWords) {
    int place = nameWords + random.nextInt(words.size() - nameWords + 1);
    switch (random.nextInt(4)) {
      case 0 -> words.subList(Math.min(place, words.size()), words.size()).clear();
      case 1 -> words.add(place, pick(VALUES));
      case 2 -> words.add(place, place > nameWords ? words.get(place - 1) : pick(INTEGERS));
      default -> {
        if (place < words.size()) {
          words.set(place, pick(INTEGERS));
        }
      }
    }
  }

  private void add(List<String> words, Argument argument, String group) {
    if (argument.flags().contains("optional") && random.nextInt(3) > 0) {
      return;
    }
    boolean each = argument.flags().contains("multiple_token");
    int times = argument.flags().contains("multiple") ? 1 + random.nextInt(3) : 1;
    if (argument.token() != null && !each) {
      words.add(argument.token());
    }
    for (int i = 0; i < times; i++) {
      if (argument.token() != null && each) {
        words.add(argument.token());
      }
      switch (argument.type()) {
        case "pure-token" -> {}
        case "oneof" -> add(words, pick(choices(argument)), group);
        case "block" -> addBlock(words, argument.arguments(), group);
        default -> words.add(word(argument, group));
      }
    }
  }

  /** A block that starts with the number of its fields or IDs usually gets the right number. */
  private void addBlock(List<String> words, List<Argument> parts, String group) {
    int start = words.size();
    parts.forEach(part -> add(words, part, group));
    if (List.of("numfields", "numids").contains(parts.getFirst().name()) && random.nextInt(8) > 0) {
      int width = Math.max(1, parts.getLast().arguments().size());
      words.set(start, Integer.toString((words.size() - start - 1) / width));
    }
  }

  /** But for IDs that the server makes, another one on each, and orders that Redis leaves open. */
  private static List<Argument> choices(Argument argument) {
    return argument.arguments().stream()
        .filter(one -> !"*".equals(one.token()) && !one.name().equals("bylex"))
        .toList();
  }

  private String word(Argument argument, String group) {
    boolean block = "BLOCK".equals(argument.token());
    if (waitsForEver && (block || argument.name().equals("timeout"))) {
      return pick(FOR_EVER);
    }
    List<String> pool = block ? WAITS : BY_NAME.get(argument.name());
    if (pool != null) {
      return pick(pool);
    }
    return switch (argument.type()) {
      case "key" -> key(group);
      case "integer" -> pick(random.nextInt(4) == 0 ? INTEGERS : SMALL);
      case "double" -> pick(DOUBLES);
      case "unix-time" -> pick(TIMES);
      case "pattern" -> pick(List.of("*", "?", "a*", "[a-c]", "string*", "w_*", "h_*->a", "#"));
      default -> text(argument.name(), group);
    };
  }

  /** Keys of one group hold its type more often than not. */
  private String key(String group) {
    String owner =
        random.nextInt(6) == 0 ? pick(List.of("string", "list", "hash", "other")) : group;
    if (waitsForEver && random.nextBoolean()) {
      // Who waits for several keys sees some of them become values of other types.
      owner = "any";
    }
    return owner + ":" + random.nextInt(3);
  }

  private String text(String name, String group) {
    if (group.equals("stream") && !name.equals("field") && !name.equals("value")) {
      return pick(IDS);
    }
    if (name.equals("min") || name.equals("max") || name.equals("start") || name.equals("stop")) {
      return pick(random.nextBoolean() ? SCORES : LEXICAL);
    }
    return pick(random.nextInt(8) == 0 ? INTEGERS : VALUES);
  }

  private <T> T pick(List<T> pool) {
    return pool.get(random.nextInt(pool.size()));
  }
}
