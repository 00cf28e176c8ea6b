package io.vigil.core.cluster.migration;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.local.LocalServer;
import io.vigil.core.cluster.migration.SlotMigration.State;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.session.ClientPause.Purpose;
import io.vigil.core.session.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Moves slots with their keys to another node while both serve clients, who notice nothing but a
 * MOVED at the end: CLUSTER MIGRATESLOTS.
 *
 * <pre>
 *   source  --- ESTABLISH slots ------------->  target      sweeps them out, marks them as unserved
 *           --- their keys, as commands ----->              runs the commands, and its replicas do
 *           --- SNAPSHOT-EOF, what changed -->
 *           <-------------- REQUEST-PAUSE ----              once a replica has it all
 *   writes stop
 *           --- the last changes, PAUSED ---->
 *           <----------- REQUEST-FAILOVER ----
 *           --- FAILOVER-GRANTED ------------>              takes the slots under a new epoch
 *   deletes its keys  <------ the news -------
 * </pre>
 *
 * <p>The words are those of Valkey 9, so either side may be one. Nothing is final before the last
 * line: whatever fails earlier leaves all with the source, and the target deletes what it has got.
 *
 * <p>Limits: all writes at the source stop for the last step, some milliseconds; one copy is made
 * at a time, and none while a data file is being written.
 */
public final class SlotMigrations implements LocalServer.Changes {
  private static final int ACK_EVERY_MS = 1000;

  private final ClusterContext context;
  private final MigrationPolicy policy;
  private final Handoff standard;
  private final SlotCleaner cleaner;
  private final OpenSlots openSlots;
  private final OpenSlotReplication marks;
  private final List<SlotExport> exports = new ArrayList<>();
  private final List<SlotImport> imports = new ArrayList<>();

  /** All that run and the last that have ended, the newest first. */
  private final Deque<SlotMigration> records = new ArrayDeque<>();

  private long acknowledgedMs;

  public SlotMigrations(ClusterContext context, MigrationPolicy policy, Membership membership) {
    this.context = context;
    this.policy = policy;
    this.standard = new EpochHandoff(context, membership);
    this.cleaner = new SlotCleaner(context, this, policy);
    this.openSlots = new OpenSlots(context);
    this.marks = new OpenSlotReplication(context, openSlots, policy);
  }

  /** The slots that move key by key instead. */
  public OpenSlots openSlots() {
    return openSlots;
  }

  public OpenSlotReplication marks() {
    return marks;
  }

  /** The newest first. */
  public Collection<SlotMigration> records() {
    return records;
  }

  public SlotCleaner cleaner() {
    return cleaner;
  }

  public long nowSeconds() {
    return context.env().clock().wallMs() / 1000;
  }

  // ---- begin

  /** Starts to give slots of this node to {@code target}. */
  public void give(BitSet slots, ClusterNode target) {
    SlotMigration record =
        new SlotMigration(
            context.env().entropy().nextId(),
            true,
            slots,
            context.myself().id(),
            target.id(),
            State.CONNECTING,
            nowSeconds());
    note(record);
    SlotExport export =
        new SlotExport(context, this, policy.exportHandoff(standard), record, target);
    exports.add(export);
    openSlots.exporting(slots);
    listen();
    export.start();
  }

  /** Lets {@code source}, which speaks through {@code session}, give slots to this node. */
  public void take(
      String name,
      BitSet slots,
      ClusterNode source,
      String sourceGroup,
      Session session,
      Deferred answer) {
    SlotMigration record =
        new SlotMigration(
            name,
            false,
            slots,
            source.id(),
            context.myself().id(),
            State.WAITING_FOR_ACK,
            nowSeconds());
    note(record);
    SlotImport taken =
        new SlotImport(context, this, policy.importHandoff(sourceGroup, standard), record, session);
    imports.add(taken);
    policy.importStarted();
    listen();
    taken.start(answer);
  }

  /** This replica's primary takes slots, whose keys follow. */
  public void watch(String name, BitSet slots) {
    context.map().unserved().or(slots);
    context.changed();
    if (find(name) == null) {
      note(new SlotMigration(name, false, slots, null, null, State.ON_PRIMARY, nowSeconds()));
    }
  }

  /** What this replica watched is over: where it has failed, the keys are yet to be deleted. */
  public void watched(String name, boolean success, String message) {
    SlotMigration record = find(name);
    if (record == null || record.isOver()) {
      return;
    }
    if (success) {
      context.map().unserved().andNot(record.slots);
      context.changed();
    }
    become(record, success ? State.SUCCESS : State.FAILED, message);
  }

  private SlotMigration find(String name) {
    for (SlotMigration record : records) {
      if (record.name.equals(name)) {
        return record;
      }
    }
    return null;
  }

  private void note(SlotMigration record) {
    context.log().notice("Slot migration: " + record + " begins.");
    records.addFirst(record);
    forgetOld();
  }

  private void forgetOld() {
    long left = context.settings().clusterSlotMigrationLogMaxLen.get();
    for (Iterator<SlotMigration> each = records.iterator(); each.hasNext(); ) {
      if (each.next().isOver() && --left < 0) {
        each.remove();
      }
    }
  }

  // ---- on the way

  /** Notes how far a move is. */
  void become(SlotMigration record, State state, String message) {
    record.become(state, message, nowSeconds());
    String reason = message.isEmpty() ? "" : ": " + message;
    if (record.isOver()) {
      context.log().notice("Slot migration: " + record + " has ended, " + state.word() + reason);
    } else {
      context.log().verbose("Slot migration: " + record + " is " + state.word());
    }
  }

  /** The words that announce slots to their new owner, and to its replicas. */
  static List<String> announcement(SlotMigration record) {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("ESTABLISH", "SOURCE", record.sourceId, "NAME", record.name));
    words.add("SLOTSRANGE");
    words.addAll(SlotRanges.words(record.slots));
    return words;
  }

  /** What nodes say to each other: all of it begins alike. */
  public static String[] sentence(List<String> about) {
    List<String> words = new ArrayList<>(List.of("CLUSTER", "SYNCSLOTS"));
    words.addAll(about);
    return words.toArray(String[]::new);
  }

  void tellReplicas(List<String> about) {
    context.server().tellReplicas(sentence(about));
  }

  @Override
  public void written(int slot, Arguments words) {
    for (SlotExport export : List.copyOf(exports)) {
      if (export.record().slots.get(slot)) {
        export.written(words);
      }
    }
  }

  @Override
  public void writtenEverywhere() {
    failAll("A command has changed keys of many slots meanwhile");
  }

  public void tick() {
    boolean acknowledge = context.nowMs() - acknowledgedMs >= ACK_EVERY_MS;
    acknowledgedMs = acknowledge ? context.nowMs() : acknowledgedMs;
    List.copyOf(exports).forEach(export -> export.tick(acknowledge));
    List.copyOf(imports).forEach(taken -> taken.tick(acknowledge));
    openSlots.tick();
    marks.tick();
  }

  /** Slots may have changed hands. */
  public void review() {
    List.copyOf(exports).forEach(SlotExport::review);
    List.copyOf(imports).forEach(SlotImport::review);
    openSlots.review();
  }

  // ---- what is under way

  /** True while keys that are told to be of this slot may come: nobody may sweep them out. */
  boolean fills(int slot) {
    for (SlotImport taken : imports) {
      if (taken.isPrepared() && taken.record().slots.get(slot)) {
        return true;
      }
    }
    return false;
  }

  public boolean isRunning(String name) {
    return exports.stream().anyMatch(each -> each.record().name.equals(name))
        || imports.stream().anyMatch(each -> each.record().name.equals(name));
  }

  public boolean isImporting() {
    return !imports.isEmpty();
  }

  public boolean isIdle() {
    return exports.isEmpty() && imports.isEmpty();
  }

  /** The handoffs of all running migrations; a copy. */
  public List<Handoff> handoffs() {
    return Stream.concat(
            exports.stream().map(SlotExport::handoff), imports.stream().map(SlotImport::handoff))
        .toList();
  }

  public boolean holdsWrites() {
    return exports.stream().anyMatch(SlotExport::holdsWrites);
  }

  /** True while the slot is on its way from this node. */
  public boolean gives(int slot) {
    return exports.stream().anyMatch(export -> export.record().slots.get(slot));
  }

  /** True while the slot is on its way to this node. */
  public boolean takes(int slot) {
    return imports.stream().anyMatch(taken -> taken.record().slots.get(slot));
  }

  /** True if {@code slot} is being imported in any way, or the policy needs its keys. */
  public boolean expectsKeysOf(int slot) {
    return takes(slot) || policy.needsKeysOf(slot) || context.map().importingFrom(slot) != null;
  }

  // ---- end

  /** An operator gives up what this node gives away; false where there is nothing. */
  public boolean cancel() {
    List<SlotExport> cancelled = List.copyOf(exports);
    cancelled.forEach(export -> export.end(State.CANCELLED, ""));
    return !cancelled.isEmpty();
  }

  /** This node is not what it was: what was under way is given up. */
  public void failAll(String message) {
    List.copyOf(exports).forEach(export -> export.end(State.FAILED, message));
    List.copyOf(imports).forEach(taken -> taken.end(State.FAILED, message));
  }

  void ended(SlotExport export) {
    exports.remove(export);
    if (!holdsWrites()) {
      context.server().resumeWrites(Purpose.SLOTS);
    }
    listen();
    forgetOld();
  }

  void ended(SlotImport taken) {
    imports.remove(taken);
    cleaner.resume();
    listen();
    forgetOld();
  }

  private void listen() {
    context.server().hearChanges(exports.isEmpty() && imports.isEmpty() ? null : this);
  }
}
