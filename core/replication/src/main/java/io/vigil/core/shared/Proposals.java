package io.vigil.core.shared;

import io.vigil.core.base.Address;
import io.vigil.core.env.Env;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.resp.Reply;
import io.vigil.core.role.Replication;
import java.util.List;

/**
 * What a node asks of its primary after a start or a failover, over a short-lived link.
 *
 * <pre>
 *   REPLCONF SHARED-FILES values           this is what my files say
 *   REPLCONF SHARED-CHECK "offset digest"  publish everything again if my entries differ, as they
 *                                          do if this node ever ran without sharing
 * </pre>
 */
final class Proposals implements RespLink.Events {
  static final String FILES = "SHARED-FILES";
  static final String CHECK = "SHARED-CHECK";

  static final LinkPolicy POLICY = LinkPolicy.timeout(5_000);
  private static final long RETRY_MS = 500;

  private final SharedState state;
  private final Env env;
  private final Replication node;
  private final ReplicationStream stream;

  /** The replication id and role for which {@link #reported} holds. */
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
      reported = -1;
      state.agreement.forgetReports();
      close();
    }
  }

  /** Call only while no script or load runs. */
  void step() {
    noticeFailover();
    if (node.role.isReplica() && !node.replica.isConnected()) {
      reported = -1; // A primary can restart and keep its replication id.
    }
    if (link != null && (link.isClosed() || link.isStale(POLICY) || !node.role.isReplica())) {
      close();
    }
    if (state.mayPublish()) {
      checked = true;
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
        && (!checked || hasNewKey || mustReport());
  }

  private boolean mustReport() {
    return reported != state.edits.version && state.agreement.mayReport();
  }

  private String report() {
    return state.edits.inFiles.encode(
        state.edits.held.requested(FileValues.of(state.entries)),
        // A witness's file may well leave out the users and settings of the data nodes.
        node.replica.isWitness() ? List.of(FileValues.UNEDITED) : state.edits.unread);
  }

  @Override
  public void opened() {
    if (mustReport()) {
      long version = state.edits.version;
      link.send(reply -> filesReplied(version, reply), "REPLCONF", FILES, report());
    }
    if (node.replica.isWitness()) {
      link.send(this::checkReplied, "PING"); // It gets all entries anew on each link.
    } else {
      String digest = state.entries.digest();
      link.send(this::checkReplied, "REPLCONF", CHECK, stream.offset() + " " + digest);
    }
  }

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
