package io.vigil.core.cluster.migration;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.cluster.local.SlotData;
import io.vigil.core.cluster.migration.SlotMigration.State;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.resp.ReplyWriter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;

/**
 * Slots of this node on their way to another one: its half of what {@link SlotMoves} shows.
 *
 * <p>Changes wait here while the copy is being sent, as they begin where it ends.
 *
 * <p>Once the target may take the slots, only it knows whether it has. Writes stay paused until it
 * says so, or says something else so much later that it cannot take them any more; or until it has
 * been silent for as long as makes others give it up.
 */
final class SlotExport implements SlotLink.Events, SlotData.Copy {
  /** The copy waits while more than this is unsent. */
  private static final int COPY_AHEAD_BYTES = 1 << 20;

  /**
   * Writes stop once no more than this is unsent, so that they do not stop for long; an operator
   * may allow more.
   */
  private static final int LAST_BYTES = 64 << 10;

  /** So soon after its writes have stopped the target must have asked for the slots. */
  private static final int PAUSE_MS = 5000;

  private final MigrationSite site;
  private final SlotMoves migrations;
  private final Handoff handoff;
  private final SlotMigration record;
  private final MigrationSite.Target target;
  private final OutputBuffer changes = new OutputBuffer();
  private final ReplyWriter changeWriter = new ReplyWriter(changes);
  private SlotLink link;

  /** Answers that the target still owes: to AUTH, and to the announcement of the slots. */
  private int awaitedAnswers;

  /** Where the last command of the copy ends in the link's output. */
  private long copyEnd;

  private long heldBytes;
  private long chargedBytes;
  private Runnable resumeCopy;
  private boolean copying;
  private boolean pauseWanted;
  private long heardMs;
  private long stepMs;

  SlotExport(
      MigrationSite site,
      SlotMoves migrations,
      Handoff handoff,
      SlotMigration record,
      MigrationSite.Target target) {
    this.site = site;
    this.migrations = migrations;
    this.handoff = handoff;
    this.record = record;
    this.target = target;

    this.heardMs = site.nowMs();
  }

  Handoff handoff() {
    return handoff;
  }

  SlotMigration record() {
    return record;
  }

  void start() {
    link = new SlotLink(site.env().clock(), this);
    link.dial(site.dialer(), target.address(), LinkPolicy.timeout(timeoutMs()));
  }

  private long timeoutMs() {
    return site.settings().replTimeoutSeconds.get() * 1000;
  }

  private void become(State state) {
    stepMs = site.nowMs();
    migrations.become(record, state, "");
  }

  // ---- the link

  @Override
  public void opened() {
    if (link.sendAuth(site.credentials())) {
      awaitedAnswers++;
    }
    awaitedAnswers++;
    site.establishArguments(record, handoff, this::announce);
  }

  private void announce(List<String> arguments) {
    List<String> announcement = SlotMoves.announcement(record);
    announcement.addAll(arguments);
    link.sendCommand(site.request(announcement));
  }

  @Override
  public void answered(String error) {
    Matcher refusal = SlotImport.KEY_REFUSAL.matcher(error == null ? "" : error);
    if (refusal.matches()) {
      failAt(Integer.parseInt(refusal.group(2)), refusal.group(1));
    } else if (error != null) {
      end(State.FAILED, "The target has refused: " + error);
    } else if (awaitedAnswers > 0 && --awaitedAnswers == 0) {
      heard();
      link.say("ACK");
      become(State.WAITING_TO_SNAPSHOT);
      copy();
    }
  }

  private void heard() {
    heardMs = site.nowMs();
    record.heardSeconds = migrations.nowSeconds();
  }

  @Override
  public void said(String word) {
    heard();
    if (word.startsWith(Handoff.PREPARED)) {
      grant(word.substring(Handoff.PREPARED.length()).toLowerCase(Locale.ROOT));
      return;
    }
    switch (word) {
      case "ACK" -> {} // It is there, which is all it says.
      case "REQUEST-PAUSE" -> {
        pauseWanted = true;
        pauseWhenDue();
      }
      case "REQUEST-FAILOVER" -> grant("");
      default -> end(State.FAILED, "The target sent " + word + ", which is not a known message");
    }
  }

  @Override
  public void closed(String reason) {
    if (record.state() != State.GRANTED) {
      end(State.FAILED, "Connection lost to target: " + reason);
    }
  }

  // ---- the copy, and what changes meanwhile

  private void copy() {
    if (site.server().copySlots(record.slots, this)) {
      copying = true;
      become(State.SNAPSHOTTING);
    }
  }

  @Override
  public boolean take(List<byte[]> commands, long held, Runnable resume) {
    if (record.isOver()) {
      return true;
    }
    for (byte[] piece : commands) {
      record.copiedBytes += piece.length;
      link.output().writeShared(piece, 0, piece.length);
      copyEnd = link.output().writtenBytes();
    }
    link.flush();
    heldBytes = held;
    chargeCopy();
    if (record.isOver()) {
      return true;
    }
    resumeCopy = link.pendingBytes() > COPY_AHEAD_BYTES ? resume : null;
    return resumeCopy == null;
  }

  @Override
  public void tooLarge(int slot, String key) {
    failAt(
        slot,
        "The key '"
            + site.env().log().userData(key)
            + "' in slot "
            + slot
            + " does not fit in the source's free vigil_memory_budget");
  }

  private void failAt(int slot, String message) {
    if (!record.isOver() && record.slots.get(slot)) {
      record.failedSlot = slot;
    }
    end(State.FAILED, message);
  }

  private long unsentCopyBytes() {
    return Math.max(0, link.pendingBytes() - (link.output().writtenBytes() - copyEnd));
  }

  private void chargeCopy() {
    long bytes = record.isOver() ? 0 : heldBytes + unsentCopyBytes();
    site.server().budget().charge(bytes - chargedBytes);
    chargedBytes = bytes;
  }

  @Override
  public void drained() {
    chargeCopy();
    if (resumeCopy != null) {
      Runnable resume = resumeCopy;
      resumeCopy = null;
      resume.run();
    }
    pauseWhenDue();
  }

  @Override
  public void ended(String failure) {
    copying = false;
    if (record.isOver()) {
      return;
    }
    if (failure != null) {
      end(State.FAILED, "The keys could not be copied: " + failure);
      return;
    }
    link.say("SNAPSHOT-EOF");
    changes.moveTo(link.output());
    link.flush();
    become(State.REPLICATING);
  }

  /** Keys of these slots have changed. */
  void written(Arguments words) {
    State state = record.state();
    if (state == State.PAUSED) {
      end(State.FAILED, "A write arrived while writes were paused");
    }
    if (state != State.SNAPSHOTTING && state != State.REPLICATING) {
      return; // Not yet copied.
    }
    long most = site.server().mostUnsentBytes();
    long waiting = changes.pendingBytes() + link.pendingBytes() - unsentCopyBytes();
    if (most > 0 && waiting + words.totalBytes() > most) {
      end(State.FAILED, "The target cannot keep up with the write rate");
      return;
    }
    changeWriter.array(words.count());
    for (int i = 0; i < words.count(); i++) {
      changeWriter.bulk(words.array(i), words.offset(i), words.length(i));
    }
    if (state == State.REPLICATING) {
      changes.moveTo(link.output());
      link.flush();
    }
  }

  // ---- the slots change hands

  private void pauseWhenDue() {
    boolean ready = pauseWanted && record.state() == State.REPLICATING;
    long most = site.settings().slotMigrationMaxFailoverReplBytes.get();
    boolean near = most < 0 || link.pendingBytes() <= Math.max(most, LAST_BYTES);
    if (ready && near && site.isFree()) {
      become(State.PAUSED);
      site.hold(2 * PAUSE_MS);
      link.say("PAUSED");
    }
  }

  /** {@code targetGroup} is empty if the target named none. */
  private void grant(String targetGroup) {
    if (record.state() == State.PAUSED && !site.isFree()) {
      site.schedule(SlotImport.CHECK_MS, () -> grant(targetGroup));
      return;
    }
    if (record.state() != State.PAUSED || !isOwner() || !handoff.accepts(targetGroup)) {
      end(State.FAILED, "The target requested the slots at an unexpected stage");
      return;
    }
    site.hold(2 * silenceMs());
    become(State.GRANTED);
    handoff.release(record, targetGroup, () -> link.say("FAILOVER-GRANTED"));
  }

  private long silenceMs() {
    return Math.max(site.timeoutMs(), 2 * SlotImport.TAKE_WITHIN_MS);
  }

  /** True while writes wait for it. */
  boolean holdsWrites() {
    return record.state() == State.PAUSED || record.state() == State.GRANTED;
  }

  private boolean isOwner() {
    return belongTo(record.sourceId);
  }

  private boolean belongTo(String id) {
    return record.slots.stream().allMatch(slot -> id.equals(site.ownerId(slot)));
  }

  /** Slots have changed hands: perhaps these. */
  void review() {
    if (isOwner()) {
      return;
    }
    if (belongTo(target.id()) && record.state() == State.GRANTED) {
      end(State.SUCCESS, "");
    } else {
      end(State.FAILED, "Another node now owns one of the slots");
    }
  }

  /** Does what is due; called ten times a second. */
  void tick(boolean acknowledge) {
    long nowMs = site.nowMs();
    State state = record.state();
    if (state == State.GRANTED) {
      boolean fenced = nowMs - stepMs > 2 * SlotImport.TAKE_WITHIN_MS;
      boolean denied = target.heardMs().getAsLong() - stepMs > 2 * SlotImport.TAKE_WITHIN_MS;
      if (fenced && (denied || nowMs - stepMs > silenceMs())) {
        end(State.FAILED, handoff.unconfirmedMessage());
      }
    } else if (state == State.PAUSED && nowMs - stepMs > PAUSE_MS) {
      end(State.FAILED, "The target did not ask for the slots in time");
    } else if (nowMs - heardMs > timeoutMs()) {
      end(State.FAILED, "The target timed out");
    } else if (state != State.CONNECTING) {
      if (acknowledge) {
        link.say("ACK");
      }
      if (state == State.WAITING_TO_SNAPSHOT) {
        copy();
      }
      pauseWhenDue();
    }
  }

  /** It is over, for good or not. */
  void end(State state, String message) {
    if (record.isOver()) {
      return;
    }
    migrations.become(record, state, message);
    if (copying) {
      site.server().endCopy();
    }
    link.close("the slot migration has ended");
    changes.clear();
    chargeCopy();
    migrations.ended(this);
  }
}
