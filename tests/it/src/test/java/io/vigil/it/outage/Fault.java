package io.vigil.it.outage;

/** What goes wrong. {@link Injector} has the steps. */
enum Fault {
  /** The primary's machine crashes, and returns after the failover. */
  KILL,
  /** The primary hands its role over, three times. */
  PLANNED_FAILOVER,
  /** Each machine restarts cleanly while the other two serve. */
  ROLLING_RESTART,
  /** Two machines, one of them the primary, crash and stay down for 12 s. */
  LOST_MAJORITY,
  /** All machines shut down cleanly, 3 s apart, and then start in the same way. */
  STAGGERED_RESTART,
  /** All machines crash, and start again at once. */
  RESTART,
  /** Both replicas freeze for 8 s, which costs Vigil its majority and Redis nothing. */
  FROZEN_REPLICAS,
  /** The applications and their proxy freeze for 12 s. */
  FREEZE,
  /** Replies are lost. Requests still arrive, so every client has a write in doubt. */
  LOSS_3S,
  LOSS_8S,
  LOSS_70S
}
