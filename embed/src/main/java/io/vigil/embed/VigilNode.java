package io.vigil.embed;

import java.util.List;
import java.util.Optional;

/**
 * An in-process server or Sentinel with its own listening socket. Like a process, it can be killed,
 * suspended and restarted.
 *
 * <p>Thread-safe. The log callback runs on the node's own threads and must not block on the node.
 */
public abstract sealed class VigilNode implements AutoCloseable permits VigilServer, VigilSentinel {
  private final Blueprint blueprint;
  private final Object changes = new Object();
  private volatile Life life;
  private boolean closed;

  /** A node that runs. */
  VigilNode(Blueprint blueprint, Life life) {
    this.blueprint = blueprint;
    this.life = life;
  }

  /** The address to connect to. */
  public String host() {
    return blueprint.host();
  }

  /** The port to connect to. */
  public int port() {
    return blueprint.port();
  }

  /** {@code host:port}. */
  public String address() {
    return blueprint.address();
  }

  /**
   * Returns false after a kill, a close, a client's SHUTDOWN or a {@link #failure}. A suspended
   * node counts as running.
   */
  public boolean isRunning() {
    return !life.isOver();
  }

  /** The cause of an unexpected stop, such as a full disk or a bug in Vigil. It is also logged. */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(life.failure());
  }

  /**
   * Simulates a crash: connections drop and nothing is saved. Existing files are kept for {@link
   * #restart}. Only logs a warning if the node is not running.
   */
  public void kill() {
    synchronized (changes) {
      if (!isRunning()) {
        GuestLog.noEffect("kill()", "node " + this + " is not running");
      }
      life.kill();
    }
  }

  /**
   * Restarts the node with the same address, configuration and files, and waits until it is ready.
   * A running node is shut down gracefully first.
   *
   * @throws VigilException if startup fails
   */
  public void restart() {
    synchronized (changes) {
      if (closed) {
        throw new VigilException("node " + address() + " is closed");
      }
      if (isRunning()) {
        life.end();
      }
      life = Life.begin(blueprint, life.faults());
      life.awaitReady();
    }
  }

  /** Starts again those of {@code nodes} that do not run, and has suspended ones go on. */
  static void revive(List<? extends VigilNode> nodes) {
    for (VigilNode node : nodes) {
      node.life.resume();
      if (!node.isRunning()) {
        node.restart();
      }
    }
  }

  /**
   * Pauses the node like SIGSTOP: clients can connect but get no replies. Only logs a warning if
   * the node is not running.
   */
  public void suspend() {
    life.suspend();
  }

  /** Resumes a suspended node. */
  public void resume() {
    if (!isRunning()) {
      GuestLog.noEffect("resume()", "node " + this + " is not running; use restart()");
    }
    life.resume();
  }

  /**
   * Shuts the node down, saving if it is configured to, and releases its threads, sockets and
   * memory. Idempotent.
   *
   * @throws VigilException if the save fails; the node is still closed
   */
  @Override
  public void close() {
    synchronized (changes) {
      if (closed) {
        return;
      }
      closed = true;
      try {
        life.end();
      } finally {
        release();
      }
    }
  }

  /** Ends the node for good, and saves nothing. */
  final void discard() {
    synchronized (changes) {
      life.kill();
      if (!closed) {
        closed = true;
        release();
      }
    }
  }

  private void release() {
    Ports.letGo(port());
    if (blueprint.disk() != null) {
      blueprint.disk().clear();
    }
  }

  final Life life() {
    return life;
  }

  @Override
  public String toString() {
    return address();
  }
}
