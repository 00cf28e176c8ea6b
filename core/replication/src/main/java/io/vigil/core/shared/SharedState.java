package io.vigil.core.shared;

import io.vigil.core.acl.User;
import io.vigil.core.base.Address;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.base.SnapshotMap;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigFile;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.ConfigRewriter;
import io.vigil.core.config.EventRules;
import io.vigil.core.config.Settings;
import io.vigil.core.link.NodeProof;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.LibraryStore;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.SaveState;
import io.vigil.core.persist.store.SharedStore;
import io.vigil.core.propagation.Propagation;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.role.Replication;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.shared.LastChange.Source;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Obstacle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Makes users, loaded scripts and group-wide settings part of the dataset. It exists only on nodes
 * that share state.
 *
 * <pre>
 *   primary   command or files -> LiveState -> records -> Entries, stream, AOF
 *   replica   stream -> Entries, AOF -> LiveState
 *   loading   RDB, AOF -> Entries, and when the load ends -> LiveState
 * </pre>
 *
 * <p>The entries are complete, defaults included, so a rewind or full sync undoes a change that a
 * failover discarded. A load never puts the states that it passes through into effect.
 */
public final class SharedState implements SharedStore {
  private static final long TICK_MS = 100;
  private static final long STEADY_REVIEW_MS = 1_000;

  final Entries entries;
  final MergeBase.Reader bases;
  final LiveState live;
  final NodeKeys keys;
  final FileEdits edits;
  final RetiredPasswords retired;
  final FileAgreement agreement;
  final Proposals proposals;
  final SharedCommands commands;
  final UserLoads loads;

  /** True on a shard whose users and settings are copies of the first group's. */
  BooleanSupplier followsFirstGroup = () -> false;

  Supplier<Address> firstPrimary = () -> null;

  /** Null outside a self-managed group. */
  final GroupAuth auth;

  /** Null outside a group. */
  final DurabilityLevel level;

  private final Services services;
  private final Replication node;
  private final Data data;
  private final NodeFile file;
  private final NotedUsers notedUsers;
  private final FileDifferences differences;
  private final ImportRun importRun;

  /** True while the entries are older than what is in effect and in the state file. */
  private boolean pinned;

  /** The stream's offset before the latest record. */
  private long changedAfterOffset = -1;

  private long reviewedChanges;
  private long reviewedFiles;
  private long reviewedMs;

  /** Null outside a self-managed group. */
  private RelayRecords relayRecords;

  /** The replies of forwarded commands, which travel and are stored as the entries are. */
  public interface RelayRecords {
    void apply(SharedRecord record);

    void clear();

    /** The records that recreate them. */
    List<SharedRecord> records();
  }

  /** Where records go and come from. */
  public record Data(
      Propagation propagation,
      ReplicationStream stream,
      LoadState loading,
      SaveState saves,
      AppendOnlyFile aof,
      Supplier<SnapshotMap<byte[]>> libraries,
      LibraryStore libraryStore,
      BooleanSupplier isEmpty) {}

  public SharedState(
      Services services,
      ConfigRegistry config,
      LoadedScripts scripts,
      Replication node,
      Data data) {
    this.services = services;
    this.node = node;
    this.data = data;
    entries = new Entries(services.sessions().budget());
    bases = new MergeBase.Reader(entries);
    retired = new RetiredPasswords(entries::get);
    live = new LiveState(services.access(), config, scripts, services.log());
    file = new NodeFile(services.env(), config.settings());
    notedUsers = new NotedUsers(file);
    node.links.nodeKey = file.key();
    auth =
        config.settings().vigilGroup.isSet() ? new GroupAuth(file, entries, services, node) : null;
    level = auth == null ? null : new DurabilityLevel(services.env(), node, entries, data);
    keys = new NodeKeys(entries, services, config.settings(), file.key(), auth);
    edits = new FileEdits(file, live, config.settings());
    importRun = new ImportRun(this, node);
    proposals = new Proposals(this, services.env(), node, data.stream);
    agreement = new FileAgreement(this, node, services.log());
    differences = new FileDifferences(this, services.log());
    loads = new UserLoads(this, node);
    commands = new SharedCommands(this, services, config, node);
    services.sessions().onDeparture(keys::forget);
    node.primary.witnesses.share(() -> forWitness(entries.records()));
    data.loading.onEnd(
        () -> {
          if (!data.loading.isPastStart()) {
            edits.keepPasswordAgainst(entries.get(LiveState.DEFAULT_USER));
          }
          match();
          refuseEventsWithShards(config.settings());
          if (auth == null && !data.loading.isPastStart()) {
            services.env().timers().schedule(0, this::review); // A lone server is its own majority.
          }
        });
  }

  /** The command table's contents, with the commands that touch shared state replaced. */
  public List<CommandSpec> adapt(List<CommandSpec> specs) {
    node.sharedRequests(
        commands::refuseEdit, commands::takeUsers, commands::check, commands::takeFiles);
    List<CommandSpec> shared = new ArrayList<>(commands.adapt(specs));
    shared.add(importRun.spec());
    return auth == null ? shared : auth.adapt(shared);
  }

  /** Once, before the data are loaded. */
  public void relayRecords(RelayRecords value) {
    relayRecords = value;
  }

  /** The key in the text of a node's {@code .shared} file; null if the file is damaged. */
  public static String nodeKeyIn(String text) {
    String body = NodeFile.bodyOf(text);
    return body == null ? null : body.lines().findFirst().orElse(null);
  }

  /** What logs in to the node that has written that text; null unless it is in a group. */
  public static NodeProof.Secrets ownLoginIn(String text) {
    String body = NodeFile.bodyOf(text);
    return body == null ? null : VoterKeys.ownLoginIn(NodeFile.notesIn(body));
  }

  /** Adds to INFO replication. */
  public void writeInfo(InfoLines out) {
    differences.writeInfo(out);
    importRun.writeInfo(out);
  }

  /** Keeps CONFIG REWRITE from looking like an edit; see {@link FileEdits#outlastsRewrite}. */
  public void watch(ConfigRewriter rewriter, Predicate<String> outlastsRewrite) {
    Predicate<String> written = name -> !Kind.USER.includes(name) || !services.access().hasFile();
    edits.outlastsRewrite(outlastsRewrite);
    rewriter.around(() -> edits.beforeWrite(written), () -> edits.afterWrite(written));
  }

  /** Takes the configuration's text, and refuses new files with which no node could log in. */
  public void checkFiles(String text) throws ConfigError {
    edits.rewritten = text.contains(ConfigFile.MARK);
    String name = keys.ownUser();
    User user = services.access().user(name);
    boolean unfit = auth != null && user != null && !(user.isEnabled() && user.mayRun("psync"));
    if (unfit && edits.isEdited(Kind.USER.entry(name), live.rulesOf(name))) {
      throw new ConfigError(
          commands.lockoutByFile(new SharedRecord(Kind.USER.entry(name), live.rulesOf(name))));
    }
  }

  /** Call before the data are loaded. */
  public void start() {
    services.access().ensureLoaded();
    Map<String, String> kept = KeptUsers.resumedFrom(file, live::rulesOf);
    Map<String, String> noted = notedUsers.read();
    if (auth != null) {
      auth.prover.findFormerUser(noted);
    }
    edits.find();
    if (auth != null) {
      kept.remove(keys.ownUser()); // The nodes log in with the password of their files.
    }
    kept.forEach(live::replaceUser);
    if (auth != null && !noted.isEmpty()) {
      edits.resumeUsers(noted);
    }
    if (level != null) {
      node.recoverWith(new RecoveredState(this, data, services.log()));
    }
    services.env().timers().schedule(TICK_MS, this::tick);
  }

  /** Starts the last jobs on the node's own file. */
  public void beforeShutdown() {
    file.mergeChanges();
  }

  private void tick() {
    services.env().timers().scheduleTick(TICK_MS, this::tick);
    file.tick();
    if (reviewedChanges != entries.configChanges || reviewedFiles != edits.version) {
      reviewedChanges = entries.configChanges;
      reviewedFiles = edits.version;
      node.endSteadyState();
    }
    long nowMs = services.env().clock().monotonicMs();
    if (!node.isSteady() || nowMs - reviewedMs >= STEADY_REVIEW_MS) {
      reviewedMs = nowMs;
      review();
    }
    if (level != null && !pinned && isIdle()) {
      level.tick();
    }
  }

  /** True if the entries are complete and loaded. */
  boolean isInEffect() {
    return entries.isComplete() && !pinned && !data.loading.isActive();
  }

  private boolean isIdle() {
    return !data.loading.isActive() && !services.sessions().exclusive().isActive();
  }

  private void review() {
    if (auth != null) {
      auth.tick(isInEffect());
    }
    if (mayPublish()) {
      publish(List.of());
    } else if (node.role.isReplica()) {
      keys.forgetAbsences();
    }
    if (isIdle()) {
      settleKeptPassword();
      if (!pinned && entries.isComplete() && (mayPublish() || node.replica.isConnected())) {
        differences.review();
      }
      proposals.step();
      loads.review();
    }
  }

  /** Only a primary publishes the password that it has kept. A replica's waits for a majority. */
  private void settleKeptPassword() {
    SharedRecord kept = edits.keptPassword;
    if (kept != null && mayPublish()) {
      edits.keptPassword = null;
      accept(kept, Source.FILE);
    } else if (kept != null && node.replica.isConnected()) {
      edits.keptPassword = null;
      match();
    }
  }

  // ---- on the primary

  /** True if a write could run now, outside a command too. */
  boolean mayPublish() {
    Obstacle obstacle = node.service.forWrites();
    return !node.role.isReplica()
        && (obstacle == null || obstacle == Obstacle.IMPORTING)
        && !data.loading.isActive()
        && !data.propagation.isSealed()
        && !services.sessions().pause().isActive()
        && !services.sessions().exclusive().isActive();
  }

  /** Publishes the changes of a command, and holds its reply. */
  void changed(List<SharedRecord> records) {
    changed(records, Source.COMMAND);
  }

  void changed(List<SharedRecord> records, Source source) {
    if (records.stream().map(SharedRecord::name).anyMatch(edits::keeps)) {
      edits.keptPassword = null;
    }
    publish(records, source);
    node.gate.wrote();
  }

  /**
   * Puts the files' user or setting into effect and publishes it; returns what is wrong, or null.
   */
  String accept(SharedRecord edit, Source source) {
    Invariant.check(!node.role.isReplica(), "a replica takes an edit of the shared state");
    String name = edit.name();
    if (Kind.USER.includes(name)) {
      live.apply(name, edit.value());
      publish(List.of(new SharedRecord(name, live.rulesOf(Kind.USER.id(name)))), source);
      return null;
    }
    String error = live.set(Kind.SETTING.id(name), edit.value());
    if (error == null) {
      publish(List.of(new SharedRecord(name, live.settings().get(name))), source);
    }
    return error;
  }

  /**
   * Publishes changes that are in effect here, with the keys of the nodes that must outlast them.
   */
  void publish(List<SharedRecord> records) {
    publish(records, Source.COMMAND);
  }

  void publish(List<SharedRecord> records, Source source) {
    List<SharedRecord> unit = new ArrayList<>(entries.isComplete() ? records : everything());
    unit.addAll(retired.after(records, source));
    unit.addAll(agreement.after(records, source));
    for (SharedRecord key : keys.changes()) {
      if (!unit.contains(key)) {
        unit.add(key);
      }
    }
    write(unit);
  }

  /** The first primary's state becomes the group's. */
  private List<SharedRecord> everything() {
    Map<String, String> values = live.settings();
    values.putAll(live.users());
    values.putAll(live.scripts());
    entries.names(Kind.IMPORT).forEach(name -> values.put(name, entries.get(name)));
    entries.names(Kind.NODE_KEY).forEach(name -> values.put(name, entries.get(name)));
    entries.names(Kind.VOTER_KEY).forEach(name -> values.put(name, entries.get(name)));
    List<SharedRecord> records = new ArrayList<>();
    values.forEach((name, value) -> records.add(new SharedRecord(name, value)));
    live.published();
    if (data.isEmpty.getAsBoolean()) {
      agreement.foundedEmpty();
    }
    return Entries.framed(records);
  }

  /** False if a replica at {@code offset} is too far behind for its digest to say anything. */
  boolean check(long offset, String digest) {
    publish(List.of());
    if (offset <= changedAfterOffset && !digest.equals(entries.digest())) {
      return false;
    }
    if (!digest.equals(entries.digest())) {
      write(entries.records());
    }
    return true;
  }

  void write(List<SharedRecord> records) {
    if (records.isEmpty()) {
      return;
    }
    if (records.stream().anyMatch(SharedState::governsClients)) {
      services.tracking().recallCaches();
    }
    changedAfterOffset = data.stream.offset();
    data.propagation.beginUnit();
    for (SharedRecord record : records) {
      entries.apply(record);
      data.propagation.also(0, record.command());
      if (Kind.SCRIPT.includes(record.name())) {
        live.apply(record.name(), record.value());
      }
    }
    data.propagation.endUnit();
    data.saves.changes++;
    keys.refresh();
    keep(records);
    if (auth != null) {
      auth.logins.closeOutdated(true); // Before a removed node is sent a new password's hash.
    }
    if (!node.primary.witnesses.isEmpty()) {
      node.primary.witnesses.send(forWitness(records));
    }
  }

  /** A witness runs no scripts, and they may be large. */
  private static List<Arguments> forWitness(List<SharedRecord> records) {
    return records.stream()
        .filter(each -> !Kind.SCRIPT.includes(each.name()))
        .map(SharedRecord::command)
        .toList();
  }

  private static boolean governsClients(SharedRecord change) {
    return Kind.USER.includes(change.name())
        || Kind.SETTING.includes(change.name())
        || Kind.IMPORT.includes(change.name());
  }

  private void keep(List<SharedRecord> changes) {
    if (!pinned) {
      importRun.refresh();
    }
    if (entries.isComplete()) {
      KeptUsers.removeOutdated(file, entries, changes);
    }
    if (level != null && !pinned) {
      if (changes.stream().anyMatch(SharedState::governsClients)) {
        node.requireFsync();
      }
      if (entries.isComplete()) {
        notedUsers.write(entries);
      }
      level.changed(changes.stream().allMatch(each -> Kind.SCRIPT.includes(each.name())));
    }
  }

  long offset() {
    return data.stream.offset();
  }

  /** Stops as a line in its file would, because as a primary it would make no entries. */
  private void refuseEventsWithShards(Settings settings) {
    String lines = entries.get(Kind.SETTING.entry(EventRules.NAME));
    if (settings.vigilShards.isSet() && lines != null && !lines.isEmpty()) {
      services
          .log()
          .warning(
              EventRules.NOT_WITH_SLOTS
                  + " It is set for this group. Start this node without vigil-shards, and remove"
                  + " the lines with CONFIG SET vigil-event-stream \"\" before you add shards."
                  + " Exiting.");
      services.env().host().exit(1);
    }
  }

  // ---- from the primary or a file

  private void store(SharedRecord record) {
    if (!record.isOfRelay()) {
      entries.apply(record);
    } else if (relayRecords != null) {
      relayRecords.apply(record);
    }
  }

  void received(SharedRecord record) {
    store(record);
    if (record.isOfRelay() || data.loading.isLoading() || entries.isReplacing() || pinned) {
      return;
    }
    changedAfterOffset = data.stream.offset();
    data.saves.changes++;
    if (record.name().equals(Entries.END.name())) {
      match();
    } else if (record.name().equals(Entries.FLUSH_SCRIPTS.name())) {
      live.flushScripts();
    } else if (Kind.NODE_KEY.includes(record.name()) || Kind.VOTER_KEY.includes(record.name())) {
      keys.refresh();
    } else if (LastChange.loadedUser(record) instanceof String user) {
      edits.afterGroupLoaded(user, entries.get(user));
    } else if (!edits.keeps(record.name())) {
      live.apply(record.name(), record.value());
    }
    keep(List.of(record));
  }

  @Override
  public void replace(List<SharedRecord> records) {
    entries.clear();
    dropped();
    records.forEach(this::store);
    if (!data.loading.isActive()) {
      match();
    }
  }

  @Override
  public SharedRecord deduplicate(SharedRecord record) {
    String held = entries.get(record.name());
    return held != null && held.equals(record.value())
        ? new SharedRecord(record.name(), held)
        : record;
  }

  @Override
  public void dropped() {
    if (relayRecords != null) {
      relayRecords.clear();
    }
  }

  void pin(boolean wanted) {
    boolean released = pinned && !wanted;
    pinned = wanted;
    if (released && !data.loading.isActive()) {
      match();
    }
  }

  /** Puts the entries into effect. */
  void match() {
    if (pinned) {
      return;
    }
    services.tracking().recallCaches(); // The users that were in effect may have had more rights.
    live.match(entries, edits::keeps);
    importRun.refresh();
    if (entries.isComplete()) {
      keys.refresh();
      keep(List.of(Entries.END));
    }
  }

  /** Adds the entries to the auxiliary fields of a snapshot. */
  public void addTo(Map<String, String> fields) {
    entries.records().forEach(record -> fields.put(record.field(), record.value()));
    if (relayRecords != null) {
      relayRecords.records().forEach(record -> fields.put(record.field(), record.value()));
    }
  }
}
