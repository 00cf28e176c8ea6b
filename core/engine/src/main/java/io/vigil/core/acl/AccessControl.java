package io.vigil.core.acl;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Quote;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigFile;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigLoader.UserLine;
import io.vigil.core.config.LineHints;
import io.vigil.core.config.Settings;
import io.vigil.core.config.ShownLines;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.session.ClientLine;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Denial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Who may do what on one node.
 *
 * <pre>
 *   words of ACL SETUSER, `user` lines, the ACL file
 *                  |  Rules
 *                  v
 *   Users --- name ---> User ---> selectors: commands (bits by number), keys, channels
 *                        ^   \
 *       Session.identity +    +--> RuleText: ACL LIST, files, CONFIG REWRITE
 * </pre>
 *
 * <p>A session holds its user, so a check is one flag for who may do everything, and a look at bits
 * and patterns for others. Rules are tried on a copy: a user changes as a whole or not at all.
 * Passwords are kept as hashes only.
 */
public final class AccessControl {
  private final Env env;
  private final Settings settings;
  private final Rules rules;
  private final RuleText text;
  private final Users users;
  private final AclLog log;
  private final AuditLog audit;
  private final PortableUsers portable;
  private boolean loaded;
  private boolean fileDefinesDefaultUser;
  private OpenCommands open = (session, command, words) -> false;

  private OtherPasswords otherPasswords = (session, name, password) -> false;
  private Consumer<Session> onLogin = session -> {};

  /** Logins that belong to no user, and make a client the default user. */
  @FunctionalInterface
  public interface OtherPasswords {
    boolean logIn(Session session, String name, String password);
  }

  /** Commands that a client may send before it has logged in. */
  @FunctionalInterface
  public interface OpenCommands {
    boolean includes(Session session, Command command, Arguments words);
  }

  /** One per node; {@code table} may still be empty. */
  public AccessControl(Env env, Settings settings, CommandTable table, Sessions sessions) {
    this.env = env;
    this.settings = settings;
    this.rules = new Rules(table, () -> settings.aclPubsubDefault.is("allchannels"), env.log());
    this.text = new RuleText(table, settings::redisVersion);
    this.log =
        new AclLog(
            () ->
                Math.min(
                    settings.aclLogMaxLen.get(),
                    sessions.budget().logBytes() / (3 * AclLog.MOST_CHARACTERS)));
    this.audit = new AuditLog(env);
    User initial = rules.newUser(Users.DEFAULT);
    initial.become(rules.newDefaultUser());
    this.users = new Users(sessions, initial);
    this.portable = new PortableUsers(rules, text, users, this::withRequiredPassword, env.log());
    sessions.defaultIdentity(initial);
    applyRequiredPassword();
  }

  // ---- users

  /** The user of that name, or null. */
  public User user(String name) {
    return users.named(name);
  }

  /** Stands for a user of whom this node has yet to learn. */
  public User withoutRights(String name) {
    return rules.newUser(name);
  }

  /** All users, by name. */
  public Collection<User> users() {
    return users.all();
  }

  /** The user that clients are until they say otherwise. */
  public User defaultUser() {
    return users.defaultUser();
  }

  /** The text of a user as files and ACL LIST have it: {@code user name rules}. */
  public String line(User user) {
    return "user " + user.name() + " " + user.description(text);
  }

  /** What a user's selectors allow, in rules; the user's own comes first. */
  public List<Permissions> permissions(User user) {
    return user.selectors().stream()
        .map(
            each ->
                new Permissions(
                    text.commands(each),
                    text.keys(each),
                    text.channels(each),
                    each.databases().all() ? null : each.databases().text()))
        .toList();
  }

  /** Rules of one selector, with blanks between; {@code databases} is null if all are allowed. */
  public record Permissions(String commands, String keys, String channels, String databases) {}

  /**
   * Makes or changes a user; {@code self} asks for it. Returns what is wrong, and then nothing has
   * changed, or null.
   */
  public String setUser(String name, List<String> words, Session self) {
    if (Rules.hasBlanks(name)) {
      return "Usernames can't contain spaces or null characters";
    }
    StringBuilder unclosed = new StringBuilder();
    List<String> joined = joinSelectors(words, unclosed);
    if (joined == null) {
      return "Unmatched parenthesis in acl selector starting at '"
          + Ascii.untilNul(unclosed.toString())
          + "'.";
    }
    User user = users.named(name);
    User changed = user == null ? rules.newUser(name) : user.copy();
    for (String rule : joined) {
      try {
        rules.apply(changed, rule);
      } catch (RuleException e) {
        return "Error in ACL SETUSER modifier '" + Ascii.untilNul(rule) + "': " + e.getMessage();
      }
    }
    MemoryBudget budget = users.budget();
    long growth = changed.heapBytes() - (user == null ? 0 : user.heapBytes());
    if (self != null
        && growth > 0
        && (!self.memory().admitsState(users.heapBytes(), growth, 4, !self.inTransaction())
            || growth > budget.freeBytes())) {
      return "The ACL users do not fit in their quarter of vigil_memory_budget";
    }
    users.set(changed.copy(), self);
    return null;
  }

  /** These rules without those that fail, or add a selector twice, if they are applied again. */
  public List<String> withoutRepeats(String name, List<String> words) {
    List<String> joined = joinSelectors(words, new StringBuilder());
    if (joined == null || users.named(name) == null) {
      return words;
    }
    User changed = users.named(name).copy();
    List<String> needed = new ArrayList<>();
    for (String rule : joined) {
      try {
        rules.apply(changed, rule);
        List<Permissions> all = permissions(changed);
        int last = all.size() - 1;
        if (!rule.startsWith("(") || !all.subList(1, last).contains(all.get(last))) {
          needed.add(rule);
        }
      } catch (RuleException e) {
        if (!e.isRepeat()) {
          needed.add(rule);
        }
      }
    }
    return needed;
  }

  private List<String> joinSelectors(List<String> words, StringBuilder unclosed) {
    return Rules.joinSelectors(words, unclosed, settings.redisVersion().validatesStrictly());
  }

  /** Removes users and closes their clients, {@code self} after its reply; returns how many. */
  public int deleteUsers(List<String> names, Session self) {
    int deleted = 0;
    for (String name : names) {
      deleted += users.remove(name, self) ? 1 : 0;
    }
    return deleted;
  }

  /** Gives the default user the password that {@code requirepass} says, or none. */
  public void applyRequiredPassword() {
    String password = settings.requirePass.get();
    portable.requirePassword(password.isEmpty() ? "" : Passwords.hash(password));
  }

  /**
   * No file cancels {@code requirepass}. CONFIG REWRITE and ACL SAVE write {@code nopass} unasked,
   * so that rule is often older than the password.
   */
  private User withRequiredPassword(User user) {
    if (!user.name().equals(Users.DEFAULT)
        || !user.hasNoPassword()
        || !settings.requirePass.isSet()) {
      return user;
    }
    User closed = user.copy();
    closed.noPasswords(false);
    closed.addPassword(Passwords.hash(settings.requirePass.get()));
    return closed;
  }

  /** True once the ACL file has had a line for the default user in this run. */
  public boolean fileDefinesDefaultUser() {
    return fileDefinesDefaultUser;
  }

  /** The default user with which a server starts if no line defines it. */
  public String rulesOfUndefinedDefaultUser() {
    return portable.rulesOf(withRequiredPassword(rules.newDefaultUser()));
  }

  /** A file that has never mentioned the default user leaves it as it is. */
  private User defaultUserAfter(AclFile file) {
    User defined = file.user(Users.DEFAULT);
    if (defined == null && !fileDefinesDefaultUser) {
      return defaultUser().copy();
    }
    return withRequiredPassword(defined == null ? rules.newDefaultUser() : defined);
  }

  public PortableUsers portable() {
    return portable;
  }

  /** What {@link #setUser} would leave of a user, without changing it; null if nothing. */
  public User preview(String name, List<String> words) {
    User user = users.named(name);
    List<String> joined = joinSelectors(words, new StringBuilder());
    if (joined == null) {
      return user;
    }
    User changed = user == null ? rules.newUser(name) : user.copy();
    try {
      for (String rule : joined) {
        rules.apply(changed, rule);
      }
      return changed;
    } catch (RuleException refused) {
      return user;
    }
  }

  /**
   * Passes the name and portable rules of each user that {@link #loadFile} would set, and changes
   * nothing. Returns what is wrong with the file, or null.
   */
  public String previewFile(BiConsumer<String, String> each) {
    AclFile file = new AclFile(rules, settings.aclFile.get());
    String problem = read(file);
    if (problem == null) {
      file.users().forEach(user -> each.accept(user.name(), portable().rulesOf(user)));
      if (fileDefinesDefaultUser || file.user(Users.DEFAULT) != null) {
        each.accept(Users.DEFAULT, portable().rulesOf(defaultUserAfter(file)));
      }
    }
    return problem;
  }

  // ---- questions

  /**
   * Makes the client of {@code session} the user {@code name} if the password is right; otherwise
   * it stays who it is, and the log keeps that {@code command} tried.
   */
  public boolean authenticate(Session session, String name, String password, String command) {
    if (logsInOtherwise(session, name, password)) {
      return true;
    }
    User user = users.named(name);
    // Nobody's password takes as long to refuse: time does not tell who is a user.
    boolean accepted =
        user != null ? user.accepts(password) : Passwords.contains(List.of(), password);
    if (accepted) {
      session.authenticated(user);
      onLogin.accept(session);
    } else {
      denyLogin(session, name, command);
    }
    return accepted;
  }

  /** As {@link #authenticate}, but only by {@link OtherPasswords}, and a failure is not logged. */
  public boolean logsInOtherwise(Session session, String name, String password) {
    boolean accepted = otherPasswords.logIn(session, name, password);
    if (accepted) {
      session.authenticated(defaultUser());
    }
    return accepted;
  }

  public void alsoAccept(OtherPasswords passwords) {
    otherPasswords = passwords;
  }

  /** Sets who is told when a client has logged in as a user. */
  public void onLogin(Consumer<Session> listener) {
    onLogin = listener;
  }

  /** True unless a client can work without logging in. */
  public boolean needsPassword() {
    return !defaultUser().hasNoPassword() || !defaultUser().isEnabled();
  }

  /** Logs a failed login. */
  public void denyLogin(Session session, String name, String command) {
    AclLog.Context context =
        session.inTransaction() ? AclLog.Context.MULTI : AclLog.Context.TOPLEVEL;
    record("auth", context, command, name, session);
    auditFailedLogin(name, AuditLog.Place.of(session.connection()));
  }

  /** A name that no user has is hidden, because it may be a password in the wrong place. */
  public void auditFailedLogin(String name, AuditLog.Place place) {
    audit.failedLogin(users.named(name) == null ? Log.REDACTED : name, place);
  }

  public AuditLog audit() {
    return audit;
  }

  /**
   * Why the user of {@code session} may not run {@code command} with {@code words}, or null; a
   * denial is kept in the log.
   */
  public Denial judge(
      Session session, int database, Command command, Arguments words, AclLog.Context context) {
    if (session.identity().isUnrestricted()) {
      return null;
    }
    Denial denial = session.identity().check(command, words, 0, database);
    if (denial != null) {
      String object =
          denial.position() == 0
              ? denial.commandName(command)
              : words.text(denial.position(), AclLog.MOST_CHARACTERS);
      record(denial.kind().wireName(), context, object, session.identity().name(), session);
    }
    return denial;
  }

  public void openWithoutPassword(OpenCommands commands) {
    open = commands;
  }

  /**
   * True if the client must log in before this command. An open command runs as the default user,
   * which must be on.
   */
  public boolean demandsLogin(Session session, Command command, Arguments words) {
    return session.needsAuthentication()
        && !(defaultUser().isEnabled() && open.includes(session, command, words));
  }

  private void record(
      String reason, AclLog.Context context, String object, String user, Session session) {
    String client = ClientLine.of(session, env.clock().monotonicMs());
    long nowMs = env.clock().wallMs();
    log.add(new AclLog.Entry(reason, context, object, user, client, nowMs));
  }

  /** What was denied lately. */
  public AclLog log() {
    return log;
  }

  // ---- files

  /** True when users are kept in a file of their own. */
  public boolean hasFile() {
    return settings.aclFile.isSet();
  }

  /**
   * Makes the users of the configuration or of the ACL file; to be called once, with the command
   * table complete and before any client is served.
   */
  public void loadAtStart() throws ConfigError {
    loaded = true;
    List<UserLine> lines = settings.userLines;
    if (hasFile() && !lines.isEmpty()) {
      throw new ConfigError(
          "Configuring Redis with users defined in redis.conf and at the same setting an ACL file"
              + " path is invalid. This setup is very likely to lead to configuration errors and"
              + " security holes, please define either an ACL file or declare users directly in"
              + " your redis.conf, but not both.");
    }
    loadConfigured(lines);
    if (hasFile()) {
      String errors = loadFile(null);
      if (errors != null) {
        throw new ConfigError("Aborting Redis startup because of ACL errors: " + errors);
      }
    }
  }

  /** Calls {@link #loadAtStart} unless the process has, to report its errors itself. */
  public void ensureLoaded() {
    if (!loaded) {
      try {
        loadAtStart();
      } catch (ConfigError e) {
        throw new IllegalStateException(e.getMessage(), e);
      }
    }
  }

  private void loadConfigured(List<UserLine> lines) throws ConfigError {
    Set<String> names = new HashSet<>();
    for (UserLine line : lines) {
      String name = line.words().get(0);
      if (!names.add(name)) {
        throw wrong(line, name, RuleException.Problem.DUPLICATE_USER.text);
      }
      if (Rules.hasBlanks(name)) {
        throw new ConfigError("Spaces not allowed in ACL usernames");
      }
      users.set(withRequiredPassword(configured(line, name)), null);
    }
  }

  private User configured(UserLine line, String name) throws ConfigError {
    StringBuilder unclosed = new StringBuilder();
    List<String> words = line.words();
    List<String> joined = Rules.joinSelectors(words.subList(1, words.size()), unclosed);
    if (joined == null) {
      throw wrong(line, unclosed.toString(), "Unmatched parenthesis in acl selector");
    }
    User user = rules.newUser(name);
    if (name.equals(Users.DEFAULT)) {
      applyReset(user);
    }
    for (String rule : joined) {
      try {
        rules.apply(user, rule);
      } catch (RuleException e) {
        if (e.mayBePassword(rule) && LineHints.of(line.place().line()) == null) {
          String why = e.getMessage() + ". " + RuleException.PASSWORD_HINT;
          throw wrong(line, ShownLines.REDACTED, why);
        }
        throw wrong(line, e.mayBePassword(rule) ? ShownLines.REDACTED : rule, e.getMessage());
      }
    }
    if (!user.isEnabled()) {
      env.log()
          .notice(
              "The user '"
                  + name
                  + "' is disabled (there is no 'on' modifier in the user description). Make sure"
                  + " this is not a configuration error.");
    }
    return user.copy();
  }

  /** Redis takes the default user of a configuration as the initial one after {@code reset}. */
  private void applyReset(User user) {
    try {
      rules.apply(user, "reset");
    } catch (RuleException e) {
      throw new IllegalStateException("reset fits every user", e);
    }
  }

  private static ConfigError wrong(UserLine line, String rule, String why) {
    return ConfigLoader.fatal(
        line.place(), "Error in user declaration '" + ShownLines.ofRule(rule) + "': " + why);
  }

  /**
   * Replaces all users by those of the ACL file; {@code self} asks for it, or null. Returns what is
   * wrong with the file, and then nothing has changed, or null.
   */
  public String loadFile(Session self) {
    AclFile file = new AclFile(rules, settings.aclFile.get());
    String problem = read(file);
    if (problem == null) {
      User next = defaultUserAfter(file);
      fileDefinesDefaultUser |= file.user(Users.DEFAULT) != null;
      users.replaceAll(file.users(), next, self);
    }
    return problem;
  }

  /** Returns why the file cannot be loaded, or null. */
  private String read(AclFile file) {
    String errors = file.read(env.disk());
    if (errors != null) {
      return errors;
    }
    User next = defaultUserAfter(file);
    boolean defined = file.user(Users.DEFAULT) != null;
    boolean closed = !defaultUser().hasNoPassword() || !defaultUser().isEnabled();
    boolean opens = closed && next.hasNoPassword() && next.isEnabled();
    if (opens && !defined) {
      return settings.aclFile.get()
          + " no longer has a line for the default user, who would need no password. Add that"
          + " line, with nopass if you mean it. No user has been changed.";
    }
    return null;
  }

  /** Writes all users into the ACL file; the new file is on the disk when this returns. */
  public void saveFile() throws IOException {
    StringBuilder lines = new StringBuilder();
    users.all().forEach(user -> lines.append(line(user)).append('\n'));
    AclFile.write(env.disk(), settings.aclFile.get(), lines.toString(), env.clock().wallMs());
    fileDefinesDefaultUser = true;
  }

  /** The {@code user} lines that belong into a configuration file: none beside an ACL file. */
  public List<String> configurationLines() {
    return hasFile() ? List.of() : users.all().stream().map(user -> quoted(line(user))).toList();
  }

  /** In a configuration file quotes mean something, other than in ACL LIST and the ACL file. */
  private static String quoted(String line) {
    return Arrays.stream(line.split(" ")).map(Quote::ifNeeded).collect(Collectors.joining(" "));
  }

  /** Writes the users into a configuration file that is being rewritten. */
  public void rewrite(ConfigFile file) {
    configurationLines().forEach(line -> file.put("user", line, true));
    file.processed("user");
  }
}
