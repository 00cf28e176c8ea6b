package io.vigil.core.cluster;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.cluster.SlotMigration.State;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.propagation.Position;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.ClientPause.Purpose;
import java.util.List;
import java.util.Locale;

/**
 * Slots of this node on their way to another one: its half of what {@link SlotMigrations} shows.
 *
 * <p>Changes wait here while the copy is being sent, as they begin where it ends.
 *
 * <p>Once the target may take the slots, only it knows whether it has. Writes stay paused until it
 * says so, or says something else so much later that it cannot take them any more; or until it has
 * been silent for as long as makes others give it up.
 */
final class SlotExport implements SlotLink.Events, LocalServer.Copy {
  /** The copy waits while more than this is unsent. */
  private static final int COPY_AHEAD_BYTES = 1 << 20;

  /**
   * Writes stop once no more than this is unsent, so that they do not stop for long; an operator
   * may allow more.
   */
  private static final int LAST_BYTES = 64 << 10;

  /** So soon after its writes have stopped the target must have asked for the slots. */
  private static final int PAUSE_MS = 5000;

  private final Cluster cluster;
  private final SlotMigration record;
  private final ClusterNode target;
  private final OutputBuffer changes = new OutputBuffer();
  private final ReplyWriter changeWriter = new ReplyWriter(changes);
  private final boolean strong;
  private SlotLink link;

  /** The ledger has given up the slots, which the target hears once that has committed. */
  private boolean releasing;

  /** Answers that the target still owes: to AUTH, and to the announcement of the slots. */
  private int awaitedAnswers;

  private Runnable resumeCopy;
  private boolean copying;
  private boolean pauseWanted;
  private long heardMs;
  private long stepMs;

  SlotExport(Cluster cluster, SlotMigration record, ClusterNode target) {
    this.cluster = cluster;
    this.record = record;
    this.target = target;
    this.strong = cluster.strong.isActive();
    this.heardMs = cluster.nowMs();
  }

  boolean isStrong() {
    return strong;
  }

  SlotMigration record() {
    return record;
  }

  void start() {
    Dialer dialer =
        new Dialer(
            cluster.env,
            cluster.settings.bindSourceAddr.orNull(),
            cluster.settings.tlsReplication.get());
    link = new SlotLink(cluster.env.clock(), this);
    link.dial(dialer, target.address.client(), LinkPolicy.timeout(timeoutMs()));
  }

  private long timeoutMs() {
    return cluster.settings.replTimeoutSeconds.get() * 1000;
  }

  private void become(State state) {
    stepMs = cluster.nowMs();
    cluster.migrations.become(record, state, "");
  }

  // ---- the link

  @Override
  public void opened() {
    String password = cluster.settings.masterAuth.orNull();
    String user = cluster.settings.masterUser.orNull();
    if (link.sendAuth(new Credentials(user, password))) {
      awaitedAnswers++;
    }
    awaitedAnswers++;
    List<String> announcement = SlotMigrations.announcement(record);
    if (strong) {
      announcement.addAll(List.of("STRONG", cluster.strong.consensus.view().group()));
    }
    link.say(announcement);
  }

  @Override
  public void answered(String error) {
    if (error != null) {
      end(State.FAILED, "The target has refused: " + error);
    } else if (awaitedAnswers > 0 && --awaitedAnswers == 0) {
      heard();
      link.say("ACK");
      become(State.WAITING_TO_SNAPSHOT);
      copy();
    }
  }

  private void heard() {
    heardMs = cluster.nowMs();
    record.heardSeconds = cluster.migrations.nowSeconds();
  }

  @Override
  public void said(String word) {
    heard();
    if (word.startsWith(SlotImport.PREPARED)) {
      grant(word.substring(SlotImport.PREPARED.length()).toLowerCase(Locale.ROOT));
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
    if (cluster.server.copySlots(record.slots, this)) {
      copying = true;
      become(State.SNAPSHOTTING);
    }
  }

  @Override
  public boolean take(byte[] commands, Runnable resume) {
    if (record.isOver()) {
      return true;
    }
    record.copiedBytes += commands.length;
    link.output().writeShared(commands, 0, commands.length);
    link.flush();
    resumeCopy = link.pendingBytes() > COPY_AHEAD_BYTES ? resume : null;
    return resumeCopy == null;
  }

  @Override
  public void drained() {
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
    changeWriter.array(words.count());
    for (int i = 0; i < words.count(); i++) {
      changeWriter.bulk(words.array(i), words.offset(i), words.length(i));
    }
    long most = cluster.server.mostUnsentBytes();
    if (most > 0 && changes.pendingBytes() + link.pendingBytes() > most) {
      end(State.FAILED, "The target cannot keep up with the write rate");
    } else if (state == State.REPLICATING) {
      changes.moveTo(link.output());
      link.flush();
    }
  }

  // ---- the slots change hands

  private void pauseWhenDue() {
    boolean ready = pauseWanted && record.state() == State.REPLICATING;
    long most = cluster.settings.slotMigrationMaxFailoverReplBytes.get();
    boolean near = most < 0 || link.pendingBytes() <= Math.max(most, LAST_BYTES);
    if (ready && near && cluster.isFree()) {
      cluster.server.pauseWrites(Purpose.SLOTS, 2 * PAUSE_MS);
      become(State.PAUSED);
      link.say("PAUSED");
    }
  }

  /** {@code targetGroup} is empty outside strong mode. */
  private void grant(String targetGroup) {
    if (record.state() != State.PAUSED || !isOwner() || strong != Position.isId(targetGroup)) {
      end(State.FAILED, "The target requested the slots at an unexpected stage");
      return;
    }
    cluster.server.pauseWrites(Purpose.SLOTS, 2 * silenceMs());
    become(State.GRANTED);
    releasing = strong;
    if (strong) {
      cluster.strong.transfers.release(record, targetGroup);
    } else {
      link.say("FAILOVER-GRANTED");
    }
  }

  void ledgerCommitted() {
    if (releasing) {
      releasing = false;
      link.say("FAILOVER-GRANTED");
    }
  }

  private long silenceMs() {
    return Math.max(cluster.timeoutMs(), 2 * SlotImport.TAKE_WITHIN_MS);
  }

  /** True while writes wait for it. */
  boolean holdsWrites() {
    return record.state() == State.PAUSED || record.state() == State.GRANTED;
  }

  private boolean isOwner() {
    ClusterNode self = cluster.map.myself();
    return record.slots.stream().allMatch(slot -> cluster.map.owner(slot) == self);
  }

  /** Slots have changed hands: perhaps these. */
  void review() {
    if (isOwner()) {
      return;
    }
    boolean given = record.slots.stream().allMatch(slot -> cluster.map.owner(slot) == target);
    if (given && record.state() == State.GRANTED) {
      end(State.SUCCESS, "");
    } else {
      end(State.FAILED, "Another node now owns one of the slots");
    }
  }

  /** Does what is due; called ten times a second. */
  void tick(boolean acknowledge) {
    long nowMs = cluster.nowMs();
    State state = record.state();
    if (state == State.GRANTED) {
      boolean fenced = nowMs - stepMs > 2 * SlotImport.TAKE_WITHIN_MS;
      boolean denied = target.dataReceivedMs - stepMs > 2 * SlotImport.TAKE_WITHIN_MS;
      if (fenced && (denied || nowMs - stepMs > silenceMs())) {
        end(
            State.FAILED,
            strong
                ? "The target has not confirmed yet; it takes the slots once it can reach this"
                    + " shard"
                : "The target has not taken the slots");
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
    cluster.migrations.become(record, state, message);
    if (copying) {
      cluster.server.endCopy();
    }
    link.close("the slot migration has ended");
    changes.clear();
    cluster.migrations.ended(this);
  }
}
