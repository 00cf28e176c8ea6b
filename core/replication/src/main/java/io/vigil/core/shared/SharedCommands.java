package io.vigil.core.shared;

import io.vigil.core.acl.User;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Directive;
import io.vigil.core.link.Credentials;
import io.vigil.core.persist.store.StateFile;
import io.vigil.core.role.Replication;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.shared.LastChange.Source;
import io.vigil.core.spec.CommandContext;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Handler;
import io.vigil.core.spec.Origin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Wraps the commands that touch shared state, so that a node that shares nothing pays nothing. On a
 * primary, a change passes the guards of a write.
 */
final class SharedCommands {
  /** Scripts are held a second time, as entries, in at most this share of the memory budget. */
  private static final int ENTRIES_SHARE = 8;

  private static final List<String> NODE_RIGHTS = List.of("ping", "psync", "replconf");

  private final SharedState state;
  private final LiveState live;
  private final Services services;
  private final ConfigRegistry config;
  private final Replication node;

  SharedCommands(SharedState state, Services services, ConfigRegistry config, Replication node) {
    this.state = state;
    this.live = state.live;
    this.services = services;
    this.config = config;
    this.node = node;
  }

  List<CommandSpec> adapt(List<CommandSpec> commands) {
    return commands.stream().map(spec -> adapt(spec.name(), spec)).toList();
  }

  private CommandSpec adapt(String name, CommandSpec spec) {
    return switch (name) {
      case "acl", "config", "ft.config", "function", "script" ->
          spec.withSubcommands(each -> adapt(name + "|" + each.name(), each));
      case "acl|setuser" -> write(spec, words -> true, this::setUser);
      case "acl|deluser" -> write(spec, words -> true, this::deleteUsers);
      case "acl|load" -> write(spec, words -> true, this::loadUsers);
      case "acl|save" -> wrap(spec, this::saveUsers);
      case "config|set" ->
          write(wrap(spec, this::followMasterUser), this::setsGroupWide, this::configure);
      case "ft.config|set" -> write(spec, this::setsGroupWideSearch, this::configureSearch);
      case "script|load" -> write(spec, words -> true, this::loadScript);
      case "script|flush" -> write(spec, words -> true, this::flushScripts);
      case "function|load", "function|delete", "function|flush", "function|restore" ->
          wrap(spec, this::changeFunctions);
      case "auth" -> wrap(spec, this::auth);
      case "ping" -> wrap(spec, this::ping);
      default -> spec;
    };
  }

  static CommandSpec wrap(CommandSpec spec, BiConsumer<Invocation, Runnable> wrapper) {
    Handler<CommandContext> plain = spec.handler();
    return spec.withHandler(in -> wrapper.accept((Invocation) in, () -> plain.run(in)));
  }

  /** What a stock primary or an old AOF sends of these commands is not shared state. */
  private CommandSpec write(
      CommandSpec spec, Predicate<Arguments> changes, BiConsumer<Invocation, Runnable> wrapper) {
    return wrap(
            spec,
            (in, plain) -> {
              if (in.origin().mustObey() || !changes.test(in.arguments())) {
                plain.run();
              } else {
                requireStateFile(in);
                wrapper.accept(in, plain);
              }
            })
        .withFlagFinder(
            (words, flags) ->
                !node.role.isReplica() && changes.test(words)
                    ? (flags | CommandFlag.WRITE.mask()) & ~CommandFlag.LOADING.mask()
                    : flags);
  }

  /**
   * At {@code memory}, no failing AOF refuses a change that cannot be saved. Clients reload
   * scripts.
   */
  private void requireStateFile(Invocation in) {
    if (!config.settings().isMemoryOnly()
        || node.role.isReplica()
        || in.command().fullName().startsWith("script|")) {
      return;
    }
    StateFile file = new StateFile(services.env().disk(), config.settings());
    try {
      // Twice the arguments covers their encoding.
      state.level.checkWritable(
          2L * IntStream.range(0, in.count()).map(in.arguments()::length).sum(),
          !in.command().fullName().startsWith("function|")
              || (in.is(1, "LOAD") && in.count() == 3));
    } catch (IOException e) {
      in.redactFrom(2);
      throw new CommandError(
          "MISCONF The primary cannot save users, functions and settings to "
              + file.path()
              + ": "
              + e.getMessage());
    }
  }

  private void changeFunctions(Invocation in, Runnable plain) {
    if (!in.origin().mustObey()) {
      requireStateFile(in);
    }
    plain.run();
  }

  /** Runs the command on a replica whose primary shares nothing, and otherwise refuses it. */
  private void onReplica(Invocation in, Runnable plain) {
    if (state.entries.isComplete()
        || !node.replica.isConnected()
        || config.settings().vigilGroup.isSet()) {
      in.redactFrom(2);
      throw new CommandError(
          "READONLY Users and group-wide settings are replicated. Change them on the primary, "
              + node.role.primary()
              + ".");
    }
    plain.run();
  }

  /** Both maps must cover the same entries, apart from those created or removed. */
  private static List<SharedRecord> difference(
      Map<String, String> before, Map<String, String> after) {
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    return names.stream()
        .filter(name -> !Objects.equals(before.get(name), after.get(name)))
        .map(name -> new SharedRecord(name, after.get(name)))
        .toList();
  }

  // ---- users

  private void setUser(Invocation in, Runnable plain) {
    if (node.role.isReplica()) {
      onReplica(in, plain);
      return;
    }
    String name = in.text(2);
    in.redactFrom(2);
    if (isGuarded(name)) {
      List<String> rules = in.texts(3);
      keepNodesConnected(name, services.access().preview(name, rules));
    }
    plain.run();
    state.changed(List.of(new SharedRecord(Kind.USER.entry(name), live.rulesOf(name))));
  }

  /** True for a user on which the links of a self-managed group depend. */
  private boolean isGuarded(String name) {
    return isInUse(name) || (config.settings().vigilGroup.isSet() && name.equals("default"));
  }

  /** A member that is down does not count, since it must not hold up a revocation. */
  private boolean isInUse(String name) {
    return state.auth != null
        && (name.equals(state.keys.ownUser()) || state.auth.logins.hasReplicaAs(name));
  }

  private void keepNodesConnected(String name, User next) {
    refuseIf(lockout(name, next, isInUse(name)));
  }

  private static void refuseIf(String problem) {
    if (problem != null) {
      throw new CommandError("ERR " + problem);
    }
  }

  /** Why the files may not make this change, or null. They reach the nodes one by one. */
  String lockoutByFile(SharedRecord change) {
    if (!Kind.USER.includes(change.name())) {
      return null;
    }
    String name = Kind.USER.id(change.name());
    boolean used = state.auth != null && state.auth.keys.hasKeyFor(name);
    return lockout(name, userAfter(change), used || name.equals(state.keys.ownUser()));
  }

  private User userAfter(SharedRecord change) {
    return change.value() == null
        ? null
        : services.access().portable().preview(Kind.USER.id(change.name()), change.value());
  }

  /**
   * Why a group's nodes could not log in after this change, or null. They would lose their quorum,
   * and with it the means to undo that.
   */
  private String lockout(String name, User next, boolean usedByNodes) {
    if (state.auth != null && usedByNodes && !isFitForNodes(next)) {
      return "The nodes of the group connect as the user '"
          + name
          + "', which must stay on with +ping +psync +replconf. First set masteruser and"
          + " masterauth to another user on every node.";
    }
    boolean isProtected = config.settings().protectedMode.splits(config.settings().vigilGroup);
    return isProtected && name.equals("default") && next != null && next.hasNoPassword()
        ? "The default user must keep a password: without one, protected mode refuses the"
            + " other nodes of the group."
        : null;
  }

  static boolean isFitForNodes(User user) {
    return user != null && user.isEnabled() && NODE_RIGHTS.stream().allMatch(user::mayRun);
  }

  private void deleteUsers(Invocation in, Runnable plain) {
    if (node.role.isReplica()) {
      onReplica(in, plain);
      return;
    }
    if (in.count() == 3 && in.text(2).equals(Credentials.NODE_USER)) {
      List<SharedRecord> revoked = state.keys.revocations();
      state.changed(revoked);
      in.reply().integer(revoked.size());
      return;
    }
    Map<String, String> named = new TreeMap<>();
    for (int i = 2; i < in.count(); i++) {
      String name = in.text(i);
      if (!name.equals("default")) {
        keepNodesConnected(name, null);
      }
      named.put(Kind.USER.entry(name), live.rulesOf(name));
    }
    plain.run();
    state.changed(difference(named, new TreeMap<>()));
  }

  /** Replaces the group's users, or changes nothing. Only the first group's primary can do that. */
  private void loadUsers(Invocation in, Runnable plain) {
    if (node.role.isReplica() && !state.isInEffect()) {
      onReplica(in, plain);
      return;
    }
    if (!services.access().hasFile()) {
      plain.run(); // It replies with Redis's error.
      return;
    }
    Map<String, String> users = new TreeMap<>();
    refuseIf(
        services.access().previewFile((name, rules) -> users.put(Kind.USER.entry(name), rules)));
    if (node.role.isReplica() || state.followsFirstGroup.getAsBoolean()) {
      state.loads.send(in, users);
      return;
    }
    List<SharedRecord> changes = checkedChanges(users);
    refuseIf(services.access().loadFile(in.session()));
    state.edits.afterUsersRead(users);
    publishLoaded(changes);
    in.reply().ok();
  }

  private List<SharedRecord> checkedChanges(Map<String, String> users) {
    state.publish(List.of()); // A new group has no entries to compare the users with.
    List<SharedRecord> changes = state.loads.changesBy(users);
    changes.stream()
        .filter(each -> isGuarded(Kind.USER.id(each.name())))
        .forEach(each -> keepNodesConnected(Kind.USER.id(each.name()), userAfter(each)));
    return changes;
  }

  private void publishLoaded(List<SharedRecord> changes) {
    state.changed(changes, Source.LOAD);
    state.match();
  }

  private void saveUsers(Invocation in, Runnable plain) {
    Predicate<String> written =
        name -> Kind.USER.includes(name) && in.services().access().hasFile();
    state.edits.beforeWrite(written);
    plain.run();
    List<String> lost =
        state.edits.held.names().stream().filter(written).map(FileDifferences::describe).toList();
    if (!lost.isEmpty()) {
      services
          .log()
          .warning("ACL SAVE has overwritten the waiting edit of " + String.join(", ", lost) + ".");
    }
    state.edits.afterWrite(written);
  }

  // ---- settings

  private boolean setsGroupWide(Arguments words) {
    for (int i = 2; i + 1 < words.count(); i += 2) {
      Directive directive = config.directive(words.text(i));
      if (directive != null && directive.isGroupWide()) {
        return true;
      }
    }
    return false;
  }

  /** The link changes its user before the reply, so the next command may disable the former one. */
  private void followMasterUser(Invocation in, Runnable plain) {
    plain.run();
    if (state.auth != null && state.isInEffect() && !in.origin().mustObey()) {
      state.auth.prover.reviewUser(state.entries);
    }
  }

  private void configure(Invocation in, Runnable plain) {
    if (node.role.isReplica()) {
      if (repeatsSharedValues(in)) {
        plain.run();
      } else {
        onReplica(in, plain);
      }
      return;
    }
    for (int i = 2; i + 1 < in.count(); i += 2) {
      if (config.directive(in.text(i)) == config.settings().requirePass
          && in.text(i + 1).isEmpty()) {
        in.redactFrom(2);
        keepNodesConnected("default", services.access().preview("default", List.of("nopass")));
      }
    }
    Map<String, String> before = live.settings();
    plain.run();
    List<SharedRecord> records = new ArrayList<>(difference(before, live.settings()));
    for (int i = 2; i < in.count(); i += 2) {
      Directive directive = config.directive(in.text(i));
      if (directive == config.settings().requirePass) {
        // The directive may have had this value already, while the group's password moved on.
        live.requirePassword(live.requiredPassword());
        records.add(new SharedRecord(LiveState.DEFAULT_USER, live.rulesOf("default")));
      } else if (directive != null && repeatsEdit(directive)) {
        records.add(new SharedRecord(Kind.SETTING.entry(directive.name()), directive.text()));
      }
    }
    state.changed(records);
  }

  /** A command that repeats the files' value makes it outlast their older copies. */
  private boolean repeatsEdit(Directive directive) {
    String name = Kind.SETTING.entry(directive.name());
    return directive.isGroupWide()
        && LastChange.read(state.entries, name, directive.text()).isByFile();
  }

  private boolean setsGroupWideSearch(Arguments words) {
    Directive directive =
        words.count() == 4 ? config.settings().search.option(words.text(2)) : null;
    return directive != null && directive.isGroupWide();
  }

  private void configureSearch(Invocation in, Runnable plain) {
    if (node.role.isReplica()) {
      onReplica(in, plain);
      return;
    }
    Map<String, String> before = live.settings();
    plain.run();
    state.changed(difference(before, live.settings()));
  }

  /** Tools send one CONFIG SET to every node. After the primary's, it changes nothing. */
  private boolean repeatsSharedValues(Invocation in) {
    for (int i = 2; i + 1 < in.count(); i += 2) {
      Directive directive = config.directive(in.text(i));
      boolean same =
          directive == config.settings().requirePass
              ? isRequiredPassword(in.text(i + 1))
              : directive == null
                  || !directive.isGroupWide()
                  || !config.wouldChange(directive, in.text(i + 1));
      if (!same) {
        return false;
      }
    }
    return true;
  }

  private boolean isRequiredPassword(String password) {
    User user = services.access().defaultUser();
    return password.isEmpty()
        ? user.hasNoPassword()
        : List.copyOf(user.passwords()).equals(List.of(LiveState.hashOf(password)));
  }

  // ---- scripts

  private void loadScript(Invocation in, Runnable plain) {
    if (node.role.isReplica()) {
      plain.run();
      return;
    }
    String name = Kind.SCRIPT.entry(LoadedScripts.digest(in.arguments(), 2));
    boolean isNew = state.entries.get(name) == null;
    MemoryBudget budget = services.sessions().budget();
    if (isNew
        && !in.session()
            .memory()
            .admitsState(
                state.entries.heapBytes(),
                in.arguments().length(2),
                ENTRIES_SHARE,
                in.mayBlock())) {
      throw new CommandError(
          budget.refusal(
              "Replicated scripts can take an eighth of it, if the keys leave room. SCRIPT FLUSH"
                  + " removes them."));
    }
    plain.run();
    state.changed(isNew ? List.of(new SharedRecord(name, in.text(2))) : List.of());
  }

  /** A replica drops only its own scripts. */
  private void flushScripts(Invocation in, Runnable plain) {
    plain.run();
    if (node.role.isReplica()) {
      state.match();
    } else {
      live.flushScripts();
      state.changed(List.of(Entries.FLUSH_SCRIPTS));
    }
  }

  // ---- between nodes

  /**
   * A node sends its key and then its password. If the key works, an old password is no failure.
   */
  private void auth(Invocation in, Runnable plain) {
    if (in.count() == 3 && in.text(1).equals(Credentials.NODE_USER)) {
      in.redact(2);
      if (!state.keys.authenticate(in.session(), in.text(2))) {
        in.reply().simple("UNKNOWN");
        return;
      }
      in.reply().ok();
      return;
    }
    User byKey = state.keys.userOf(in.session());
    if (byKey != null && byKey.name().equals(in.count() == 3 ? in.text(1) : "default")) {
      in.redact(1);
      in.redactFrom(2);
      in.session().authenticated(byKey);
      in.reply().ok();
    } else {
      plain.run();
    }
  }

  private void ping(Invocation in, Runnable plain) {
    boolean trusted = in.origin() == Origin.PRIMARY_LINK || in.origin() == Origin.LOADING;
    if (!trusted || !SharedRecord.isCarriedBy(in.arguments())) {
      plain.run();
      return;
    }
    in.redact(1);
    SharedRecord record = SharedRecord.parse(in.text(1));
    if (!record.isOfRelay()) {
      in.session().memory().makeRoomForState(in.arguments().length(1));
    }
    state.received(record);
    in.forcePropagation();
    in.reply().ok();
  }

  private void requirePublisher(Invocation in) {
    in.redact(2);
    if (!in.mayBlock() || !state.mayPublish()) {
      throw new CommandError("TRYAGAIN This node cannot change the shared state now");
    }
  }

  /** Handles REPLCONF SHARED-CHECK. */
  void check(Invocation in) {
    requirePublisher(in);
    String[] fields = in.text(2).split(" ", -1);
    long offset = fields.length == 2 ? Numbers.parseLong(fields[0]).orElse(-1) : -1;
    if (offset < 0) {
      throw CommandError.SYNTAX;
    }
    if (!state.check(offset, fields[1])) {
      throw new CommandError("TRYAGAIN The shared state has changed since that offset");
    }
    in.reply().ok();
  }

  /** Handles REPLCONF SHARED-FILES. */
  void takeFiles(Invocation in) {
    requirePublisher(in);
    String member = state.agreement.memberOf(in.session());
    if (member == null) {
      throw new CommandError("TRYAGAIN Only a member that has logged in with its key may report");
    }
    FileValues report = FileValues.parse(in.text(2));
    if (report == null) {
      throw CommandError.SYNTAX;
    }
    state.proposals.noticeFailover();
    state.agreement.receive(member, report);
    in.reply().ok();
  }

  /** Handles REPLCONF SHARED, by which 0.9.0 proposes one edit. After ERR, it holds that edit. */
  void refuseEdit(Invocation in) {
    in.redact(2);
    throw new CommandError("ERR One node's files do not change the group");
  }

  /** Handles REPLCONF SHARED-USERS, which is ACL LOAD on another node. */
  void takeUsers(Invocation in) {
    requirePublisher(in);
    Map<String, String> users = UserLoads.parse(in.text(2));
    if (users == null) {
      throw CommandError.SYNTAX;
    }
    if (services.table().findTop(Arguments.of("ACL"), 0) == null) {
      throw new CommandError("NOPERM ACL is renamed or disabled");
    }
    requireStateFile(in);
    List<SharedRecord> changes = checkedChanges(users);
    publishLoaded(changes);
    changes.forEach(each -> state.edits.afterGroupLoaded(each.name(), each.value()));
    in.reply().ok();
  }
}
