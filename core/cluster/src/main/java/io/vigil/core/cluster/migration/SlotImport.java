package io.vigil.core.cluster.migration;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.local.ImportRoom;
import io.vigil.core.cluster.migration.SlotMigration.State;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Dialog;
import io.vigil.core.session.Session;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Slots of another node on their way here: its half of what {@link SlotMoves} shows.
 *
 * <p>Their keys lie among those of this node, marked as {@linkplain MigrationSite#unserved
 * unserved}; the marks stand in the file, so that whatever happens they are deleted unless this
 * node gets the slots. Before it asks for them, a replica must have the keys too.
 */
final class SlotImport implements Dialog {
  /** A grant that comes later than this after the question is too old to be used. */
  static final int TAKE_WITHIN_MS = 2000;

  static final int CHECK_MS = 5;

  /** For so long a replica may keep the source waiting while its writes are stopped. */
  private static final int SAFETY_MS = 1000;

  /** The error for a key that the target cannot take; its groups are the message and the slot. */
  static final Pattern KEY_REFUSAL = Pattern.compile("ERR (The key '.*' in slot (\\d{1,5}) .*)");

  private static final int REFUSAL_MS = 2000;

  private final MigrationSite site;
  private final SlotMoves migrations;
  private final Handoff handoff;
  private final SlotMigration record;
  private final Session session;
  private final ImportRoom room;
  private final Pace pace;

  /** True once the keys that were here before are gone. */
  private boolean prepared;

  private long heardMs;
  private long requestedMs;
  private long toldReplicas;

  SlotImport(
      MigrationSite site,
      SlotMoves migrations,
      Handoff handoff,
      SlotMigration record,
      Session session,
      ImportRoom room) {
    this.site = site;
    this.migrations = migrations;
    this.handoff = handoff;
    this.record = record;
    this.session = session;
    this.room = room;
    this.pace = new Pace(site);
    this.heardMs = site.nowMs();
  }

  Handoff handoff() {
    return handoff;
  }

  SlotMigration record() {
    return record;
  }

  /** True once keys of these slots may be new ones, which must not be swept out. */
  boolean isPrepared() {
    return prepared;
  }

  /** Answers once the slots are empty and their marks on disk. */
  void start(Deferred answer) {
    record.slots.stream()
        .filter(slot -> site.server().keysIn(slot) > 0)
        .forEach(migrations.cleaner()::add);
    awaitEmptySlots(answer);
  }

  private void awaitEmptySlots(Deferred answer) {
    if (record.isOver() || session.isClosing()) {
      end(State.FAILED, "The source disconnected");
      answer.complete(reply -> reply.error("ERR " + record.message()));
    } else if (!handoff.isReadyToImport()
        || !site.mayImport()
        || record.slots.stream().anyMatch(slot -> site.server().keysIn(slot) > 0)) {
      site.schedule(CHECK_MS, () -> awaitEmptySlots(answer));
    } else {
      prepare(answer);
    }
  }

  private void prepare(Deferred answer) {
    String shortage = room.reserve();
    if (shortage != null) {
      finish(State.FAILED, shortage);
      answer.complete(reply -> reply.error("OOM " + shortage));
      return;
    }
    prepared = true;
    site.unserved().or(record.slots);
    site.saveUnserved(error -> admit(answer, error));
  }

  private void admit(Deferred answer, String error) {
    if (error != null) {
      finish(State.FAILED, "The slots' migration state could not be saved: " + error);
    }
    if (record.isOver()) {
      answer.complete(reply -> reply.error("ERR " + record.message()));
      return;
    }
    tellReplicas();
    answer.complete(ReplyWriter::ok);
    session.becomeSlotSource(this);
  }

  private void tellReplicas() {
    toldReplicas = site.server().fullSynchronisations();
    site.tellReplicas(SlotMoves.announcement(record));
  }

  private void become(State state) {
    migrations.become(record, state, "");
  }

  // ---- what the source says

  @Override
  public void said(Arguments words) {
    if (record.isOver()) {
      return;
    }
    boolean about = words.count() == 3 && words.is(0, "CLUSTER") && words.is(1, "SYNCSLOTS");
    if (about) {
      heardMs = site.nowMs();
      record.heardSeconds = migrations.nowSeconds();
      follow(words.text(2).toUpperCase(Locale.ROOT));
    } else {
      apply(words);
    }
  }

  private void apply(Arguments words) {
    String shortage = room.enter(words.totalBytes());
    boolean applied = false;
    if (shortage == null) {
      applied = site.server().apply(session, record.slots, words);
      shortage = room.leave();
    }
    if (!applied || shortage != null) {
      refuse(words, shortage);
    } else if (pace.isAhead(site.server().offset())) {
      session.input().suspend(null, true);
      site.schedule(1, this::resumeInTime);
    }
  }

  @Override
  public void tooLarge(Arguments outline) {
    if (!record.isOver()) {
      refuse(outline, "The target has no room for a request of this size");
    }
  }

  /**
   * Tells the source which key has failed, if any, so that it can move the other slots.
   *
   * @param shortage null if the command itself has failed
   */
  private void refuse(Arguments words, String shortage) {
    int key = site.server().firstKey(words);
    // An outline has an empty word for a key that was not read.
    int slot = key < 0 || words.length(key) == 0 ? -1 : KeySlot.of(words, key);
    if (slot < 0 || !record.slots.get(slot)) {
      String failure = ", which failed or is not a write to the migrating slots";
      end(State.FAILED, shortage != null ? shortage : "The source sent " + words.text(0) + failure);
      return;
    }
    String name = SlotMigration.shownKey(words.array(key), words.offset(key), words.length(key));
    String message =
        ("The key '" + site.env().log().userData(name) + "' in slot " + slot)
            + " does not fit in the target's free memory"
            + (shortage == null ? ", or the target cannot load it" : ". " + shortage);
    finish(State.FAILED, message);
    session.pushWriter().error("ERR " + message);
    session.flush();
    // The source closes the link. Closing it here would reset it, and could lose the error.
    site.schedule(REFUSAL_MS, () -> end(State.FAILED, message));
  }

  private void resumeInTime() {
    if (record.isOver()) {
      return;
    }
    if (pace.isAhead(site.server().offset())) {
      site.schedule(1, this::resumeInTime);
    } else {
      session.input().resume();
    }
  }

  private void follow(String word) {
    switch (word) {
      case "ACK" -> {
        if (record.state() == State.WAITING_FOR_ACK) {
          become(State.RECEIVING_SNAPSHOT);
        }
      }
      case "SNAPSHOT-EOF" -> {
        become(State.WAITING_FOR_PAUSED);
        long offset = site.server().offset();
        whenSafe(Long.MAX_VALUE, () -> requestPause(offset));
      }
      case "PAUSED" -> whenSafe(site.nowMs() + SAFETY_MS, this::ask);
      case "FAILOVER-GRANTED" -> takeSlots();
      default -> end(State.FAILED, "The source sent " + word + ", which is not a known message");
    }
  }

  /** Runs {@code next} once a replica has what has come so far, or the time is up. */
  private void whenSafe(long untilMs, Runnable next) {
    long offset = site.server().offset();
    site.schedule(0, () -> checkSafety(offset, untilMs, next));
  }

  private void checkSafety(long offset, long untilMs, Runnable next) {
    if (record.isOver()) {
      return;
    }
    boolean replicated = site.server().isSafe(offset) || site.nowMs() >= untilMs;
    if (replicated && !site.server().awaitsFsync(offset) && site.isFree()) {
      next.run();
    } else {
      site.schedule(CHECK_MS, () -> checkSafety(offset, untilMs, next));
    }
  }

  private void requestPause(long copiedOffset) {
    if (site.server().isDurable(copiedOffset)) {
      say("REQUEST-PAUSE");
    } else {
      site.schedule(CHECK_MS, () -> whenSafe(Long.MAX_VALUE, () -> requestPause(copiedOffset)));
    }
  }

  private void ask() {
    requestedMs = site.nowMs();
    become(State.REQUESTED);
    handoff.request(record, this::say);
  }

  private void say(String word) {
    ReplyWriter writer = session.pushWriter();
    writer.array(3);
    writer.bulk("CLUSTER");
    writer.bulk("SYNCSLOTS");
    writer.bulk(word);
    session.flush();
  }

  private void takeSlots() {
    if (record.state() == State.REQUESTED && !handoff.grantExpires() && !site.isFree()) {
      site.schedule(CHECK_MS, this::takeSlots);
      return;
    }
    boolean timely = !handoff.grantExpires() || site.nowMs() - requestedMs < TAKE_WITHIN_MS;
    if (record.state() != State.REQUESTED || !timely) {
      end(State.FAILED, "The source granted the slots too late");
      return;
    }
    become(State.GRANTED);
    // In the stream right behind the last key: a replica that has this has them all.
    site.tellReplicas(List.of("FINISH", "STATE", "SUCCESS", "NAME", record.name));
    handoff.take(record);
    end(State.SUCCESS, "");
  }

  // ---- the end

  @Override
  public void left() {
    end(
        State.FAILED,
        "Connection lost to source. Check CLUSTER GETSLOTMIGRATIONS on the source node for more"
            + " information.");
  }

  /** Slots have changed hands: perhaps these, and to somebody else. */
  void review() {
    boolean kept = record.slots.stream().mapToObj(site::ownerId).allMatch(record.sourceId::equals);
    if (!kept) {
      end(State.FAILED, "The source does not serve all of the slots any more");
    }
  }

  /** Does what is due; called ten times a second. */
  void tick(boolean acknowledge) {
    if (!prepared) {
      return;
    }
    // A grant may be waiting, so the target must soon ask the source's successor instead.
    boolean inDoubt = !handoff.grantExpires() && record.state() == State.REQUESTED;
    if (site.nowMs() - heardMs
        > (inDoubt ? TAKE_WITHIN_MS : site.settings().replTimeoutSeconds.get() * 1000)) {
      end(State.FAILED, "The source timed out");
      return;
    }
    if (acknowledge && record.state() != State.WAITING_FOR_ACK) {
      say("ACK");
    }
    if (toldReplicas != site.server().fullSynchronisations()) {
      tellReplicas();
    }
  }

  /** It is over, for good or not. */
  void end(State state, String message) {
    finish(state, message);
    if (session.origin().mustObey()) {
      session.close("the slot migration has ended");
    }
  }

  private void finish(State state, String message) {
    if (record.isOver()) {
      return;
    }
    room.release();
    migrations.become(record, state, message);
    if (state != State.SUCCESS && prepared) {
      site.tellReplicas(
          List.of("FINISH", "STATE", "FAILED", "NAME", record.name, "MESSAGE", message));
    }
    migrations.ended(this);
  }
}
