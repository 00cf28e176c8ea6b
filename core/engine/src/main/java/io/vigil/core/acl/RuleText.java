package io.vigil.core.acl;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Quote;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Users as rules that would make them again. For version 7, commands are described anew: from all
 * or none, category by category as long as one fits more commands than it misses, then the commands
 * that are still wrong one by one.
 *
 * <p>Redis 7.0 does the same, and goes by the same rule for which category comes next, since
 * clients see the text; the order of single commands, random there, is that of the declarations
 * here.
 */
final class RuleText {
  private final CommandTable table;
  private final Supplier<RedisVersion> version;

  RuleText(CommandTable table, Supplier<RedisVersion> version) {
    this.table = table;
    this.version = version;
  }

  RedisVersion version() {
    return version.get();
  }

  /** All rules of a user, without its name. */
  String user(User user) {
    return describe(user, user.flags(version()));
  }

  /** The same whatever version is reported, with the flags and command rules as they were given. */
  String portable(User user) {
    return new RuleText(table, () -> RedisVersion.V8).describe(user, user.flags(RedisVersion.V7));
  }

  private String describe(User user, List<String> flags) {
    List<String> words = new ArrayList<>(flags);
    user.passwords().forEach(hash -> words.add("#" + hash));
    for (Selector selector : user.selectors()) {
      String text = selector(selector);
      words.add(selector == user.root() ? text : parenthesized(text));
    }
    return String.join(" ", words);
  }

  /** Inside parentheses, quotes and a closing parenthesis have a meaning of their own. */
  private static String parenthesized(String rules) {
    return Arrays.stream(rules.split(" "))
        .map(
            rule ->
                rule.endsWith(")") || rule.contains("\"") || rule.contains("'")
                    ? Quote.of(rule)
                    : rule)
        .collect(Collectors.joining(" ", "(", ")"));
  }

  private String selector(Selector selector) {
    List<String> words = new ArrayList<>();
    String keys = keys(selector);
    if (!keys.isEmpty()) {
      words.add(keys);
    }
    if (!selector.allowsAllChannels()) {
      words.add("resetchannels");
    }
    String channels = channels(selector);
    if (!channels.isEmpty()) {
      words.add(channels);
    }
    if (!selector.databases().all()) { // Redis does not read alldbs.
      words.add(selector.databases().text());
    }
    words.add(commands(selector));
    return String.join(" ", words);
  }

  /** The rules about keys, with blanks between. */
  String keys(Selector selector) {
    return selector.allowsAllKeys()
        ? "~*"
        : String.join(" ", selector.keys().stream().map(KeyPattern::rule).toList());
  }

  /** The rules about channels, with blanks between. */
  String channels(Selector selector) {
    return selector.allowsAllChannels()
        ? "&*"
        : String.join(" ", selector.channels().stream().map(RuleText::channel).toList());
  }

  private static String channel(ByteString pattern) {
    return "&" + pattern;
  }

  /** The rules about commands, with blanks between. */
  String commands(Selector selector) {
    if (version().showsAclRulesAsGiven()) {
      return asGiven(selector);
    }
    List<String> summary = new Description(selector).words();
    selector.commandRules().stream()
        .filter(rule -> AbsentCommands.isDenial(table, rule))
        .forEach(summary::add);
    return String.join(" ", summary);
  }

  private static String asGiven(Selector selector) {
    List<String> rules = new ArrayList<>(selector.commandRules());
    rules.add(0, selector.allowsFutureCommands() ? "+@all" : "-@all");
    return String.join(" ", rules);
  }

  /** The description of one selector's commands, as far as it has come. */
  private final class Description {
    private final Selector selector;
    private final BitSet wanted;

    /** True when it starts with nothing and adds. */
    private final boolean adds;

    private final List<String> words = new ArrayList<>();

    /** What the words so far allow. */
    private final BitSet said = new BitSet();

    /** The wanted bits, without what chosen categories account for. */
    private final BitSet left;

    Description(Selector selector) {
      this.selector = selector;
      this.wanted = selector.commandBits();
      this.left = selector.commandBits();
      this.adds = !selector.allowsFutureCommands();
    }

    List<String> words() {
      words.add(adds ? "-@all" : "+@all");
      said.set(0, table.all().size(), !adds);
      Set<AclCategory> open = EnumSet.allOf(AclCategory.class);
      for (AclCategory best = best(open); best != null; best = best(open)) {
        words.add((adds ? "+@" : "-@") + best.wireName());
        set(said, best, adds);
        set(left, best, !adds);
        open.remove(best);
      }
      for (Command command : table.all()) {
        if (command.parent() == null) {
          single(command);
          command.subcommands().forEach(this::single);
        }
      }
      return words;
    }

    /** The category that fits best: fewest misses, then most hits; null when none fits. */
    private AclCategory best(Set<AclCategory> open) {
      AclCategory best = null;
      int fewestMisses = Integer.MAX_VALUE;
      int mostHits = 0;
      for (AclCategory category : open) {
        int allowed = 0;
        int denied = 0;
        for (Command command : table.all()) {
          if (Selector.isIn(command, category)) {
            boolean isAllowed = left.get(command.id());
            allowed += isAllowed ? 1 : 0;
            denied += isAllowed ? 0 : 1;
          }
        }
        int misses = adds ? denied : allowed;
        int hits = adds ? allowed : denied;
        boolean better = misses < fewestMisses || misses == fewestMisses && hits > mostHits;
        if (hits > misses && better) {
          best = category;
          fewestMisses = misses;
          mostHits = hits;
        }
      }
      return best;
    }

    private void set(BitSet bits, AclCategory category, boolean value) {
      for (Command command : table.all()) {
        if (Selector.isIn(command, category)) {
          Selector.set(bits, command, value);
        }
      }
    }

    /** Corrects what the categories say of one command. */
    private void single(Command command) {
      boolean allowed = wanted.get(command.id());
      if (allowed != said.get(command.id())) {
        words.add((allowed ? "+" : "-") + command.fullName());
        Selector.set(said, command, allowed);
      }
      if (!allowed) {
        for (String first : selector.firstWords(command)) {
          words.add("+" + command.fullName() + "|" + first);
        }
      }
    }
  }
}
