package io.vigil.core.shared;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.env.Env;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.SharedStore;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.role.Replication;
import io.vigil.core.shared.UserParts.Part;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The part of the shared state that nodes under Sentinel and in a cluster have by default: the
 * changes that commands make to a primary's users. Unlike {@link SharedState}, it leaves all other
 * users alone and lets replicas change theirs, as programs written for Redis expect.
 *
 * <pre>
 *   primary   command -> unpublished -> UserChange -> stream, snapshots
 *   replica   stream or full sync -> pending -> its users
 * </pre>
 */
public final class SharedUsers implements SharedStore {
  static final String DEFAULT = "default";

  /** The time for a script to go from the primary to its replicas with the same login. */
  static final long WAIT_MS = 60_000;

  private static final long TICK_MS = 200;

  /** Deletions of users that are in no file here, which short-lived users would pile up. */
  private static final int MOST_DELETED = 1_000;

  private record Unpublished(UserParts before, boolean byFile, boolean mayWait) {}

  private record Pending(Set<Part> parts, long dueMs) {}

  private final Services services;
  private final Env env;
  private final AccessControl access;
  private final Replication node;
  private final Propagation propagation;
  private final LoadState loading;
  private final ImportEntry imports;
  private final KeptUsers kept;

  // All by the user's name.
  private final Map<String, UserChange> changes = new TreeMap<>();
  private final Map<String, Unpublished> unpublished = new TreeMap<>();
  private final Map<String, Pending> pending = new TreeMap<>();

  /** The deleted users among the changes, unless this node's files have them. */
  private final Set<String> deleted = new TreeSet<>();

  /** Users that the primary has deleted here, until ACL DELUSER on this node has counted them. */
  final Set<String> deletedByPrimary = new TreeSet<>();

  private boolean sharedBefore;
  private boolean mayNeedCorrections;
  private boolean ticking;

  public SharedUsers(
      Services services,
      Replication node,
      Propagation propagation,
      LoadState loading,
      ImportEntry imports) {
    this.services = services;
    this.env = services.env();
    this.access = services.access();
    this.node = node;
    this.propagation = propagation;
    this.loading = loading;
    this.imports = imports;
    kept = new KeptUsers(env, node.settings);
  }

  /** The command table's contents, with the commands that touch users replaced. */
  public List<CommandSpec> adapt(List<CommandSpec> specs) {
    return new UserCommands(this, access, node).adapt(specs);
  }

  /** Call before any client is served. */
  public void start() {
    access.ensureLoaded();
    kept.inFiles.putAll(all(access.portable()::rulesOf));
    changes.putAll(kept.read());
    List<String> overridden = new ArrayList<>();
    for (String name : changes.keySet()) {
      if (put(name, kept.resumed(name))) {
        overridden.add(name);
      }
    }
    if (!overridden.isEmpty()) {
      env.log().notice("Commands override this node's files for the users " + overridden + ".");
    }
    sharedBefore = !changes.isEmpty();
    mayNeedCorrections = sharedBefore;
    changes.keySet().forEach(this::keep);
    step();
  }

  /** Starts the last jobs on the node's own file. */
  public void beforeShutdown() {
    kept.beforeShutdown();
  }

  /** Keeps CONFIG REWRITE from looking like an edit. */
  public void watch(ConfigRewriter rewriter) {
    rewriter.around(
        () -> {},
        () -> {
          if (!access.hasFile()) {
            filesWritten();
          } else if (!access.fileDefinesDefaultUser()) {
            kept.inFiles.put(DEFAULT, UserParts.parse(access.rulesOfUndefinedDefaultUser()));
            keep(DEFAULT);
            step();
          }
        });
  }

  void filesWritten() {
    PortableUsers portable = access.portable();
    inFiles(all(name -> portable.rulesAfterSaving(access.user(name))));
  }

  void fileLoaded(Map<String, UserParts> users) {
    if (!access.fileDefinesDefaultUser()) {
      users.put(DEFAULT, kept.inFiles.get(DEFAULT));
    }
    inFiles(users);
  }

  private void inFiles(Map<String, UserParts> users) {
    kept.inFiles.putAll(users);
    kept.inFiles.keySet().retainAll(users.keySet());
    changes.keySet().forEach(this::keep);
    step();
  }

  UserParts user(String name) {
    return UserParts.parse(access.portable().rulesOf(name));
  }

  Map<String, UserParts> all(Function<String, String> rules) {
    Map<String, UserParts> users = new TreeMap<>();
    access
        .users()
        .forEach(each -> users.put(each.name(), UserParts.parse(rules.apply(each.name()))));
    return users;
  }

  /** True if a primary has changed this user. */
  boolean isShared(String name) {
    return changes.containsKey(name) && isOn();
  }

  /** Without failovers each server keeps its own users, as in Redis. */
  private boolean isOn() {
    return sharedBefore || node.lineage.isClustered() || node.lineage.wasWatched();
  }

  private static boolean isSame(UserParts one, UserParts other) {
    return UserParts.digests(one).equals(UserParts.digests(other));
  }

  /** True if that has changed the user. */
  private boolean put(String name, UserParts next) {
    if (isSame(user(name), next)) {
      return false;
    }
    if (next == null) {
      access.portable().remove(name);
    } else {
      access.portable().put(name, next.rules(), false);
    }
    return true;
  }

  /** A restart ends the wait of a pending change. */
  private void keep(String name) {
    UserChange change = changes.get(name);
    if (change != null && change.user() == null && !kept.inFiles.containsKey(name)) {
      deleted.add(name);
    } else {
      deleted.remove(name);
    }
    if (change != null && isOn()) {
      Set<Part> parts = pending.containsKey(name) ? pending.get(name).parts : UserChange.NO_PARTS;
      kept.put(name, change, afterTaking(name, parts));
    }
  }

  /** An open primary does not open a node whose files set a password. */
  private UserParts afterTaking(String name, Set<Part> parts) {
    UserParts own = user(name);
    UserParts next = changes.get(name).applyTo(own, parts);
    return next != null && next.opens(own) && next.opens(kept.inFiles.get(name))
        ? next.with(EnumSet.of(Part.PASSWORDS), own)
        : next;
  }

  // ---- on the primary

  /** Call for each user that the command of {@code issuer} may have changed, then {@link #step}. */
  void changed(String name, UserParts before, String issuer, boolean byFile) {
    keep(name);
    if (node.role.isReplica() || (before != null && isSame(before, user(name)))) {
      return;
    }
    boolean mayWait = name.equals(issuer) || name.equals(DEFAULT);
    Unpublished first = unpublished.getOrDefault(name, new Unpublished(before, true, false));
    if (first.before == null && user(name) == null && !isOn()) {
      unpublished.remove(name);
    } else {
      unpublished.put(
          name, new Unpublished(first.before, first.byFile && byFile, first.mayWait || mayWait));
    }
  }

  /** A change is never refused, since it may be what lets the replicas or Sentinels log in. */
  private boolean mayPublish() {
    return isOn()
        && imports.isWritable()
        && !loading.isActive()
        && !services.sessions().pause().isActive()
        && !services.sessions().exclusive().isActive();
  }

  private void publish() {
    long nowMs = env.clock().wallMs();
    Map<String, UserChange> next = new TreeMap<>();
    if (mayNeedCorrections) {
      changes.forEach(
          (name, change) -> {
            if (!isSame(change.user(), user(name))) {
              next.put(name, change.correctedTo(user(name), nowMs));
            }
          });
    }
    unpublished.forEach((name, change) -> next.put(name, changeOf(name, change, nowMs)));
    unpublished.clear();
    mayNeedCorrections = false;
    propagation.beginUnit();
    next.forEach((name, change) -> propagation.also(0, recordOf(name, change).command()));
    propagation.endUnit();
    changes.putAll(next);
    next.keySet().forEach(this::keep);
  }

  /**
   * What ACL LOAD grants comes from files, so a node whose file lacks it does not take it later.
   */
  private UserChange changeOf(String name, Unpublished change, long nowMs) {
    boolean revokes =
        change.before != null && access.portable().hasLess(name, change.before.rules());
    // AUTH with only a password fails for a default user that has none.
    boolean opens = user(name) != null && user(name).opens(change.before);
    boolean waits = change.mayWait && (revokes || opens);
    return changes
        .getOrDefault(name, UserChange.NONE)
        .then(change.before, user(name), revokes || !change.byFile, waits, nowMs);
  }

  private static SharedRecord recordOf(String name, UserChange change) {
    return new SharedRecord(Kind.USER_CHANGE.entry(name), change.text());
  }

  /** Adds the changes to the auxiliary fields of a snapshot. */
  public void addTo(Map<String, String> fields) {
    changes.forEach((name, change) -> fields.put(recordOf(name, change).field(), change.text()));
  }

  // ---- on a replica

  /** Takes a record of the stream. */
  void received(SharedRecord record) {
    String name = Kind.USER_CHANGE.id(record.name());
    UserChange change = UserChange.parse(record.value());
    if (change != null && !change.equals(changes.get(name))) {
      take(name, change, change.parts(), WAIT_MS);
      step();
    }
  }

  @Override
  public void replace(List<SharedRecord> records) {
    imports.replace(records);
    if (!node.role.isReplica() || !loading.isPastStart()) {
      return;
    }
    for (SharedRecord record : records) {
      UserChange change =
          Kind.USER_CHANGE.includes(record.name()) ? UserChange.parse(record.value()) : null;
      String name = change == null ? "" : Kind.USER_CHANGE.id(record.name());
      if (change != null
          && change.timeMs() > changes.getOrDefault(name, UserChange.NONE).timeMs()) {
        long ageMs = Math.max(0, env.clock().wallMs() - change.timeMs());
        take(name, change, change.outdatedIn(user(name)), WAIT_MS - ageMs);
      }
    }
    step();
  }

  @Override
  public void dropped() {
    imports.dropped();
  }

  /** A later change of the same user does not end the wait of an earlier one. */
  private void take(String name, UserChange change, Set<Part> parts, long waitMs) {
    long nowMs = env.clock().monotonicMs();
    Pending earlier = pending.getOrDefault(name, new Pending(UserChange.NO_PARTS, nowMs));
    Set<Part> all = EnumSet.noneOf(Part.class);
    all.addAll(earlier.parts);
    all.addAll(parts);
    if (change.user() == null && isOnlyFromPrimary(name)) {
      all.addAll(EnumSet.allOf(Part.class));
    }
    long dueMs = Math.max(earlier.dueMs, change.waits() ? nowMs + waitMs : nowMs);
    changes.put(name, change);
    pending.put(name, new Pending(all, dueMs));
    if (isOn() && dueMs > nowMs && all.contains(Part.PASSWORDS)) {
      put(name, change.overlap(user(name)));
    }
    keep(name);
  }

  /** Such a user goes when the primary loses it, even by an edit of the primary's files. */
  private boolean isOnlyFromPrimary(String name) {
    return changes.containsKey(name)
        && !kept.inFiles.containsKey(name)
        && isSame(changes.get(name).user(), user(name));
  }

  private void applyDue() {
    long nowMs = env.clock().monotonicMs();
    for (String name : List.copyOf(pending.keySet())) {
      if (!node.role.isReplica() || pending.get(name).dueMs <= nowMs) {
        UserParts next = afterTaking(name, pending.remove(name).parts);
        if (put(name, next) && next == null) {
          deletedByPrimary.add(name);
        }
        keep(name);
      }
    }
  }

  // ---- in either role

  /** A promotion puts every pending change into effect before any client is served. */
  public void roleChanged() {
    if (node.role.isReplica()) {
      unpublished.clear();
      return;
    }
    if (isOn()) {
      applyDue();
    }
    mayNeedCorrections = !changes.isEmpty();
    tickIf(mayNeedCorrections);
  }

  /** Does what can be done now; true if it has published a command's change. */
  boolean step() {
    if (isOn()) {
      applyDue();
    }
    boolean publishes = !unpublished.isEmpty() && mayPublish();
    if (publishes) {
      publish();
    }
    forgetOldDeletions();
    kept.save();
    boolean corrects = mayNeedCorrections && !node.role.isReplica();
    tickIf(kept.retry() || corrects || !pending.isEmpty() || !unpublished.isEmpty());
    return publishes;
  }

  private void tickIf(boolean needed) {
    if (needed && !ticking) {
      ticking = true;
      env.timers().schedule(TICK_MS, this::tick);
    }
  }

  private void tick() {
    ticking = false;
    if (mayNeedCorrections && mayPublish()) {
      publish();
    }
    step();
  }

  private void forgetOldDeletions() {
    if (deleted.size() <= MOST_DELETED) {
      return;
    }
    List<String> oldest =
        deleted.stream()
            .sorted(Comparator.comparingLong(name -> -changes.get(name).timeMs()))
            .skip(MOST_DELETED)
            .toList();
    for (String name : oldest) {
      deleted.remove(name);
      changes.remove(name);
      pending.remove(name);
      deletedByPrimary.remove(name);
      kept.remove(name);
    }
  }
}
