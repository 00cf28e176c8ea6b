package io.vigil.core.spec;

import io.vigil.core.base.Arguments;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A command as it stands in one node's table: its declaration, and its number there, by which
 * statistics are kept.
 */
public final class Command {
  private static final long CHANGES_DATA =
      CommandFlag.WRITE.mask()
          | CommandFlag.MAY_REPLICATE.mask()
          | CommandFlag.RUNS_SCRIPT.mask()
          | CommandFlag.RUNS_QUEUE.mask();

  private final CommandSpec spec;
  private final Routing routing;
  private final Command parent;
  private final int id;
  private final String fullName;
  private final List<Command> subcommands = new ArrayList<>();

  Command(CommandSpec spec, Command parent, int id) {
    this.spec = spec;
    this.parent = parent;
    this.id = id;
    this.routing = spec.routing() == null && parent != null ? parent.routing : spec.routing();
    this.fullName = parent == null ? spec.name() : parent.fullName + "|" + spec.name();
  }

  void addSubcommand(Command command) {
    subcommands.add(command);
  }

  public CommandSpec spec() {
    return spec;
  }

  /** Its own, or else its container's. Only a Sentinel has commands without one. */
  public Routing routing() {
    return routing;
  }

  /** As its routing declares, or else as its flags show. */
  public Routing.Effect effect() {
    boolean changesData = (spec.flags() & CHANGES_DATA) != 0 && !spec.has(CommandFlag.READONLY);
    return changesData && routing.effect() == Routing.Effect.NONE
        ? Routing.Effect.RECORDED
        : routing.effect();
  }

  /** The container, or null. */
  public Command parent() {
    return parent;
  }

  /** Number in this table, from 0 on without gaps. */
  public int id() {
    return id;
  }

  /** The error for a wrong number of arguments. Redis names vector set commands in upper case. */
  public String arityError() {
    String shown =
        spec.module() == BundledModule.VECTORSET ? fullName.toUpperCase(Locale.ROOT) : fullName;
    return CommandError.wrongArity(shown).text();
  }

  /** Name in lower case, of a subcommand as {@code config|get}. */
  public String fullName() {
    return fullName;
  }

  public List<Command> subcommands() {
    return subcommands;
  }

  public boolean isContainer() {
    return !subcommands.isEmpty();
  }

  /** The subcommand named by argument {@code index}, or null. */
  public Command subcommand(Arguments arguments, int index) {
    for (Command command : subcommands) {
      if (CommandTable.matches(command.nameBytes, arguments, index)) {
        return command;
      }
    }
    return null;
  }

  final byte[] nameBytes() {
    return nameBytes;
  }

  private byte[] nameBytes = new byte[0];

  void name(String name) {
    nameBytes = name.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** True when a command of {@code words} words satisfies the declared arity. */
  public boolean acceptsCount(int words) {
    int arity = spec.arity();
    return arity >= 0 ? words == arity : words >= -arity;
  }

  /**
   * Finds the keys of {@code arguments}, whose command stands at {@code base}; false when they do
   * not fit the declaration. {@code result} is cleared first.
   */
  public boolean findKeys(Arguments arguments, int base, KeyPositions result) {
    if (spec.actualKeys() == null) {
      return findDeclaredKeys(arguments, base, result);
    }
    result.clear();
    return acceptsCount(arguments.count() - base) && spec.actualKeys().find(arguments, base, result)
        || findDeclaredKeys(arguments, base, result);
  }

  /** As {@link #findKeys}, without the keys that only {@link CommandSpec#actualKeys} knows. */
  public boolean findDeclaredKeys(Arguments arguments, int base, KeyPositions result) {
    result.clear();
    boolean variable = false;
    for (KeySpec key : spec.keys()) {
      variable |= key.has(KeyFlag.VARIABLE_FLAGS);
    }
    if (!variable && findBySpecs(arguments, base, result)) {
      return true;
    }
    result.clear();
    if (spec.keyFinder() != null) {
      return findByFinder(arguments, base, result);
    }
    return variable && findBySpecs(arguments, base, result);
  }

  /** A finder may count on the words that the arity asks for. */
  private boolean findByFinder(Arguments arguments, int base, KeyPositions result) {
    return acceptsCount(arguments.count() - base) && spec.keyFinder().find(arguments, base, result);
  }

  /**
   * Finds the words that say which node of a cluster the command belongs to: its keys, or the shard
   * channels that are placed as if they were. Else as {@link #findJudgedKeys}.
   */
  public boolean findPlacedKeys(Arguments arguments, int base, KeyPositions result) {
    if (spec.namesKeys()) {
      findJudgedKeys(arguments, base, result);
      return result.count() > 0;
    }
    result.clear();
    for (KeySpec channel : spec.keys()) {
      if (!channel.collect(arguments, base, result)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Finds the keys by which access control judges. A finder comes first: it reads the words as the
   * handler does, where a declared keyword may be the value of an option. Otherwise as {@link
   * #findKeys}, but a range without any key in it does not hide the others: PFMERGE without a
   * source makes its target nevertheless. None where a count of keys is wrong: the handler refuses
   * that.
   */
  public void findJudgedKeys(Arguments arguments, int base, KeyPositions result) {
    result.clear();
    if (spec.keyFinder() != null && findByFinder(arguments, base, result)
        || findKeys(arguments, base, result)) {
      return;
    }
    result.clear();
    for (KeySpec key : spec.keys()) {
      if (key.has(KeyFlag.NOT_KEY)) {
        continue;
      }
      if (!key.collect(arguments, base, result) && key.find() != KeySpec.Find.RANGE) {
        result.clear();
        return;
      }
    }
  }

  private boolean findBySpecs(Arguments arguments, int base, KeyPositions result) {
    for (KeySpec key : spec.keys()) {
      if (key.has(KeyFlag.NOT_KEY)) {
        continue;
      }
      if (!key.collect(arguments, base, result) || key.has(KeyFlag.INCOMPLETE)) {
        result.clear();
        return false;
      }
    }
    return true;
  }
}
