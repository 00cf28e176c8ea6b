package io.vigil.core.shared;

import io.vigil.core.base.Address;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Env;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.resp.Reply;
import io.vigil.core.role.Replication;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a node asks of its primary after a start or a failover, over a short-lived link.
 *
 * <pre>
 *   REPLCONF SHARED-FILES values           this is what my files say
 *   REPLCONF SHARED record                 take this edit of my files; replies with its offset
 *   REPLCONF SHARED-CHECK "offset digest"  publish everything again if my entries differ, as they
 *                                          do if this node ever ran without sharing
 * </pre>
 */
final class Proposals implements RespLink.Events {
  static final String EDIT = "SHARED";
  static final String FILES = "SHARED-FILES";
  static final String CHECK = "SHARED-CHECK";

  static final LinkPolicy POLICY = LinkPolicy.timeout(5_000);
  private static final long RETRY_MS = 500;

  private final SharedState state;
  private final Env env;
  private final Replication node;
  private final ReplicationStream stream;

  /** Edits that the primary has taken, with the offsets at which they are in its stream. */
  private final Map<SharedRecord, Long> taken = new LinkedHashMap<>();

  /** The replication id and role for which {@link #taken} holds. */
  private String history = "";

  /** The version of this node's files that the current primary knows. */
  private long reported = -1;

  private boolean checked;
  private RespLink link;
  private long retryAtMs = Long.MIN_VALUE;

  Proposals(SharedState state, Env env, Replication node, ReplicationStream stream) {
    this.state = state;
    this.env = env;
    this.node = node;
    this.stream = stream;
  }

  /** Drops what held only under the previous primary. */
  void noticeFailover() {
    String current = stream.id() + node.role.isReplica();
    if (!history.equals(current)) {
      history = current;
      taken.clear(); // The failover may have discarded them.
      reported = -1;
      state.agreement.forgetReports();
      close();
    }
  }

  /** ACL LOAD can repeat an edit that the group has taken and undone since. */
  void startOver() {
    taken.keySet().removeIf(edit -> Kind.USER.includes(edit.name()));
    retryAtMs = Long.MIN_VALUE;
    close();
  }

  /** Call only while no script or load runs. */
  void step() {
    noticeFailover();
    if (node.role.isReplica() && !node.replica.isConnected()) {
      reported = -1; // A primary can restart and keep its replication id.
    }
    settle();
    if (link != null && (link.isClosed() || link.isStale(POLICY) || !node.role.isReplica())) {
      close();
    }
    if (state.mayPublish()) {
      checked = true;
      for (SharedRecord edit : state.edits.all()) {
        if (!taken.containsKey(edit)) {
          state.notices.acceptOwn(edit);
          taken.put(edit, stream.offset());
        }
      }
      if (mustReport()) {
        reported = state.edits.version;
        state.agreement.receive(state.agreement.self(), FileValues.parse(report()));
      }
      state.agreement.step();
    } else if (link == null && hasQuestions() && env.clock().monotonicMs() >= retryAtMs) {
      retryAtMs = env.clock().monotonicMs() + RETRY_MS;
      Address primary = node.role.primary();
      link =
          RespLink.connect(
              node.links.dialer(), primary, POLICY, () -> node.links.credentials(), this);
    }
  }

  private boolean hasQuestions() {
    // The login itself tells the primary a new key.
    boolean hasNewKey = state.auth != null && state.auth.keys.awaitsPublication();
    return node.role.isReplica()
        && node.replica.isConnected()
        && (!checked || hasNewKey || mustReport() || !open().isEmpty());
  }

  private boolean mustReport() {
    return reported != state.edits.version && state.agreement.mayReport();
  }

  private String report() {
    FileValues running = FileValues.of(state.entries);
    HeldEdits held = state.edits.held;
    held.upgrade(state.edits.inFiles, running);
    return state.edits.inFiles.encode(
        held.names().stream().filter(name -> held.isRequested(name, running.get(name))).toList(),
        state.loads.heldUsers());
  }

  private List<SharedRecord> open() {
    return state.edits.all().stream().filter(edit -> !taken.containsKey(edit)).toList();
  }

  /** True if an edit of this value has yet to reach the entries. */
  boolean isUnderWay(String name) {
    return state.edits.all().stream()
        .anyMatch(edit -> FileValues.namesIn(edit.name()).contains(name));
  }

  private void settle() {
    List<SharedRecord> done =
        state.edits.all().stream()
            .filter(edit -> taken.containsKey(edit) && isSafe(taken.get(edit)))
            .toList();
    if (!done.isEmpty()) {
      if (state.followsFirstGroup.getAsBoolean()) {
        state.edits.hold(done); // The first group's values will replace them.
      } else {
        state.edits.settle(done);
      }
      state.match();
    }
  }

  private boolean isSafe(long offset) {
    return node.role.isReplica()
        ? stream.offset() >= offset
        : state.mayPublish() && node.isCommitted(offset);
  }

  @Override
  public void opened() {
    // First, so that the primary never compares an edit with the files from before it.
    if (mustReport()) {
      long version = state.edits.version;
      link.send(reply -> filesReplied(version, reply), "REPLCONF", FILES, report());
    }
    for (SharedRecord edit : open()) {
      link.send(reply -> editReplied(edit, reply), "REPLCONF", EDIT, edit.text());
    }
    if (node.replica.isWitness()) {
      link.send(this::checkReplied, "PING"); // It gets all entries anew on each link.
    } else {
      String digest = state.entries.digest();
      link.send(this::checkReplied, "REPLCONF", CHECK, stream.offset() + " " + digest);
    }
  }

  private void editReplied(SharedRecord edit, Reply reply) {
    if (reply instanceof Reply.Int offset) {
      taken.put(edit, offset.value());
    } else if (reply instanceof Reply.Failure error && isFinal(error)) {
      state.edits.refuse(edit, "It needs a majority, as the primary replied: " + error.text());
    }
  }

  /** A primary of 0.6.0 does not know the message. */
  private void filesReplied(long version, Reply reply) {
    if (!(reply instanceof Reply.Failure error) || isFinal(error)) {
      reported = version;
    }
  }

  private void checkReplied(Reply reply) {
    checked |= !(reply instanceof Reply.Failure error) || isFinal(error);
    close();
  }

  private static boolean isFinal(Reply.Failure error) {
    return error.isError("ERR", "NOPERM");
  }

  @Override
  public void closed(String reason) {
    link = null;
  }

  void close() {
    if (link != null) {
      link.close();
      link = null;
    }
  }
}
