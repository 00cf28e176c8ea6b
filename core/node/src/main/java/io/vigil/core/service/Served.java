package io.vigil.core.service;

import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.lifecycle.ShutdownSequence;
import io.vigil.core.node.NodeMode.BusDoor;

/** What a process serves: a node with data, a Sentinel or a proxy. Called in the core. */
public interface Served {
  /** The door of its cluster's bus; null where there is no cluster. */
  default BusDoor bus() {
    return null;
  }

  /** {@code standalone}, {@code cluster}, {@code sentinel} or {@code proxy}. */
  String mode();

  /** Whether it can do its work. */
  Health health();

  /**
   * False while a supervisor, such as systemd or Docker, should wait before it goes on to the next
   * node. That is until {@link #health} has no problem, unless only other nodes' start can solve
   * it. A later outage does not count while the node keeps its data, since a supervisor might end
   * it. Call it periodically.
   */
  default boolean hasStarted() {
    return true;
  }

  /** Why {@link #hasStarted} has just been false. */
  default String startProblem() {
    return health().problem();
  }

  /** True while it loads or receives data, however long that takes. */
  default boolean isCatchingUp() {
    return false;
  }

  /** Takes new connections. */
  Acceptor acceptor();

  /** The letter of log lines. */
  char role();

  /** Its part in the end of the process. */
  ShutdownSequence.Owner owner(Runnable stopListening);

  /**
   * Begins its work once the sockets are open: loads data, starts timers. {@code ready} is called
   * when it can serve in full.
   */
  void start(ShutdownSequence shutdown, Runnable ready);
}
