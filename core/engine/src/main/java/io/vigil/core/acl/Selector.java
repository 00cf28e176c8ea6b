package io.vigil.core.acl;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ChannelUse;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Denial;
import io.vigil.core.spec.KeyPositions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One set of permissions: commands, keys and channels that go together. A user has one of its own,
 * the root, and any number beside it; a command is allowed when one of them allows all of it.
 */
final class Selector {
  /** Commands have numbers below this; the last bit stands for those that are yet to come. */
  private static final int COMMAND_BITS = 1024;

  private static final int FUTURE = COMMAND_BITS - 1;
  private static final int OBJECT_BYTES = 1024;
  private static final int RULE_BYTES = 128;

  private boolean allCommands;
  private boolean allKeys;
  private boolean allChannels;
  private final BitSet commands;

  /** By number of command: the words 1 with which it is allowed although its bit is not set. */
  private final Map<Integer, List<String>> firstWords;

  private final List<KeyPattern> keys;
  private final List<ByteString> channels;
  private DatabaseRule databases = DatabaseRule.ALL;

  /** The command rules since the last {@code @all} that no later rule has replaced. */
  private final List<String> commandRules = new ArrayList<>();

  /** Nothing is allowed but, with {@code allChannels}, every channel. */
  Selector(boolean allChannels) {
    this.allChannels = allChannels;
    commands = new BitSet(COMMAND_BITS);
    firstWords = new TreeMap<>();
    keys = new ArrayList<>(2);
    channels = new ArrayList<>(2);
  }

  /** A copy that shares nothing that changes. */
  Selector(Selector other) {
    allCommands = other.allCommands;
    allKeys = other.allKeys;
    allChannels = other.allChannels;
    commands = (BitSet) other.commands.clone();
    firstWords = new TreeMap<>();
    other.firstWords.forEach((id, words) -> firstWords.put(id, new ArrayList<>(words)));
    keys = new ArrayList<>(other.keys);
    channels = new ArrayList<>(other.channels);
    databases = other.databases;
    commandRules.addAll(other.commandRules);
  }

  // ---- what it is

  long heapBytes() {
    return OBJECT_BYTES
        + (long) RULE_BYTES * (commandRules.size() + databases.indexes().size())
        + keys.stream().mapToLong(key -> RULE_BYTES + 3L * key.bytes().length).sum()
        + channels.stream().mapToLong(channel -> RULE_BYTES + 2L * channel.length()).sum()
        + firstWords.values().stream()
            .flatMap(List::stream)
            .mapToLong(word -> RULE_BYTES + 3L * word.length())
            .sum();
  }

  boolean allowsEverything() {
    return allCommands && allKeys && allChannels && databases.all();
  }

  /** True if this allows whatever {@code other} does. Patterns are compared only by their text. */
  boolean includes(Selector other) {
    return other.commands.stream().allMatch(commands::get)
        && (allCommands || firstWords.entrySet().containsAll(other.firstWords.entrySet()))
        && (allKeys || (!other.allKeys && other.keys.stream().allMatch(this::hasPattern)))
        && (allChannels || (!other.allChannels && channels.containsAll(other.channels)))
        && (databases.all() || databases.equals(other.databases));
  }

  private boolean hasPattern(KeyPattern wanted) {
    return keys.stream()
        .anyMatch(
            key ->
                key.pattern().equals(wanted.pattern()) && (wanted.rights() & ~key.rights()) == 0);
  }

  boolean allowsAllKeys() {
    return allKeys;
  }

  boolean allowsAllChannels() {
    return allChannels;
  }

  /** True after {@code +@all}, whatever was taken away since: commands to come are allowed. */
  boolean allowsFutureCommands() {
    return commands.get(FUTURE);
  }

  /** A copy of the bits of the commands allowed. */
  BitSet commandBits() {
    return (BitSet) commands.clone();
  }

  List<String> firstWords(Command command) {
    return firstWords.getOrDefault(command.id(), List.of());
  }

  DatabaseRule databases() {
    return databases;
  }

  void databases(DatabaseRule rule) {
    databases = rule;
  }

  List<String> commandRules() {
    return commandRules;
  }

  List<KeyPattern> keys() {
    return keys;
  }

  List<ByteString> channels() {
    return channels;
  }

  // ---- how it is changed

  void allowAllCommands() {
    allCommands = true;
    commands.set(0, COMMAND_BITS);
    commandRules.clear();
    firstWords.clear();
  }

  void denyAllCommands() {
    allCommands = false;
    commands.clear();
    commandRules.clear();
    firstWords.clear();
  }

  /** Records an applied rule such as {@code +get} in place of those that it overrides. */
  void remember(String rule) {
    String name = rule.substring(1);
    commandRules.removeIf(old -> old.substring(1).equals(name) || old.startsWith(name + "|", 1));
    commandRules.add(rule);
  }

  /** Allows or denies a command with its subcommands. */
  void command(Command command, boolean allow) {
    set(commands, command, allow);
    allCommands &= allow;
    firstWords.remove(command.id());
  }

  /** Allows or denies every command of {@code category}. */
  void category(CommandTable table, AclCategory category, boolean allow) {
    for (Command command : table.all()) {
      if (isIn(command, category)) {
        command(command, allow);
      }
    }
  }

  static boolean isIn(Command command, AclCategory category) {
    return (command.spec().categories() & category.mask()) != 0;
  }

  /** Sets or clears the bits of a command and its subcommands. */
  static void set(BitSet bits, Command command, boolean value) {
    bits.set(command.id(), value);
    for (Command sub : command.subcommands()) {
      bits.set(sub.id(), value);
    }
  }

  /** Allows {@code command} when its first word is {@code word}. */
  void firstWord(Command command, String word) {
    List<String> words = firstWords.computeIfAbsent(command.id(), unused -> new ArrayList<>(1));
    if (words.stream().noneMatch(word::equalsIgnoreCase)) {
      words.add(word);
    }
  }

  /** Allows every key, or none. */
  void allKeys(boolean allow) {
    allKeys = allow;
    keys.clear();
  }

  /** Allows keys, or grants more on a pattern that is there. */
  void key(KeyPattern added) {
    for (int i = 0; i < keys.size(); i++) {
      if (keys.get(i).pattern().equals(added.pattern())) {
        keys.set(i, new KeyPattern(added.pattern(), keys.get(i).rights() | added.rights()));
        return;
      }
    }
    keys.add(added);
  }

  /** Allows every channel, or none. */
  void allChannels(boolean allow) {
    allChannels = allow;
    channels.clear();
  }

  void channel(ByteString pattern) {
    if (!channels.contains(pattern)) {
      channels.add(pattern);
    }
  }

  // ---- what it allows

  /** Why this selector does not allow the command; {@code found} is the user's place for keys. */
  Denial check(Command command, Arguments words, int base, int database, FoundKeys found) {
    if (!allowsCommand(command, words, base)) {
      return Denial.OF_COMMAND;
    }
    Denial denial = databases.check(command, words, base, database);
    if (denial == null && !allKeys) {
      denial = checkKeys(found.of(command, words, base), words);
    }
    if (denial == null && !allChannels) {
      denial = checkChannels(command.spec().channels(), words, base);
    }
    return denial;
  }

  boolean allowsCommand(Command command) {
    return allCommands || commands.get(command.id()) || command.spec().has(CommandFlag.NO_AUTH);
  }

  private boolean allowsCommand(Command command, Arguments words, int base) {
    if (allowsCommand(command)) {
      return true;
    }
    if (words.count() - base < 2) {
      return false;
    }
    for (String word : firstWords(command)) {
      if (word.equalsIgnoreCase(words.text(base + 1))) {
        return true;
      }
    }
    return false;
  }

  private Denial checkKeys(KeyPositions positions, Arguments words) {
    for (int i = 0; i < positions.count(); i++) {
      int position = positions.position(i);
      if (!allowsKey(words, position, positions.flags(i))) {
        return new Denial(Denial.Kind.KEY, position);
      }
    }
    return null;
  }

  boolean allowsKey(Arguments words, int index, int keyFlags) {
    if (allKeys) {
      return true;
    }
    int wanted = KeyPattern.rightsFor(keyFlags);
    for (KeyPattern pattern : keys) {
      if (pattern.grants(wanted) && pattern.matches(words, index)) {
        return true;
      }
    }
    return false;
  }

  /** True when any key with the prefix may be used as {@code keyFlags} say. */
  boolean allowsEveryKey(String prefix, int keyFlags) {
    int wanted = KeyPattern.rightsFor(keyFlags);
    return allKeys || keys.stream().anyMatch(key -> key.grants(wanted) && key.covers(prefix));
  }

  private Denial checkChannels(ChannelUse use, Arguments words, int base) {
    if (use == ChannelUse.NONE) {
      return null;
    }
    int end = use.end(base, words.count());
    for (int i = base + 1; i < end; i++) {
      boolean pattern = use == ChannelUse.SUBSCRIBE_PATTERN;
      if (!allowsChannel(channels, ByteString.copyOf(words, i), pattern)) {
        return new Denial(Denial.Kind.CHANNEL, i);
      }
    }
    return null;
  }

  /**
   * True when {@code name} matches one of {@code allowed}; a pattern of a subscriber has to be one
   * of them, letter for letter.
   */
  static boolean allowsChannel(List<ByteString> allowed, ByteString name, boolean pattern) {
    for (ByteString each : allowed) {
      if (pattern ? each.equals(name) : Glob.matches(each.array(), name.array())) {
        return true;
      }
    }
    return false;
  }
}
