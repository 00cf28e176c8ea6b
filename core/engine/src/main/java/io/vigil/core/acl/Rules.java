package io.vigil.core.acl;

import io.vigil.core.acl.RuleException.Problem;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.SplitArguments;
import io.vigil.core.env.Log;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * The language of rules, a word each, as ACL SETUSER, files and configuration have them:
 *
 * <pre>
 *   on off                        the user may log in or not
 *   >password <password           a password more or less; #hash !hash the same by its SHA-256
 *   nopass resetpass              no password is needed; none is right
 *   +command -command             with subcommands, +container|subcommand, +command|first-word
 *   +@category -@category +@all   also allcommands, nocommands
 *   ~pattern %R~pattern %W~pattern  keys to use, read, write; allkeys resetkeys
 *   &pattern                      channels; allchannels resetchannels
 *   (rule rule ...)               another selector; clearselectors drops all of them
 *   reset                         as the user was when it was made
 * </pre>
 *
 * <p>Commands are known by the names they were declared with, whatever they were renamed to. Where
 * Redis compares C strings, a word here ends at its first NUL too.
 */
final class Rules {
  private final CommandTable table;
  private final BooleanSupplier allChannelsByDefault;
  private final Log log;

  /** {@code allChannelsByDefault} is {@code acl-pubsub-default}. */
  Rules(CommandTable table, BooleanSupplier allChannelsByDefault, Log log) {
    this.table = table;
    this.allChannelsByDefault = allChannelsByDefault;
    this.log = log;
  }

  /** A user to whom no rule has been applied. */
  User newUser(String name) {
    return new User(name, allChannelsByDefault.getAsBoolean(), table);
  }

  /** The default user as it is when nobody says anything of it. */
  User newDefaultUser() {
    User user = newUser(Users.DEFAULT);
    user.root().allowAllCommands();
    user.root().allKeys(true);
    user.root().allChannels(true);
    user.enabled(true);
    user.noPasswords(true);
    return user;
  }

  /** True for a name or pattern with a blank or NUL in it, which no file could hold. */
  static boolean hasBlanks(String text) {
    return text.chars().anyMatch(c -> c == 0 || SplitArguments.isSpace(c));
  }

  /**
   * Joins the words of selectors that were sent as several: {@code (~a} {@code +get)} is one rule.
   *
   * @return null when a parenthesis is not closed; {@code unclosed} then holds the word it is in
   */
  static List<String> joinSelectors(List<String> words, StringBuilder unclosed) {
    return joinSelectors(words, unclosed, false);
  }

  /**
   * Unless {@code strict}, a selector that is still open when the next one begins is dropped, as in
   * Redis 7.0. Files are read that way, so that those that have loaded before still do.
   */
  static List<String> joinSelectors(List<String> words, StringBuilder unclosed, boolean strict) {
    List<String> joined = new ArrayList<>(words.size());
    StringBuilder selector = null;
    String opening = null;
    for (String word : words) {
      if (word.startsWith("(") && !word.endsWith(")") && (selector == null || !strict)) {
        selector = new StringBuilder(word);
        opening = word;
      } else if (selector != null) {
        selector.append(' ').append(Ascii.untilNul(word));
        if (word.endsWith(")")) {
          joined.add(selector.toString());
          selector = null;
        }
      } else {
        joined.add(word);
      }
    }
    if (selector != null) {
      unclosed.append(opening);
      return null;
    }
    return joined;
  }

  /** Applies one rule, an empty one being none. */
  void apply(User user, String rule) throws RuleException {
    if (rule.isEmpty()) {
      return;
    }
    switch (Ascii.untilNul(rule).toLowerCase(Locale.ROOT)) {
      case "on" -> user.enabled(true);
      case "off" -> user.enabled(false);
      case "skip-sanitize-payload" -> user.sanitizing(User.Sanitizing.SKIP);
      case "sanitize-payload" -> user.sanitizing(User.Sanitizing.CHECK);
      case "nopass" -> user.noPasswords(true);
      case "resetpass" -> user.noPasswords(false);
      case "clearselectors" -> user.clearSelectors();
      case "reset" -> reset(user);
      default -> applyOther(user, rule);
    }
  }

  private void applyOther(User user, String rule) throws RuleException {
    switch (rule.charAt(0)) {
      case '>' -> user.addPassword(Passwords.hash(rule.substring(1)));
      case '#' -> user.addPassword(hashOf(rule));
      case '<' -> remove(user, Passwords.hash(rule.substring(1)));
      case '!' -> remove(user, hashOf(rule));
      case '(' -> {
        if (rule.endsWith(")")) {
          user.addSelector(selector(rule.substring(1, rule.length() - 1)));
        } else {
          apply(user.root(), rule);
        }
      }
      default -> apply(user.root(), rule);
    }
  }

  private void reset(User user) {
    user.noPasswords(false);
    user.enabled(false);
    user.sanitizing(User.Sanitizing.CHECK);
    user.clearSelectors();
    user.root().allKeys(false);
    user.root().allChannels(allChannelsByDefault.getAsBoolean());
    user.root().denyAllCommands();
    user.root().databases(DatabaseRule.ALL);
  }

  private static String hashOf(String rule) throws RuleException {
    String hash = rule.substring(1);
    if (!Passwords.isHash(hash)) {
      throw new RuleException(Problem.BAD_HASH);
    }
    return hash;
  }

  private static void remove(User user, String hash) throws RuleException {
    if (!user.removePassword(hash)) {
      throw new RuleException(Problem.NO_SUCH_PASSWORD);
    }
  }

  /** A selector of rules with blanks between; rules whose quotes do not fit are none. */
  private Selector selector(String rules) throws RuleException {
    Selector selector = new Selector(allChannelsByDefault.getAsBoolean());
    List<String> words = SplitArguments.of(rules);
    if (words != null) {
      for (String word : words) {
        apply(selector, word);
      }
    }
    return selector;
  }

  private void apply(Selector selector, String rule) throws RuleException {
    switch (Ascii.untilNul(rule).toLowerCase(Locale.ROOT)) {
      case "allkeys", "~*" -> selector.allKeys(true);
      case "alldbs" -> selector.databases(DatabaseRule.ALL);
      case "resetdbs" -> selector.databases(DatabaseRule.NONE);
      case "resetkeys" -> selector.allKeys(false);
      case "allchannels", "&*" -> selector.allChannels(true);
      case "resetchannels" -> selector.allChannels(false);
      case "allcommands", "+@all" -> selector.allowAllCommands();
      case "nocommands", "-@all" -> selector.denyAllCommands();
      default -> applyOther(selector, rule);
    }
  }

  private void applyOther(Selector selector, String rule) throws RuleException {
    if (rule.regionMatches(true, 0, DatabaseRule.PREFIX, 0, DatabaseRule.PREFIX.length())) {
      selector.databases(DatabaseRule.parse(rule));
      return;
    }
    if (AbsentCommands.isDenial(table, rule)) {
      selector.remember(rule.toLowerCase(Locale.ROOT));
      return;
    }
    char mark = rule.isEmpty() ? 0 : rule.charAt(0);
    boolean category = rule.length() > 1 && rule.charAt(1) == '@';
    switch (mark) {
      case '~', '%' -> addKeys(selector, rule);
      case '&' -> addChannels(selector, rule);
      case '+', '-' -> {
        String name = Ascii.untilNul(rule).substring(category ? 2 : 1);
        if (category) {
          applyCategory(selector, name, mark == '+');
        } else if (mark == '+') {
          allow(selector, name);
        } else {
          selector.command(command(name), false);
        }
        selector.remember(Ascii.untilNul(rule).toLowerCase(Locale.ROOT));
      }
      default -> throw new RuleException(Problem.SYNTAX);
    }
  }

  private void applyCategory(Selector selector, String name, boolean allow) throws RuleException {
    AclCategory category = AclCategory.named(name);
    if (category == null) {
      throw new RuleException(Problem.UNKNOWN_COMMAND);
    }
    selector.category(table, category, allow);
  }

  private Command command(String name) throws RuleException {
    Command command = table.declared(name);
    if (command == null) {
      throw new RuleException(Problem.UNKNOWN_COMMAND);
    }
    return command;
  }

  /** {@code get}, {@code config|get}, or of old {@code select|0}: a command and its first word. */
  private void allow(Selector selector, String name) throws RuleException {
    int bar = name.lastIndexOf('|');
    if (bar < 0) {
      selector.command(command(name), true);
      return;
    }
    Command container = command(name.substring(0, bar));
    if (container.parent() != null) {
      throw new RuleException(Problem.FIRST_WORD_OF_SUBCOMMAND);
    }
    if (bar + 1 == name.length() || !container.isContainer() && hasBlanks(name)) {
      throw new RuleException(Problem.SYNTAX);
    }
    if (container.isContainer()) {
      selector.command(command(name), true);
      return;
    }
    log.warning(
        "Deprecation warning: Allowing a first arg of an otherwise blocked command is a misuse of"
            + " ACL and may get disabled in the future (offender: +"
            + name
            + ")");
    selector.firstWord(container, name.substring(bar + 1));
  }

  private static void addKeys(Selector selector, String rule) throws RuleException {
    if (selector.allowsAllKeys()) {
      throw new RuleException(Problem.KEY_AFTER_ALL);
    }
    int rights = KeyPattern.BOTH;
    int at = 1;
    if (rule.charAt(0) == '%') {
      rights = 0;
      while (at < rule.length() && rule.charAt(at) != '~') {
        int right = right(rule.charAt(at++));
        if (right == 0 || (rights & right) != 0) {
          throw new RuleException(Problem.SYNTAX);
        }
        rights |= right;
      }
      at++;
    }
    String pattern = rule.substring(Math.min(at, rule.length()));
    if (rights == 0 || hasBlanks(pattern)) {
      throw new RuleException(Problem.SYNTAX);
    }
    selector.key(new KeyPattern(pattern, rights));
  }

  private static int right(char letter) {
    return switch (letter) {
      case 'r', 'R' -> KeyPattern.READ;
      case 'w', 'W' -> KeyPattern.WRITE;
      default -> 0;
    };
  }

  private static void addChannels(Selector selector, String rule) throws RuleException {
    if (selector.allowsAllChannels()) {
      throw new RuleException(Problem.CHANNEL_AFTER_ALL);
    }
    if (hasBlanks(rule.substring(1))) {
      throw new RuleException(Problem.SYNTAX);
    }
    selector.channel(ByteString.of(rule.substring(1)));
  }
}
