package io.vigil.core.relay;

/** What becomes of a client once its relay has had no primary for the client timeout. */
enum OutageVerdict {
  WAIT,

  /** Its unanswered commands get errors. It is closed if it has none. */
  GIVE_UP;

  /** How far the relay goes to keep a client. */
  enum Policy {
    /** The client has left, or its cache or MONITOR output would be wrong. */
    DISMISS,

    /** A node's client, which may be better off at another node. */
    MOVE_ON,

    /** A proxy's client whose commands have a deadline. */
    STAY,

    /** A proxy's client that waits as it would on its own connection to the primary. */
    OUTLAST
  }

  /** What the client waits for. */
  enum Work {
    NOTHING,

    /** Nothing, but a primary has to keep its WATCH, subscriptions or the like. */
    IDLE_WITH_STATE,

    IDLE_IN_TRANSACTION,
    UNSENT,
    SENT_READ,

    /** A worker's blocking command, or any command of a subscriber. */
    LISTENING,

    SENT_WRITE
  }

  /**
   * @param leased a primary may still start the commands that it has been sent
   * @param primaryIsKnown the last primary is out of reach, but is not known to have stepped down
   */
  record Snapshot(Policy policy, Work work, boolean leased, boolean primaryIsKnown) {}

  static OutageVerdict of(Snapshot client) {
    boolean outlasts = client.policy == Policy.OUTLAST;
    boolean waits =
        switch (client.work) {
          case NOTHING, IDLE_IN_TRANSACTION -> client.policy != Policy.DISMISS;
          case IDLE_WITH_STATE -> outlasts || client.policy == Policy.STAY;
          case UNSENT -> false;
          case SENT_READ -> outlasts && client.primaryIsKnown;
          case LISTENING -> outlasts;
          case SENT_WRITE -> outlasts || client.leased;
        };
    return waits ? WAIT : GIVE_UP;
  }
}
