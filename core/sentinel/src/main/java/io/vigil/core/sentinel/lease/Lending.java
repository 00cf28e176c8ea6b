package io.vigil.core.sentinel.lease;

import io.vigil.core.propagation.InSyncSet;
import io.vigil.core.resp.Reply;
import io.vigil.core.sentinel.monitor.DataNode;
import io.vigil.core.sentinel.monitor.Deadline;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.net.Replies;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The part of this Sentinel in one node's right to write, where the group asks for that: lends it
 * to the primary with every ping, and takes it back from a node that is none any more, so that the
 * next primary need not wait for the end of the loan.
 *
 * <p>The node counts a loan from a moment that it has named, this Sentinel from the moment at which
 * it heard of that, which is later, and for a tenth longer: so here the loan never ends first. The
 * words are those of {@code WriteLease} in {@code replication}.
 *
 * <p>The same messages fetch the primary's {@link InSyncSet}, and confirm that it is stored.
 */
public final class Lending implements DataNode.LeaseRenewal {
  private final DataNode node;
  private final WriteLoans loans;
  private final LongSupplier quorum;

  /** The life of the node that named {@link #namedMs}; null before it has named one. */
  private String run;

  private long namedMs;
  private long heardMs;
  private long lastSentMs = Long.MIN_VALUE / 2;

  /** The last lease must be renewed in time even if down-after has been raised since. */
  private long lastPeriodMs;

  private boolean hasLent;
  private boolean refusalTold;

  // What the node was last told of the quorum, and on which connection.

  private long toldNeeded;
  private long toldOn = -1;

  /** {@code quorum} supplies how many Sentinels must store a set. */
  public Lending(DataNode node, WriteLoans loans, LongSupplier quorum) {
    this.quorum = quorum;
    this.loans = loans;
    this.node = node;
  }

  /** Sends what is due on the node's link. */
  @Override
  public void act(long nowMs, Deadline deadline) {
    MonitoredPrimary group = node.primary();
    boolean lends = group.writer() == node;
    boolean publishes = node.report().publishesInSyncSet();

    if (!group.lendsWrites()) {
      return;
    }
    if (!lends && !loans.isHeldBy(node.address(), nowMs)) {
      // A replica must know the quorum before it is promoted.
      boolean told = toldOn == node.link().connectionCount() && toldNeeded == quorum.getAsLong();
      if (publishes && !told && node.link().canSend()) {
        send(List.of(), false);
      }
      return;
    }
    DataNode writer = group.writer();
    if (!lends
        && writer != null
        && node.sentinel().names().areSame(node.address(), writer.address())) {
      return; // The primary is also listed under an alias: this would revoke its own lease.
    }
    long periodMs = node.sentinel().timings().pingPeriodFor(group.downAfterMs());
    boolean fresh = run != null && nowMs - heardMs < periodMs * 2;
    long freeMs = lends ? loans.freeForMs(node.address()) : nowMs;
    boolean canLend = lends && fresh && freeMs <= nowMs;
    long dueMs = canLend && !hasLent ? nowMs : lastSentMs + Math.min(periodMs, lastPeriodMs);
    if (nowMs >= dueMs && node.link().canSend()) {
      lastSentMs = nowMs;
      lastPeriodMs = periodMs;
      dueMs = nowMs + periodMs;
      if (lends) {
        send(canLend ? loan(group) : List.of(), false);
      } else {
        send(List.of("FOR", "0"), true);
      }
    }
    deadline.at(freeMs > nowMs ? Math.min(dueMs, freeMs) : dueMs);
  }

  @Override
  public void renewNow() {
    lastSentMs = Long.MIN_VALUE / 2;
    node.step();
  }

  @Override
  public void leave() {
    if (node.report().publishesInSyncSet() && node.link().canSend()) {
      String id = node.sentinel().myId();
      node.link().sendOrder(reply -> {}, node.command("REPLCONF"), "LEASE", id, "LEFT", "1");
    }
  }

  private List<String> statement() {
    MonitoredPrimary group = node.primary();
    toldNeeded = quorum.getAsLong();
    toldOn = node.link().connectionCount();
    List<String> words = new ArrayList<>();
    Collections.addAll(words, "AT", group.ownAddress(), "NEEDED", Long.toString(toldNeeded));
    if (group.writer() == node) {
      Collections.addAll(words, "HAS", Long.toString(group.inSync().confirmed()));
    }
    return words;
  }

  private List<String> loan(MonitoredPrimary group) {
    hasLent = true;
    loans.lent(node.address(), heardMs + group.downAfterMs());
    String forMs = Long.toString(group.downAfterMs() * 9 / 10);
    return List.of("RUN", run, "SINCE", Long.toString(namedMs), "FOR", forMs);
  }

  private void send(List<String> options, boolean takesBack) {
    List<String> words = new ArrayList<>();
    Collections.addAll(words, node.command("REPLCONF"), "LEASE", node.sentinel().myId());
    words.addAll(options);
    if (node.report().publishesInSyncSet()) {
      words.addAll(statement());
    }
    node.link().send(reply -> answered(reply, takesBack), words.toArray(String[]::new));
  }

  private void answered(Reply reply, boolean takesBack) {
    if (node.isReleased()) {
      return;
    }
    if (reply instanceof Reply.Failure failure) {
      refused(failure, takesBack);
      return;
    }
    if (!(reply instanceof Reply.Array array)
        || array.elements().size() < 2
        || !(array.elements().get(1) instanceof Reply.Int moment)) {
      return;
    }
    String answering = Replies.text(array.elements().get(0));
    boolean isAnother = !answering.equals(run);
    run = answering;
    namedMs = moment.value();
    heardMs = node.sentinel().nowMs();
    if (takesBack) {
      returned();
    } else if (isAnother || !hasLent) {
      hasLent = false; // What was lent to an earlier life is lost with it.
      node.step();
    }
    if (array.elements().size() > 2 && node.primary().writer() == node) {
      node.primary().inSync().learn(InSyncSet.parse(array.elements().get(2).asText()));
    }
  }

  private void returned() {
    hasLent = false;
    loans.returned(node.address());
    DataNode writer = node.primary().writer();
    if (writer != null) {
      writer.step();
    }
  }

  /** A server that does not know the words holds no lease; one that forbids them may. */
  private void refused(Reply.Failure failure, boolean takesBack) {
    if (failure.code().equals("ERR") && takesBack) {
      returned();
    } else if (!refusalTold) {
      refusalTold = true;
      node.sentinel()
          .log()
          .warning(
              node.describe()
                  + " refuses the write lease, which keeps a failover from losing writes: "
                  + failure.text());
    }
  }
}
