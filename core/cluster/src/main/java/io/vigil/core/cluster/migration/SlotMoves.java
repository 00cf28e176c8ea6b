package io.vigil.core.cluster.migration;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.local.ImportRoom;
import io.vigil.core.cluster.local.SlotData;
import io.vigil.core.cluster.migration.SlotMigration.State;
import io.vigil.core.command.common.Deferred;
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
 * <p>Limits: in a cluster all writes at the source stop for the last step, some milliseconds; one
 * copy is made at a time, and none while a data file is being written.
 */
public class SlotMoves implements SlotData.Changes {
  private static final int ACK_EVERY_MS = 1000;

  private final MigrationSite site;
  private final MigrationPolicy policy;
  private final SlotCleaner cleaner;
  private final List<SlotExport> exports = new ArrayList<>();
  private final List<SlotImport> imports = new ArrayList<>();

  /** All that run and the last that have ended, the newest first. */
  private final Deque<SlotMigration> records = new ArrayDeque<>();

  private long acknowledgedMs;

  public SlotMoves(MigrationSite site, MigrationPolicy policy) {
    this.site = site;
    this.policy = policy;
    this.cleaner = new SlotCleaner(site, this, policy);
  }

  /** The newest first. */
  public Collection<SlotMigration> records() {
    return records;
  }

  public SlotCleaner cleaner() {
    return cleaner;
  }

  public long nowSeconds() {
    return site.env().clock().wallMs() / 1000;
  }

  // ---- begin

  /** Starts to give slots of this node to {@code target}. */
  public void give(BitSet slots, MigrationSite.Target target, Handoff handoff) {
    SlotMigration record =
        new SlotMigration(
            site.env().entropy().nextId(),
            true,
            slots,
            site.selfId(),
            target.id(),
            State.CONNECTING,
            nowSeconds());
    note(record);
    SlotExport export = new SlotExport(site, this, handoff, record, target);
    exports.add(export);
    listen();
    export.start();
  }

  /** Lets the source, which speaks through {@code session}, give slots to this node. */
  public void take(
      String name,
      BitSet slots,
      String sourceId,
      Handoff handoff,
      Session session,
      ImportRoom room,
      Deferred answer) {
    SlotMigration record =
        new SlotMigration(
            name, false, slots, sourceId, site.selfId(), State.WAITING_FOR_ACK, nowSeconds());
    note(record);
    SlotImport taken = new SlotImport(site, this, handoff, record, session, room);
    imports.add(taken);
    policy.importStarted();
    listen();
    taken.start(answer);
  }

  void note(SlotMigration record) {
    site.env().log().notice("Slot migration: " + record + " begins.");
    records.addFirst(record);
    forgetOld();
  }

  private void forgetOld() {
    long left = site.settings().clusterSlotMigrationLogMaxLen.get();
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
      site.env().log().notice("Slot migration: " + record + " has ended, " + state.word() + reason);
    } else {
      site.env().log().verbose("Slot migration: " + record + " is " + state.word());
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
    boolean acknowledge = site.nowMs() - acknowledgedMs >= ACK_EVERY_MS;
    acknowledgedMs = acknowledge ? site.nowMs() : acknowledgedMs;
    List.copyOf(exports).forEach(export -> export.tick(acknowledge));
    List.copyOf(imports).forEach(taken -> taken.tick(acknowledge));
  }

  /** Slots may have changed hands. */
  public void reviewExports() {
    List.copyOf(exports).forEach(SlotExport::review);
  }

  void reviewImports() {
    List.copyOf(imports).forEach(SlotImport::review);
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

  /** The slots in the last step of their export; a new set. */
  public BitSet held() {
    BitSet held = new BitSet();
    exports.stream().filter(SlotExport::holdsWrites).forEach(each -> held.or(each.record().slots));
    return held;
  }

  /** True while the slot is on its way from this node. */
  public boolean gives(int slot) {
    return exports.stream().anyMatch(export -> export.record().slots.get(slot));
  }

  /** True while the slot is on its way to this node. */
  public boolean takes(int slot) {
    return imports.stream().anyMatch(taken -> taken.record().slots.get(slot));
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
      site.release();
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
    site.server().hearChanges(exports.isEmpty() && imports.isEmpty() ? null : this);
  }
}
