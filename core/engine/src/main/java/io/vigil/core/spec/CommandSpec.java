package io.vigil.core.spec;

import io.vigil.core.base.Arguments;
import io.vigil.core.keyspace.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Everything there is to say about one command, said once, right above its handler. COMMAND and its
 * subcommands, access control categories, key routing and the generated documentation read it from
 * here.
 *
 * <pre>{@code
 * static final CommandSpec GET =
 *     command("get").group(STRING).since("1.0.0").arity(2).flags(READONLY, FAST)
 *         .categories(AclCategory.STRING)
 *         .keys(key(1).ro().access())
 *         .arguments(keyArg("key"))
 *         .summary("Returns the string at a key.").complexity("O(1)")
 *         .handler(StringCommands::get);
 * }</pre>
 *
 * <p>Immutable and shared by all nodes; what differs per node stands in {@link Command}.
 */
public final class CommandSpec {
  private final String name;
  private final CommandGroup group;
  private final BundledModule module;
  private final String since;
  private final int arity;
  private final long flags;
  private final long categories;
  private final List<KeySpec> keys;
  private final KeySpec.KeyFinder keyFinder;
  private final KeySpec.KeyFinder actualKeys;
  private final Growth growth;
  private final int growingKey;
  private final KeyRange keyRange;
  private final ChannelUse channels;
  private final Routing routing;
  private final boolean namesKeys;
  private final FlagFinder flagFinder;
  private final List<ArgumentSpec> arguments;
  private final List<String> tips;
  private final List<Change> history;
  private final List<CommandSpec> subcommands;
  private final String summary;
  private final String complexity;
  private final String deprecatedSince;
  private final String replacedBy;
  private final boolean systemCommand;
  private final Audit audit;
  private final Handler<CommandContext> handler;

  /** A line of a command's history. */
  public record Change(String version, String text) {}

  /** Finds the flags by which a command is judged where they follow from its words. */
  @FunctionalInterface
  public interface FlagFinder {
    /** {@code declared} or, if the words say more, what they say. */
    long flags(Arguments arguments, long declared);
  }

  /** Estimates what a command stores beyond its arguments, which are not validated yet. */
  @FunctionalInterface
  public interface Growth {
    /** {@code longestString} is {@code proto-max-bulk-len}. Must not throw or change anything. */
    long bytes(Command command, Arguments arguments, Database database, long longestString);
  }

  private CommandSpec(Builder builder) {
    module = builder.module;
    actualKeys = builder.actualKeys;
    growth = builder.growth;
    growingKey = builder.growingKey;
    name = builder.name;
    group = builder.group;
    since = builder.since;
    arity = builder.arity;
    keys = List.copyOf(builder.keys);
    keyRange = KeyRange.of(keys);
    flags = builder.flags | (keyRange.movable() ? CommandFlag.MOVABLEKEYS.mask() : 0);
    categories = builder.categories | impliedCategories(builder.flags, builder.categories);
    keyFinder = builder.keyFinder;
    channels = builder.channels;
    namesKeys =
        keyFinder != null
            || actualKeys != null
            || keys.stream().anyMatch(key -> !key.has(KeyFlag.NOT_KEY));
    routing =
        builder.routing == null && namesKeys && hasOneKey() ? Routing.ONE_SLOT : builder.routing;
    flagFinder = builder.flagFinder;
    arguments = List.copyOf(builder.arguments);
    tips = List.copyOf(builder.tips);
    history = List.copyOf(builder.history);
    subcommands = List.copyOf(builder.subcommands);
    summary = builder.summary;
    complexity = builder.complexity;
    deprecatedSince = builder.deprecatedSince;
    replacedBy = builder.replacedBy;
    systemCommand = builder.systemCommand;
    audit = builder.audit;
    handler = builder.handler;
  }

  private CommandSpec(
      CommandSpec original,
      FlagFinder flagFinder,
      List<CommandSpec> subcommands,
      Handler<CommandContext> handler) {
    name = original.name;
    group = original.group;
    module = original.module;
    since = original.since;
    arity = original.arity;
    flags = original.flags;
    categories = original.categories;
    keys = original.keys;
    keyFinder = original.keyFinder;
    actualKeys = original.actualKeys;
    growth = original.growth;
    growingKey = original.growingKey;
    keyRange = original.keyRange;
    channels = original.channels;
    routing = original.routing;
    namesKeys = original.namesKeys;
    this.flagFinder = flagFinder;
    arguments = original.arguments;
    tips = original.tips;
    history = original.history;
    this.subcommands = subcommands;
    summary = original.summary;
    complexity = original.complexity;
    deprecatedSince = original.deprecatedSince;
    replacedBy = original.replacedBy;
    systemCommand = original.systemCommand;
    audit = original.audit;
    this.handler = handler;
  }

  public CommandSpec withHandler(Handler<CommandContext> body) {
    return new CommandSpec(this, flagFinder, subcommands, body);
  }

  public CommandSpec withFlagFinder(FlagFinder finder) {
    return new CommandSpec(this, finder, subcommands, handler);
  }

  public CommandSpec withSubcommands(UnaryOperator<CommandSpec> change) {
    return new CommandSpec(this, flagFinder, subcommands.stream().map(change).toList(), handler);
  }

  /** Starts the declaration of the command (or subcommand) {@code name}, in lower case. */
  public static Builder command(String name) {
    return new Builder(name);
  }

  private static long impliedCategories(long flags, long given) {
    long categories = 0;
    if (has(flags, CommandFlag.WRITE)) {
      categories |= AclCategory.WRITE.mask();
    }
    if (has(flags, CommandFlag.READONLY) && (given & AclCategory.SCRIPTING.mask()) == 0) {
      categories |= AclCategory.READ.mask();
    }
    if (has(flags, CommandFlag.ADMIN)) {
      categories |= AclCategory.ADMIN.mask() | AclCategory.DANGEROUS.mask();
    }
    if (has(flags, CommandFlag.PUBSUB)) {
      categories |= AclCategory.PUBSUB.mask();
    }
    if (has(flags, CommandFlag.BLOCKING)) {
      categories |= AclCategory.BLOCKING.mask();
    }
    if (has(flags, CommandFlag.MODULE)) {
      return categories; // Redis gives a module's command @fast only if asked, and never @slow.
    }
    boolean fast = has(flags, CommandFlag.FAST) || (given & AclCategory.FAST.mask()) != 0;
    return categories | (fast ? AclCategory.FAST : AclCategory.SLOW).mask();
  }

  /** True when {@code flags} contains {@code flag}. */
  public static boolean has(long flags, CommandFlag flag) {
    return (flags & flag.mask()) != 0;
  }

  /** Name in lower case; of a subcommand, its own word only. */
  public String name() {
    return name;
  }

  public CommandGroup group() {
    return group;
  }

  /** The module that has the command in Redis, or null. */
  public BundledModule module() {
    return module;
  }

  /** Null unless the command uses keys that it does not declare. */
  public KeySpec.KeyFinder actualKeys() {
    return actualKeys;
  }

  /** Null if the command stores no more than its arguments. */
  public Growth growth() {
    return growth;
  }

  /** The index of the key to which {@link #growth} applies. */
  public int growingKey() {
    return growingKey;
  }

  /** Redis version that brought the command. */
  public String since() {
    return since;
  }

  /** Number of words, the command's name (and subcommand's) included; negative for "at least". */
  public int arity() {
    return arity;
  }

  /** Set of {@link CommandFlag} masks. */
  public long flags() {
    return flags;
  }

  public boolean has(CommandFlag flag) {
    return has(flags, flag);
  }

  /** The flags by which the command is judged when called with these words. */
  public long flagsOf(Arguments words) {
    return flagFinder == null ? flags : flagFinder.flags(words, flags);
  }

  /** Set of {@link AclCategory} masks, implied ones included. */
  public long categories() {
    return categories;
  }

  public List<KeySpec> keys() {
    return keys;
  }

  /** The command's own way to find its keys, or null when the key specifications say it all. */
  public KeySpec.KeyFinder keyFinder() {
    return keyFinder;
  }

  /** True when some words of the command may be keys. */
  public boolean namesKeys() {
    return namesKeys;
  }

  /** True when the only key is at {@code keyRange().first()}, whatever the arguments. */
  public boolean hasOneKey() {
    return keyRange.isOneKey() && actualKeys == null && Math.abs(arity) > keyRange.first();
  }

  /** Null for a subcommand that has its container's; see {@link Command#routing}. */
  public Routing routing() {
    return routing;
  }

  /** Which words are channels. */
  public ChannelUse channels() {
    return channels;
  }

  /** First key, last key and step as old clients know them. */
  public KeyRange keyRange() {
    return keyRange;
  }

  public List<ArgumentSpec> arguments() {
    return arguments;
  }

  public List<String> tips() {
    return tips;
  }

  public List<Change> history() {
    return history;
  }

  public List<CommandSpec> subcommands() {
    return subcommands;
  }

  public String summary() {
    return summary;
  }

  public String complexity() {
    return complexity;
  }

  public String deprecatedSince() {
    return deprecatedSince;
  }

  public String replacedBy() {
    return replacedBy;
  }

  /** True for commands that only other parts of the system use. */
  public boolean isSystemCommand() {
    return systemCommand;
  }

  /** As declared, or else as its flags and categories imply. */
  public Audit audit() {
    return audit == null ? Audit.impliedBy(this) : audit;
  }

  /** The body; null for a container that has only subcommands. */
  public Handler<CommandContext> handler() {
    return handler;
  }

  @Override
  public String toString() {
    return name;
  }

  /** Collects a declaration; {@link #handler} or {@link #container} ends it. */
  public static final class Builder {
    private final String name;
    private CommandGroup group = CommandGroup.GENERIC;
    private String since = "1.0.0";
    private int arity;
    private long flags;
    private long categories;
    private final List<KeySpec> keys = new ArrayList<>();
    private KeySpec.KeyFinder keyFinder;
    private KeySpec.KeyFinder actualKeys;
    private BundledModule module;
    private Growth growth;
    private int growingKey;
    private ChannelUse channels = ChannelUse.NONE;
    private Routing routing;
    private FlagFinder flagFinder;
    private final List<ArgumentSpec> arguments = new ArrayList<>();
    private final List<String> tips = new ArrayList<>();
    private final List<Change> history = new ArrayList<>();
    private final List<CommandSpec> subcommands = new ArrayList<>();
    private String summary;
    private String complexity;
    private String deprecatedSince;
    private String replacedBy;
    private boolean systemCommand;
    private Audit audit;
    private Handler<CommandContext> handler;

    private Builder(String name) {
      this.name = name;
    }

    public Builder group(CommandGroup value) {
      group = value;
      return this;
    }

    /** Marks a command that Redis has in a module; sets its group and the flag. */
    public Builder module(BundledModule value) {
      module = value;
      return group(CommandGroup.MODULE).flags(CommandFlag.MODULE);
    }

    /**
     * Finds all keys of a command whose declaration in Redis omits some. COMMAND reports the
     * declaration; access control, routing and tracking use these.
     */
    public Builder actualKeys(KeySpec.KeyFinder finder) {
      actualKeys = finder;
      return this;
    }

    /**
     * Declares that the key at index {@code key} may grow by more than the arguments. A transaction
     * reserves that before its first write, because it cannot be undone or evict halfway.
     */
    public Builder growth(int key, Growth estimate) {
      growingKey = key;
      growth = estimate;
      return this;
    }

    public Builder since(String version) {
      since = version;
      return this;
    }

    /** Number of words with the name (for a subcommand, both words); negative for "at least". */
    public Builder arity(int value) {
      arity = value;
      return this;
    }

    public Builder flags(CommandFlag... values) {
      for (CommandFlag flag : values) {
        flags |= flag.mask();
      }
      return this;
    }

    /** Categories beyond those that follow from the flags. */
    public Builder categories(AclCategory... values) {
      for (AclCategory category : values) {
        categories |= category.mask();
      }
      return this;
    }

    public Builder keys(KeySpec... specs) {
      keys.addAll(Arrays.asList(specs));
      return this;
    }

    /**
     * Finds the keys where the specifications cannot say it all, or where their flags vary with the
     * arguments.
     */
    public Builder keyFinder(KeySpec.KeyFinder finder) {
      keyFinder = finder;
      return this;
    }

    /** Required, except with exactly one key or in a container that has a routing. */
    public Builder routing(Routing value) {
      routing = value;
      return this;
    }

    /** Says which words are channels. */
    public Builder channels(ChannelUse use) {
      channels = use;
      return this;
    }

    /** Finds the flags that count, where they follow from the words: those of a script. */
    public Builder flagFinder(FlagFinder finder) {
      flagFinder = finder;
      return flags(CommandFlag.RUNS_SCRIPT);
    }

    public Builder arguments(ArgumentSpec... specs) {
      arguments.addAll(Arrays.asList(specs));
      return this;
    }

    public Builder tips(String... values) {
      tips.addAll(Arrays.asList(values));
      return this;
    }

    public Builder history(String version, String text) {
      history.add(new Change(version, text));
      return this;
    }

    public Builder summary(String text) {
      summary = text;
      return this;
    }

    public Builder complexity(String text) {
      complexity = text;
      return this;
    }

    /** Deprecated; {@code use} names what replaces it, as COMMAND DOCS says it. */
    public Builder deprecated(String version, String use) {
      deprecatedSince = version;
      replacedBy = use;
      return this;
    }

    public Builder systemCommand() {
      systemCommand = true;
      return this;
    }

    /** Needed where the flags imply the wrong one, or an argument may be secret or user data. */
    public Builder audit(Audit value) {
      audit = value;
      return this;
    }

    /** The subcommands of a container that has a body of its own; end with {@link #handler}. */
    public Builder subcommands(CommandSpec... specs) {
      subcommands.addAll(Arrays.asList(specs));
      return this;
    }

    /** Ends the declaration of a command that has only subcommands. */
    public CommandSpec container(CommandSpec... specs) {
      subcommands.addAll(Arrays.asList(specs));
      return new CommandSpec(this);
    }

    /**
     * Ends the declaration. The table that runs the command must give contexts of the type the
     * handler takes.
     */
    @SuppressWarnings("unchecked")
    public <C extends CommandContext> CommandSpec handler(Handler<C> body) {
      handler = (Handler<CommandContext>) (Handler<?>) body;
      return new CommandSpec(this);
    }
  }
}
