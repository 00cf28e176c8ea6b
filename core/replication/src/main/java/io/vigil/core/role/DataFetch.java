package io.vigil.core.role;

import io.vigil.core.base.Address;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.propagation.Position;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.replication.replica.ReplicaSide.LinkState;
import io.vigil.core.session.ClientPause;

/**
 * Gets back what a restarted primary has lost, where no manager would promote the replica that has
 * it. The primary replicates from that replica, and then starts as the primary again.
 */
final class DataFetch {
  private static final long POLL_MS = 10;

  private final Replication node;
  private Position wanted;
  private boolean knowsPassword;
  private Timer timer;

  DataFetch(Replication node) {
    this.node = node;
  }

  /** Begins with this replica, unless the link to another is making progress. */
  void offer(Replica replica, Position theirs) {
    Address source = new Address(replica.address(), replica.listeningPort());
    if (node.role.isFetching() && source.equals(node.role.primary())) {
      wanted = theirs;
    } else if (node.role.isFetching() ? node.replica.state() == LinkState.CONNECT : timer == null) {
      Timer.cancelIfSet(timer);
      boolean asDefault = replica.session().identity().name().equals("default");
      // The replica serves PSYNC only once it has read the refusal of its own.
      timer = node.env.timers().schedule(POLL_MS, () -> begin(source, theirs, asDefault));
    }
  }

  private void begin(Address source, Position theirs, boolean asDefault) {
    if (node.sessions.exclusive().isActive()) {
      timer = node.env.timers().schedule(POLL_MS, () -> begin(source, theirs, asDefault));
      return;
    }
    wanted = theirs;
    knowsPassword = asDefault;
    if (!node.role.isFetching()) {
      node.log()
          .warning(
              "Fetching the lost data from the replica "
                  + source
                  + ". If that fails, promote the replica and make this node follow it. To give"
                  + " those data up instead, send REPLICAOF NO ONE to this node.");
      ClientPause pause = node.sessions.pause();
      pause.pause(ClientPause.Purpose.FETCH, ClientPause.Mode.WRITE, RestartCheck.WAIT_MANAGED_MS);
    }
    node.role.follow(Cause.FETCH, source);
    node.sessions.pause().resume(ClientPause.Purpose.STALE);
    node.sessions.pause().resume(ClientPause.Purpose.RESTART);
    timer = node.env.timers().schedule(POLL_MS, this::poll);
  }

  private void poll() {
    if (!node.role.isFetching()) {
      node.restart.roleChanged();
    } else if (node.replica.isConnected() && hasAll()) {
      node.log().notice("This node has its replica's data, and is the primary again.");
      end();
    } else {
      timer = node.env.timers().schedule(POLL_MS, this::poll);
    }
  }

  /** The offset says nothing if the replica has changed its history since. */
  private boolean hasAll() {
    return node.stream.offset() >= wanted.offset()
        || !node.stream.id().equals(wanted.replicationId());
  }

  /** Starts as the primary again, with whatever this node has now. */
  void end() {
    node.member.resumeAsPrimary();
    stop();
  }

  void stop() {
    Timer.cancelIfSet(timer);
    timer = null;
    node.sessions.pause().resume(ClientPause.Purpose.FETCH);
  }

  /**
   * A primary seldom has {@code masterauth}, but often shares {@code requirepass} with its
   * replicas. It reveals that only to one that has logged in with it. Null otherwise.
   */
  String sharedPassword() {
    return node.role.isFetching() && knowsPassword ? node.settings.requirePass.orNull() : null;
  }
}
